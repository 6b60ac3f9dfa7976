// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.google.common.hash.Hashing;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.result.Figure;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NacosFrame;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.WireProtocol;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Nacos clients that each have a connection, register an instance, subscribe to five services, and listen to three
 * configurations. They are spread over the members of a cluster. Used by one thread.
 */
final class NacosApplications implements AutoCloseable {

    private static final int SUBSCRIPTIONS = 5;
    private static final int LISTENERS = 3;

    private final MeasuredServer server;
    private final WireProtocol wire;
    private final int services;
    private final int instancesPerService;
    private final String md5;
    private final List<ClientGroup> groups = new ArrayList<>();
    private final Queue<BenchClient> clients = new ConcurrentLinkedQueue<>();

    /** The progress of one {@link #connect}. Thread: any. */
    static final class Arrivals {
        private final long startNs = System.nanoTime();
        private final Histogram backAfterNs = new SynchronizedHistogram(3);
        private final LongAdder retries = new LongAdder();
        private final LongAdder pushes = new LongAdder();
        private final CountDownLatch missing;

        private Arrivals(int clients) {
            missing = new CountDownLatch(clients);
        }

        Map<Figure, Double> figures() {
            double clients = (double) backAfterNs.getTotalCount();
            return Map.of(
                    Figure.FIRST_TENTH, backAfterNs.getValueAtPercentile(10) / 1e6,
                    Figure.FIRST_HALF, backAfterNs.getValueAtPercentile(50) / 1e6,
                    Figure.RETRIES_PER_CLIENT, retries.doubleValue() / clients,
                    Figure.PUSHES_PER_CLIENT, pushes.doubleValue() / clients);
        }

        /** Returns a task that a client runs after each of its steps. */
        private Runnable expect(int steps) {
            AtomicInteger left = new AtomicInteger(steps);
            return () -> {
                if (left.decrementAndGet() == 0) {
                    backAfterNs.recordValue(System.nanoTime() - startNs);
                    missing.countDown();
                }
            };
        }

        private Predicate<byte[]> countingRetries(Predicate<byte[]> isExpected) {
            return reply -> {
                boolean isDone = isExpected.test(reply);
                retries.add(isDone ? 0 : 1);
                return isDone;
            };
        }
    }

    /** Publishes a configuration for each service, and connects the clients. */
    @SuppressWarnings("deprecation") // Nacos clients compare contents by MD5.
    NacosApplications(MeasuredServer server, int services, int instancesPerService, String content) {
        this.server = server;
        this.wire = server.wire();
        this.services = services;
        this.instancesPerService = instancesPerService;
        this.md5 = Hashing.md5().hashString(content, StandardCharsets.UTF_8).toString();
        if (!server.isCeiling()) {
            publish(content);
        }
        connect();
        QuietPeriod.await();
    }

    private void publish(String content) {
        DurableProbe.awaitAll(server);
        try (ClientGroup group = server.newClientGroup()) {
            BenchClient publisher = group.connect(1, Lifetime.CONNECTION).get(0);
            for (int i = 0; i < services; i++) {
                CountDownLatch published = new CountDownLatch(1);
                group.request(publisher, wire.publish(name(i), content), published::countDown);
                group.await(published, "a publish");
            }
        }
    }

    /**
     * Connects all clients. Returns when each has its registration confirmed, has all instances of its services, and
     * has a response that reports no changed configuration.
     */
    Arrivals connect() {
        int count = services * instancesPerService;
        int subscriptions = Math.min(SUBSCRIPTIONS, services);
        Arrivals arrivals = new Arrivals(count);
        server.members().forEach(member -> groups.add(new ClientGroup(wire, member.address(), server.loops(), 1)));
        IntStream.range(0, groups.size()).parallel().forEach(member -> {
            ClientGroup group = groups.get(member);
            group.connect(
                    (count - member + groups.size() - 1) / groups.size(),
                    Lifetime.CONNECTION,
                    client -> begin(client, client.number() * groups.size() + member, subscriptions, arrivals));
        });
        groups.get(0).await(arrivals.missing, "registrations, lists and listeners");
        return arrivals;
    }

    /**
     * Lets the clients go silent, so that the server still has their instances when {@link #connect} makes new
     * connections. The caller must close the returned groups.
     */
    List<ClientGroup> abandon() {
        List<ClientGroup> former = List.copyOf(groups);
        clients.forEach(BenchClient::freeze);
        clients.clear();
        groups.clear();
        return former;
    }

    private void begin(BenchClient client, int number, int subscriptions, Arrivals arrivals) {
        clients.add(client);
        Runnable onStep = arrivals.expect(2 + subscriptions);
        Set<String> complete = new HashSet<>();
        client.setPushListener((receiver, list) -> {
            boolean isPushed = NacosFrame.isPushed(list);
            arrivals.pushes.add(isPushed ? 1 : 0);
            String service = NacosFrame.serviceWithAtLeast(instancesPerService, list);
            // The ceiling server replies to every subscription with the list of the same service.
            if (service != null && (server.isCeiling() ? !isPushed : complete.add(service))) {
                onStep.run();
            }
        });
        Predicate<byte[]> isAccepted = arrivals.countingRetries(wire::isSuccess);
        client.requestUntil(wire.register(name(number), Address.of(number), Names.version(0)), isAccepted, onStep);
        for (int i = 1; i <= subscriptions; i++) {
            client.requestUntil(wire.subscribe(name(number + i)), isAccepted, () -> {});
        }
        List<String> configurations =
                IntStream.range(0, LISTENERS).mapToObj(i -> name(number + i)).toList();
        client.requestUntil(
                NacosProtocol.listen(configurations, md5),
                isAccepted.and(arrivals.countingRetries(NacosFrame::namesNoConfiguration)),
                onStep);
    }

    private String name(int number) {
        return Names.service(number % services);
    }

    /** Ends the connections; {@link #connect} makes new ones. */
    @Override
    public void close() {
        groups.forEach(ClientGroup::close);
        clients.clear();
        groups.clear();
    }
}
