// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * An application that registers, reads and subscribes all the time, with one client for each server. It runs with the released
 * SDK, in a class loader of its own, so its users see only types of the JDK. Thread: any.
 */
public final class BusyProgram implements Callable<Set<String>>, AutoCloseable {

    private final String service;
    private final List<RosterClient> clients = new ArrayList<>();
    private final Set<String> faults = new ConcurrentSkipListSet<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    /** Connects to the gRPC addresses of the servers, and starts to use them. */
    public BusyProgram(String service, List<String> servers) {
        this.service = service;
        connect(new ArrayList<>(servers));
        var unused = thread.scheduleWithFixedDelay(this::useAll, 0, 100, TimeUnit.MILLISECONDS);
    }

    /** Uses each client once more, and returns all that has gone wrong so far. */
    @Override
    public Set<String> call() throws InterruptedException, ExecutionException {
        thread.submit(this::useAll).get();
        return Set.copyOf(faults);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        clients.forEach(RosterClient::close);
    }

    private void connect(List<String> servers) {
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
            await().pollDelay(Duration.ZERO)
                    .atMost(Timeouts.EVENT)
                    .until(() -> client.getAllInstances(service).size() == clients.size());
            client.subscribe(service, event -> check("pushed", event.instances()));
        }
    }

    private void useAll() {
        for (RosterClient client : clients) {
            try {
                client.registerInstance(service + "-changing", "127.0.0.9", 1);
                check("read", client.getAllInstances(service));
                client.deregisterInstance(service + "-changing", "127.0.0.9", 1);
            } catch (RuntimeException failure) {
                faults.add(failure.toString());
            }
        }
    }

    private void check(String how, Collection<?> list) {
        if (list.size() != clients.size()) {
            faults.add(how + ' ' + list);
        }
    }
}
