// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.WireProtocol;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/** Queries of a client whose deregistration waits for a subscriber that does not answer. */
final class DeregisterWorkload implements Workload {

    private static final String QUERIED = Names.service(0);

    @Override
    public String name() {
        return "deregister";
    }

    @Override
    public boolean hasPushes() {
        return true;
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        ClientGroup group = server.newClientGroup();
        InitialInstances.register(group, 1, plan.instances(10));
        return new Rounds(server, group, plan.seconds(1));
    }

    /** Each round has new clients, because the server waits only once for a frozen subscriber. */
    private static final class Rounds implements Trial {

        private final MeasuredServer server;
        private final ClientGroup group;
        private final double seconds;
        private int count;

        Rounds(MeasuredServer server, ClientGroup group, double seconds) {
            this.server = server;
            this.group = group;
            this.seconds = seconds;
        }

        @Override
        public Round run() {
            WireProtocol wire = group.wire();
            String service = Names.service(++count);
            BenchClient client = group.connect(1, Lifetime.CONNECTION).get(0);
            BenchClient subscriber = group.open();
            call(client, wire.register(service, Address.of(0), Names.version(0)));
            call(subscriber, wire.confirmingHello());
            call(subscriber, wire.subscribe(service));
            // On its loop: a connection that is frozen while it reads would go on reading.
            CompletableFuture.runAsync(subscriber::freeze, subscriber::execute).join();

            CountDownLatch answered = new CountDownLatch(1);
            AtomicLong waitedNs = new AtomicLong();
            long startNs = System.nanoTime();
            group.request(client, wire.deregister(service, Address.of(0)), () -> {
                waitedNs.set(System.nanoTime() - startNs);
                answered.countDown();
            });
            Round queries = new RepeatedRequests(
                            server, group, List.of(client), List.of(wire.query(QUERIED)), 1, 0, seconds)
                    .run();
            group.await(answered, "the answer to a deregistration");
            group.disconnect(List.of(client, subscriber));
            return queries.with(Figure.TIME, waitedNs.get() / 1e6);
        }

        private void call(BenchClient client, byte[] request) {
            CountDownLatch answered = new CountDownLatch(1);
            group.request(client, request, answered::countDown);
            group.await(answered, "a reply");
        }

        @Override
        public void close() {
            group.close();
        }
    }
}
