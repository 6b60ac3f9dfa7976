// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchException;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.WireProtocol;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServerStatus;
import io.roster.client.ServiceName;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Kills the first server of a cluster with all its clients connected, and measures how long these need until they are connected
 * to another one and have registered there. A subscriber of the second server counts the lists that lack an instance. Uses
 * clients of the SDK.
 */
final class FailoverWorkload implements Workload {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int INSTANCES_PER_REQUEST = 1_000;

    /** How long the lists are watched afterwards: longer than the lost server's instances are kept. */
    private static final long AFTERMATH_MS = 20_000;

    @Override
    public String name() {
        return "failover";
    }

    @Override
    public boolean needsCluster() {
        return true;
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire instanceof NativeProtocol;
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public int warmup(Plan plan) {
        return 0;
    }

    /** The killed server does not come back. */
    @Override
    public int rounds() {
        return 1;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        FailoverTrial trial = new FailoverTrial(server, plan.clients(100), plan.services(100));
        trial.connect(plan.instances(100_000));
        return trial;
    }

    private static final class FailoverTrial implements Trial {

        private final MeasuredServer server;
        private final int clientCount;
        private final int services;
        private final List<RosterClient> clients = new ArrayList<>();
        private final AtomicLong incomplete = new AtomicLong();

        FailoverTrial(MeasuredServer server, int clientCount, int services) {
            this.server = server;
            this.clientCount = clientCount;
            this.services = services;
        }

        private static String text(InetSocketAddress address) {
            return address.getAddress().getHostAddress() + ':' + address.getPort();
        }

        private RosterClient client(InetSocketAddress address) {
            RosterClient client = RosterClient.builder()
                    .servers(text(address))
                    .timeout(TIMEOUT)
                    .build();
            clients.add(client);
            return client;
        }

        /** Each client registers its part of each service. */
        void connect(int instances) {
            int ofClient = instances / clientCount / services;
            if (ofClient == 0 || ofClient > INSTANCES_PER_REQUEST) {
                throw new BenchException("--instances: " + instances + " (expected: 1 to " + INSTANCES_PER_REQUEST
                        + " for each client in each service)");
            }
            for (int i = 0; i < clientCount; i++) {
                List<CompletableFuture<Void>> registered = new ArrayList<>();
                RosterClient client = client(server.address());
                for (int service = 0; service < services; service++) {
                    List<Instance> part = new ArrayList<>();
                    for (int j = 0; j < ofClient; j++) {
                        part.add(Instance.of("10.0." + i % 250 + '.' + (i / 250 + 1), 1 + j));
                    }
                    registered.add(client.registerInstancesAsync(name(service), part));
                }
                // A client that is starting polls all threads of the process, so thousands must not start at once.
                registered.forEach(CompletableFuture::join);
            }
            int complete = ofClient * clientCount;
            RosterClient consumer = client(server.forSubscribers());
            for (int service = 0; service < services; service++) {
                awaitComplete(consumer, name(service), complete);
                consumer.subscribe(name(service), event -> {
                    if (event.instances().size() < complete) {
                        incomplete.incrementAndGet();
                    }
                });
            }
        }

        private static ServiceName name(int service) {
            return ServiceName.of(Names.service(service));
        }

        private static void awaitComplete(RosterClient consumer, ServiceName service, int complete) {
            while (consumer.getAllInstances(service).size() < complete) {
                pause(10);
            }
        }

        private static void pause(long ms) {
            try {
                TimeUnit.MILLISECONDS.sleep(ms);
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
                throw new BenchException("interrupted", interruption);
            }
        }

        @Override
        public Round run() {
            String killed = text(server.address());
            long affected =
                    clients.stream().filter(client -> uses(client, killed)).count();
            ProcessHandle.of(server.pid()).ifPresent(ProcessHandle::destroyForcibly);
            long startedNs = System.nanoTime();
            while (clients.stream().anyMatch(client -> !isElsewhere(client, killed))) {
                pause(5);
            }
            Map<Figure, Double> figures = new EnumMap<>(Figure.class);
            figures.put(Figure.TIME, (System.nanoTime() - startedNs) / 1e6);
            pause(AFTERMATH_MS);
            figures.put(Figure.MOVED, (double) affected);
            figures.put(Figure.VIOLATIONS, (double) incomplete.get());
            return new Round(figures, new RequestStats(server.wire()).latency());
        }

        private static boolean uses(RosterClient client, String address) {
            return address.equals(client.serverStatus().address());
        }

        private static boolean isElsewhere(RosterClient client, String killed) {
            return client.serverStatus().state() == ServerStatus.State.CONNECTED && !uses(client, killed);
        }

        @Override
        public void close() {
            clients.forEach(RosterClient::close);
        }
    }
}
