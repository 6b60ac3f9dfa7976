// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;

/**
 * A program that registers, reads and subscribes all the time, with one client for each server. It runs with any released SDK.
 * Arguments: its service, then the gRPC addresses of the servers. It answers each line of input with all that has gone wrong.
 */
final class BusyProgram {

    private final String service;
    private final List<RosterClient> clients = new ArrayList<>();
    private final Set<String> faults = new ConcurrentSkipListSet<>();

    private BusyProgram(String service) {
        this.service = service;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        BusyProgram program = new BusyProgram(arguments[0]);
        program.connect(new ArrayList<>(List.of(arguments).subList(1, arguments.length)));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (true) {
            boolean isAsked = input.ready() && input.readLine() != null;
            program.clients.forEach(program::call);
            if (isAsked) {
                System.out.println("faults: " + program.faults);
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private void connect(List<String> servers) throws InterruptedException {
        for (int i = 1; i <= servers.size(); i++) {
            Collections.rotate(servers, 1);
            RosterClient client = RosterClient.builder()
                    .servers(servers.toArray(String[]::new))
                    .timeout(Duration.ofMinutes(2))
                    .build();
            client.registerInstance(service, "127.0.0.9", i);
            clients.add(client);
        }
        for (RosterClient client : clients) {
            while (client.getAllInstances(service).size() < clients.size()) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
            client.subscribe(service, event -> check("pushed", event.instances()));
        }
    }

    private void call(RosterClient client) {
        try {
            client.registerInstance(service + "-changing", "127.0.0.9", 1);
            check("read", client.getAllInstances(service));
            client.deregisterInstance(service + "-changing", "127.0.0.9", 1);
        } catch (RosterException failure) {
            faults.add(failure.toString());
        }
    }

    private void check(String how, Collection<?> list) {
        if (list.size() != clients.size()) {
            faults.add(how + ' ' + list);
        }
    }
}
