// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.google.common.hash.Hashing;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NacosFrame;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.WireProtocol;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import java.util.stream.IntStream;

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

    /** Publishes a configuration for each service, and connects the clients. */
    @SuppressWarnings("deprecation") // Nacos clients compare contents by MD5.
    NacosApplications(MeasuredServer server, int services, int instancesPerService, String content) {
        this.server = server;
        this.wire = server.wire();
        this.services = services;
        this.instancesPerService = instancesPerService;
        this.md5 = Hashing.md5().hashString(content, StandardCharsets.UTF_8).toString();
        DurableProbe.awaitAll(server);
        try (ClientGroup group = server.newClientGroup()) {
            BenchClient publisher = group.connect(1, Lifetime.CONNECTION).get(0);
            for (int i = 0; i < services; i++) {
                CountDownLatch published = new CountDownLatch(1);
                group.request(publisher, wire.publish(name(i), content), published::countDown);
                group.await(published, "a publish");
            }
        }
        connect();
        QuietPeriod.await();
    }

    /**
     * Connects all clients. Returns when each has its registration confirmed, has all instances of its services, and
     * has a response that reports no changed configuration.
     */
    void connect() {
        int count = services * instancesPerService;
        int subscriptions = Math.min(SUBSCRIPTIONS, services);
        CountDownLatch missing = new CountDownLatch(count * (2 + subscriptions));
        server.members().forEach(member -> groups.add(new ClientGroup(wire, member.address(), server.loops(), 1)));
        IntStream.range(0, groups.size()).parallel().forEach(member -> {
            ClientGroup group = groups.get(member);
            group.connect(
                    (count - member + groups.size() - 1) / groups.size(),
                    Lifetime.CONNECTION,
                    client -> begin(client, client.number() * groups.size() + member, subscriptions, missing));
        });
        groups.get(0).await(missing, "registrations, lists and listeners");
    }

    private void begin(BenchClient client, int number, int subscriptions, CountDownLatch missing) {
        Set<String> complete = new HashSet<>();
        client.setPushListener((receiver, push) -> {
            String service = NacosFrame.serviceWithAtLeast(instancesPerService, push);
            if (service != null && complete.add(service)) {
                missing.countDown();
            }
        });
        Predicate<byte[]> isAccepted = wire::isSuccess;
        client.requestUntil(
                wire.register(name(number), Address.of(number), Names.version(0)), isAccepted, missing::countDown);
        for (int i = 1; i <= subscriptions; i++) {
            client.requestUntil(wire.subscribe(name(number + i)), isAccepted, () -> {});
        }
        List<String> configurations =
                IntStream.range(0, LISTENERS).mapToObj(i -> name(number + i)).toList();
        client.requestUntil(
                NacosProtocol.listen(configurations, md5),
                isAccepted.and(NacosFrame::namesNoConfiguration),
                missing::countDown);
    }

    private String name(int number) {
        return Names.service(number % services);
    }

    /** Ends the connections; {@link #connect} makes new ones. */
    @Override
    public void close() {
        groups.forEach(ClientGroup::close);
        groups.clear();
    }
}
