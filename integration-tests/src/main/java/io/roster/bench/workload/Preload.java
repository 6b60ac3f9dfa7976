// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.ListUpdate;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Registers very many services with a few clients. The request for each service is encoded only when it is sent, to
 * save memory.
 */
record Preload(ClientGroup group, int services, int instancesEach, IntFunction<String> names) {

    private static final int DEPTH = 16;

    /** One in each second. Self-preservation keeps the instances of lost clients for a minute. */
    private static final int ATTEMPTS = 150;

    Preload(ClientGroup group, int services, int instancesEach) {
        this(group, services, instancesEach, Names::service);
    }

    /** Fills a server with instances that no workload uses. They stay until the group is closed. */
    static ClientGroup background(MeasuredServer server, int instances) {
        ClientGroup group = server.newClientGroup();
        new Preload(group, Math.max(1, instances / 10), 10, Names::backgroundService)
                .registerAll(100, Lifetime.CONNECTION);
        return group;
    }

    int instances() {
        return services * instancesEach;
    }

    /** Connects clients and registers all instances. */
    List<BenchClient> registerAll(int streams, Lifetime lifetime) {
        List<BenchClient> clients = group.connect(streams, lifetime);
        List<RequestSequence> sequences =
                IntStream.range(0, streams).mapToObj(i -> requests(i, streams)).toList();
        RequestStats stats = new RequestStats(group.wire());
        group.runClosedLoop(clients, sequences, DEPTH, stats);
        if (stats.refused() > 0) {
            throw new BenchException(stats.refused() + " registrations were refused");
        }
        return clients;
    }

    /** The requests of one client: every {@code step}-th service. */
    private RequestSequence requests(int first, int step) {
        AtomicInteger next = new AtomicInteger(first);
        return nowNs -> {
            int service = next.getAndAdd(step);
            return service < services ? registration(service) : null;
        };
    }

    private byte[] registration(int service) {
        List<Address> instances = IntStream.range(0, instancesEach)
                .mapToObj(i -> Address.of(service * instancesEach + i))
                .toList();
        return group.wire()
                .registerAll(names.apply(service), instances, Names.longVersion(service))
                .get(0);
    }

    /**
     * Disconnects clients whose streams keep their registrations alive, and waits until the registrations are
     * removed.
     */
    void removeAll(List<BenchClient> publishers) {
        group.disconnect(publishers);
        BenchClient observer = group.connect(1, Lifetime.CONNECTION).get(0);
        for (int attempt = 0; listed(observer, publishers.size()) > 0; attempt++) {
            if (attempt == ATTEMPTS) {
                throw new BenchException(
                        "instances of disconnected clients are still registered after " + ATTEMPTS + " s");
            }
            QuietPeriod.await();
        }
        group.disconnect(List.of(observer));
    }

    /** The number of instances in the last few services. */
    private int listed(BenchClient observer, int last) {
        AtomicInteger listed = new AtomicInteger();
        List<byte[]> queries = IntStream.range(Math.max(0, services - last), services)
                .mapToObj(service -> group.wire().query(names.apply(service)))
                .toList();
        CountDownLatch answered = new CountDownLatch(queries.size());
        queries.forEach(query -> observer.execute(() ->
                observer.requestOrQueue(query, System.nanoTime(), (client, timedFromNs, reply) -> {
                    ListUpdate list = group.wire().decodeList(reply);
                    listed.addAndGet(list == null ? 0 : list.upserted().size());
                    answered.countDown();
                })));
        group.await(answered, "lists");
        return listed.get();
    }
}
