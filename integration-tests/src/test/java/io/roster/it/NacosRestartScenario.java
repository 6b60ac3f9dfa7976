// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * The part of a {@link NacosScenario} that keeps instances, a persistent instance and a configuration through restarts. It reads
 * the commands {@code prepare NAME} and {@code check NAME}, and answers each with {@code done}. The servers restart between the two.
 */
final class NacosRestartScenario {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final long TIMEOUT_MS = 10_000;

    private final NamingService consumer;
    private final NamingService provider;
    private final NamingService batchProvider;
    private final ConfigService writer;
    private final ConfigService reader;
    private final boolean usesGrpc;

    NacosRestartScenario(NacosScenario scenario, boolean usesGrpc) throws NacosException {
        this.consumer = scenario.naming();
        this.provider = scenario.connect();
        this.batchProvider = scenario.connect();
        this.writer = scenario.configs();
        this.reader = scenario.configs();
        this.usesGrpc = usesGrpc;
    }

    void run() throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            try {
                Round round = new Round(line.substring("prepare ".length()));
                round.prepare();
                System.out.println("done " + line);
                line = commands.readLine();
                if (line == null) {
                    return;
                }
                round.check();
                System.out.println("done " + line);
            } catch (Exception | AssertionError failure) {
                failure.printStackTrace(System.out);
                System.out.println("failed " + line + ": " + failure);
            }
        }
    }

    /** The length of a list on the server; -1 while the client is not connected. */
    private int listed(String service) {
        try {
            return consumer.getAllInstances(service, false).size();
        } catch (NacosException notConnected) {
            return -1;
        }
    }

    /** The services and the configuration of one restart. */
    private final class Round {

        private final String name;
        private final String batch;
        private final String database;
        private final NacosScenario.LastList one = new NacosScenario.LastList();
        private final NacosScenario.LastList three = new NacosScenario.LastList();
        private final NacosConfigScenarios.Last config = new NacosConfigScenarios.Last();

        Round(String name) {
            this.name = name;
            this.batch = name + "-batch";
            this.database = name + "-database";
        }

        void prepare() throws Exception {
            // The client for HTTP takes a late list for the newest one, so it must not ask before the registration.
            provider.registerInstance(name, "10.0.0.1", 1);
            consumer.subscribe(name, one);
            one.await(Set.of("10.0.0.1"));
            one.fewest = 1;
            if (usesGrpc) {
                consumer.subscribe(batch, three);
                batchProvider.batchRegisterInstance(
                        batch,
                        GROUP,
                        List.of(
                                NacosScenario.full("10.0.0.1", 1),
                                NacosScenario.full("10.0.0.2", 2),
                                NacosScenario.full("10.0.0.3", 3)));
                three.await(Set.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
                three.fewest = 3;
            }
            consumer.registerInstance(database, persistent());
            NacosScenario.await("published", () -> writer.publishConfig(name, GROUP, "before"));
            reader.addListener(name, GROUP, config);
            NacosScenario.await("received", () -> config.content.equals("before"));
        }

        void check() throws Exception {
            NacosScenario.await("the instance is back", () -> listed(name) == 1);
            if (usesGrpc) {
                checkSubscribers();
            } else {
                provider.registerInstance(name, "10.0.0.7", 7);
                NacosScenario.await("another one follows", () -> listed(name) == 2);
            }
            checkConfiguration();
            checkPersistentInstance();
            NacosScenario.check("no list ever shrank", one.fewest == 1 && three.fewest >= 3);
            NacosScenario.check("up again", consumer.getServerStatus().equals("UP"));
        }

        private void checkSubscribers() throws Exception {
            NacosScenario.await("the batch is back", () -> listed(batch) == 3);
            // After a stop the client may connect twice in a row, and forget what it has registered in between.
            NacosScenario.await("a change arrives", () -> {
                try {
                    provider.registerInstance(name, "10.0.0.7", 7);
                } catch (NacosException notConnected) {
                    return false;
                }
                return one.ips.equals(Set.of("10.0.0.7"));
            });
        }

        private void checkConfiguration() throws Exception {
            NacosScenario.await("published after the restart", () -> writer.publishConfig(name, GROUP, "after"));
            NacosScenario.await("the listener still works", () -> config.content.equals("after"));
            NacosScenario.check("read after the restart", "after".equals(reader.getConfig(name, GROUP, TIMEOUT_MS)));
        }

        private void checkPersistentInstance() throws Exception {
            NacosScenario.await("the persistent instance is listed", () -> listed(database) == 1);
            NacosScenario.LastList received = new NacosScenario.LastList();
            consumer.subscribe(database, received);
            received.await(Set.of("10.0.0.1"));
            consumer.deregisterInstance(database, persistent());
            NacosScenario.await("the persistent instance is deregistered", () -> listed(database) == 0);
        }

        private static Instance persistent() {
            return NacosPersistentScenarios.instance("10.0.0.1");
        }
    }
}
