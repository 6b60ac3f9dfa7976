// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.common.remote.client.RpcClientFactory;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a {@link NacosScenario} with many clients in one process: each provider has an instance in each service, and each
 * consumer subscribes to all services. It reads commands, and answers each with {@code done}.
 */
final class NacosFleetScenario {
    static final int PROVIDERS = 36;
    static final int CONSUMERS = 6;
    static final int SERVICES = 8;

    private final NacosScenario scenario;
    private final List<NamingService> providers = new ArrayList<>();
    private final List<NacosScenario.LastList> lists = new ArrayList<>();

    NacosFleetScenario(NacosScenario scenario) {
        this.scenario = scenario;
    }

    void run() throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            try {
                execute(line);
                System.out.println("done " + line);
            } catch (Exception | AssertionError failure) {
                failure.printStackTrace(System.out);
                System.out.println("failed " + line + ": " + failure);
            }
        }
    }

    private void execute(String command) throws Exception {
        switch (command) {
            case "start" -> start();
            // The client calls this method when its health check fails, and for a change of its list of servers.
            case "reconnect" ->
                RpcClientFactory.getAllClientEntries()
                        .forEach(each -> each.getValue().switchServerAsync());
            case "check" ->
                NacosScenario.check("no list ever shrank", lists.stream().allMatch(list -> list.fewest == PROVIDERS));
            case "shut down one" -> {
                providers.get(0).shutDown();
                awaitLists(PROVIDERS - 1);
            }
            default -> throw new IllegalArgumentException(command);
        }
    }

    private void start() throws Exception {
        for (int i = 0; i < PROVIDERS; i++) {
            NamingService provider = connect();
            providers.add(provider);
            for (int service = 0; service < SERVICES; service++) {
                provider.registerInstance("service-" + service, "10.0.0." + (i + 1), 80);
            }
        }
        for (int i = 0; i < CONSUMERS; i++) {
            NamingService consumer = connect();
            for (int service = 0; service < SERVICES; service++) {
                NacosScenario.LastList list = new NacosScenario.LastList();
                lists.add(list);
                consumer.subscribe("service-" + service, list);
            }
        }
        awaitLists(PROVIDERS);
        lists.forEach(list -> list.fewest = PROVIDERS);
    }

    private NamingService connect() throws Exception {
        NamingService client = scenario.connect();
        NacosScenario.await("connected", () -> client.getServerStatus().equals("UP"));
        return client;
    }

    private void awaitLists(int instances) throws Exception {
        NacosScenario.await(
                "all lists have " + instances + " instances",
                () -> lists.stream().allMatch(list -> list.ips.size() == instances));
    }
}
