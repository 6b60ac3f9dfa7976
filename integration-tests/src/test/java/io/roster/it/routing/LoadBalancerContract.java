// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.HealthServer;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SetServiceRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Counts the calls that a real load balancer sends to the instances of {@code orders}. The balancer is in zone a. Every
 * backend responds, also one that is registered as unhealthy, so a wrong call is counted.
 */
abstract class LoadBalancerContract {

    /** The balancers choose at random. A count is so far from its mean less than once in ten million times. */
    private static final double DEVIATIONS = 6;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private int hosts;
    private RosterClient client;
    private TestServer registry;

    /** Starts a backend on an IP address, and returns its port. */
    abstract int startBackend(String ip) throws Exception;

    abstract Balancer startBalancer(TestServer server) throws Exception;

    interface Balancer {
        /** Makes one call, and returns the {@code ip:port} of the backend. Throws if it fails. */
        String call() throws Exception;
    }

    @BeforeEach
    final void start() {
        startRegistry();
    }

    final TestServer startRegistry(String... more) {
        List<String> options = new ArrayList<>(List.of(more));
        options.addAll(List.of("--dns-port=" + TestServer.freePorts(), "--zone-networks=127.0.0.1/32=a"));
        registry = opened(TestServer.start(options.toArray(String[]::new)));
        client = opened(registry.client().build());
        return registry;
    }

    @AfterEach
    final void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    final <T extends AutoCloseable> T opened(T resource) {
        opened.push(resource);
        return resource;
    }

    /** Starts and registers backends, each on a host of its own. */
    final List<Instance> register(int count, UnaryOperator<Instance.Builder> values) throws Exception {
        List<Instance> instances = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String ip = "127.0.1." + ++hosts;
            instances.add(values.apply(Instance.builder(ip, startBackend(ip))).build());
        }
        client.registerInstances("orders", instances);
        return instances;
    }

    private List<Instance> register(int count, String zone, boolean isHealthy) throws Exception {
        return register(count, each -> each.metadata(Map.of("zone", zone)).healthy(isHealthy));
    }

    private void configure(SetServiceRequest.Builder request) {
        ManagedChannel channel = HealthServer.channel("127.0.0.1:" + registry.grpcPort());
        opened.push(channel::shutdownNow);
        var unused = OperatorGrpc.newBlockingStub(channel)
                .setService(request.setService(ServiceRef.newBuilder().setName("orders"))
                        .build());
    }

    /** Waits for the first successful call. No later one may fail. */
    static Balancer ready(Balancer balancer) {
        await().atMost(Timeouts.EVENT)
                .ignoreExceptions()
                .until(() -> !balancer.call().isEmpty());
        return balancer;
    }

    /** Waits until these instances share all calls by their weights, and checks that it stays so. */
    static void assertShares(Balancer balancer, List<Instance> first, List<Instance> more) throws Exception {
        Map<String, Double> weights = new HashMap<>();
        for (List<Instance> instances : List.of(first, more)) {
            instances.forEach(each -> weights.merge(each.ip() + ':' + each.port(), each.weight(), Double::sum));
        }
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> count(balancer, weights));
        count(balancer, weights);
    }

    static void assertShares(Balancer balancer, List<Instance> instances) throws Exception {
        assertShares(balancer, instances, List.of());
    }

    private static void count(Balancer balancer, Map<String, Double> weights) throws Exception {
        int calls = Math.max(400, 25 * weights.size());
        Map<String, Integer> counts = new TreeMap<>();
        for (int i = 0; i < calls; i++) {
            counts.merge(balancer.call(), 1, Integer::sum);
        }
        assertThat(counts.keySet()).containsExactlyInAnyOrderElementsOf(weights.keySet());
        double sum = weights.values().stream().mapToDouble(Double::doubleValue).sum();
        weights.forEach((address, weight) -> {
            double share = weight / sum;
            assertThat((double) counts.getOrDefault(address, 0))
                    .as("calls of %s in %s", address, counts)
                    .isCloseTo(calls * share, within(1 + DEVIATIONS * Math.sqrt(calls * share * (1 - share))));
        });
    }

    @Test
    void aServiceGrowsFrom1To200InstancesAndShrinksWithoutAFailedCall() throws Exception {
        List<Instance> all = register(1, each -> each);
        Balancer balancer = ready(startBalancer(registry));
        assertShares(balancer, all);

        // 30 addresses exceed a plain datagram, and 75 the default limit with EDNS.
        for (int size : List.of(30, 75, 200)) {
            all.addAll(register(size - all.size(), each -> each));
            assertShares(balancer, all);
        }
        all.subList(2, 200).forEach(each -> client.deregisterInstance("orders", each));

        assertShares(balancer, all.subList(0, 2));
    }

    @Test
    void theLastHealthyInstanceOfAZoneGetsOnlyItsOwnShare() throws Exception {
        List<Instance> survivor = register(1, "a", true);
        register(3, "a", false);
        List<Instance> others = register(4, "b", true);

        assertShares(ready(startBalancer(registry)), survivor, others);
    }

    @Test
    void unhealthyInstancesGetCallsOnlyThroughTheProtectionThreshold() throws Exception {
        List<Instance> healthy = register(1, "a", true);
        List<Instance> unhealthy = register(2, "a", false);
        Balancer balancer = ready(startBalancer(registry));
        assertShares(balancer, healthy);

        configure(SetServiceRequest.newBuilder().setProtectionThreshold(0.5));

        assertShares(balancer, healthy, unhealthy);
    }

    @Test
    void aCanaryGetsItsSmallShareUntilItsWeightIsRaised() throws Exception {
        List<Instance> stable = register(1, each -> each.weight(0.02));
        List<Instance> canary = register(1, each -> each.weight(0.001));
        register(1, each -> each.weight(0));
        Balancer balancer = ready(startBalancer(registry));
        assertShares(balancer, stable, canary);

        Instance raised = Instance.builder(canary.get(0).ip(), canary.get(0).port())
                .weight(0.06)
                .build();
        client.registerInstance("orders", raised);

        assertShares(balancer, stable, List.of(raised));
    }

    @Test
    void callsStayInTheZoneWhileItHasEnoughInstances() throws Exception {
        configure(SetServiceRequest.newBuilder()
                .setDeclaration(ServiceDeclaration.newBuilder().putMetadata("roster.same-zone", "2")));
        List<Instance> near = register(2, "a", true);
        List<Instance> far = register(3, "b", true);
        Balancer balancer = ready(startBalancer(registry));
        assertShares(balancer, near);

        client.deregisterInstance("orders", near.get(1));

        assertShares(balancer, near.subList(0, 1), far);
    }

    @Test
    void aHostMayHaveSeveralPortsAndAnAddressSeveralClusters() throws Exception {
        int port = startBackend("127.0.1.1");
        List<Instance> all = List.of(
                Instance.builder("127.0.1.1", port).cluster("east").build(),
                Instance.builder("127.0.1.1", port).cluster("west").weight(2).build(),
                Instance.of("127.0.1.1", startBackend("127.0.1.1")));
        client.registerInstances("orders", all);

        assertShares(ready(startBalancer(registry)), all);
    }

    @Test
    void instancesThatCannotBeCalledDoNotHoldBackTheOthers() throws Exception {
        List<Instance> real = register(3, each -> each);
        Balancer balancer = ready(startBalancer(registry));
        client.registerInstances(
                "orders",
                List.of(Instance.of("127.0.0.9", 0), Instance.of("orders.invalid", 80), Instance.of("a..b", 80)));

        client.deregisterInstance("orders", real.get(2));

        assertShares(balancer, real.subList(0, 2));
    }
}
