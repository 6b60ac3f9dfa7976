// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.grpc.RosterNameResolverProvider;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.HealthServer;
import io.roster.it.fixture.server.KillsServer;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stock gRPC channels and servers find each other through the registry. */
@Tag("routing")
class GrpcTargetIT {

    private static final String TARGET = "roster:///orders";

    private final List<HealthServer> programs = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private TestServer registry;
    private RosterClient client;
    private RosterNameResolverProvider provider;

    @BeforeEach
    void start(TestInfo test) {
        registry = TestServer.startFor(test);
        client = registry.client().timeout(Duration.ofSeconds(10)).build();
        provider = RosterNameResolverProvider.register(client);
    }

    private HealthServer program() throws IOException {
        HealthServer program = new HealthServer();
        programs.add(program);
        return program;
    }

    private HealthServer registered() throws IOException {
        HealthServer program = program();
        // The client may need a while to connect again after a restart of the registry.
        await().atMost(Timeouts.EVENT).ignoreExceptions().until(() -> {
            client.registerInstance("orders", program.instance().build());
            return true;
        });
        return program;
    }

    @AfterEach
    void stop() {
        NameResolverRegistry.getDefaultRegistry().deregister(provider);
        channels.forEach(ManagedChannel::shutdownNow);
        programs.forEach(HealthServer::close);
        client.close();
        registry.close();
    }

    private ManagedChannel channel(String target) {
        ManagedChannel channel = HealthServer.channel(target);
        channels.add(channel);
        return channel;
    }

    private static void call(ManagedChannel channel, int times) {
        for (int i = 0; i < times; i++) {
            HealthServer.call(channel);
        }
    }

    private static Status failure(ManagedChannel channel) {
        StatusRuntimeException failure =
                catchThrowableOfType(StatusRuntimeException.class, () -> HealthServer.call(channel));
        assertThat(failure).isNotNull();
        return failure.getStatus();
    }

    @Test
    @KillsServer
    void noCallFailsWhileInstancesAndTheRegistryComeAndGo() throws Exception {
        registered();
        ManagedChannel channel = channel(TARGET);
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicLong calls = new AtomicLong();
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Thread caller = new Thread(() -> {
                while (!isDone.get()) {
                    try {
                        HealthServer.call(channel);
                        calls.incrementAndGet();
                    } catch (StatusRuntimeException failure) {
                        failures.add(failure);
                    }
                }
            });
            caller.start();
            callers.add(caller);
        }
        for (int round = 0; round < 10; round++) {
            HealthServer next = registered();
            await().atMost(Timeouts.EVENT).until(() -> next.calls() > 0);
            client.registerInstance("orders", next.instance().weight(3).build());
            // As programs should: it leaves the registry first, and then ends its running calls.
            HealthServer former = programs.get(round);
            client.deregisterInstance("orders", former.instance().build());
            former.stop();
            if (round == 5) {
                int port = registry.port();
                ((RosterProcess) registry).kill();
                registry = RosterProcess.startOn(port);
            }
        }
        isDone.set(true);
        for (Thread caller : callers) {
            caller.join();
        }
        assertThat(failures).isEmpty();
        assertThat(calls.get()).isGreaterThan(100);
    }

    @Test
    void callsFollowTheWeights() throws Exception {
        HealthServer heavy = program();
        HealthServer light = program();
        client.registerInstance("orders", heavy.instance().weight(4).build());
        client.registerInstance("orders", light.instance().build());
        ManagedChannel channel = channel(TARGET);
        await().atMost(Timeouts.EVENT).until(() -> {
            call(channel, 1);
            return heavy.calls() > 0 && light.calls() > 0;
        });
        long heavyBefore = heavy.calls();
        call(channel, 2_000);
        assertThat(heavy.calls() - heavyBefore).isBetween(1_500L, 1_700L);
    }

    private ManagedChannel channelWith(String target, Map<String, ?> methodConfig) {
        ManagedChannel channel = RosterNameResolverProvider.channelBuilder(target, InsecureChannelCredentials.create())
                .defaultServiceConfig(Map.of("methodConfig", List.of(methodConfig)))
                .build();
        channels.add(channel);
        return channel;
    }

    @Test
    void aChannelKeepsItsOwnTimeout() throws Exception {
        registered();

        assertThat(failure(channelWith(TARGET, Map.of("name", List.of(Map.of()), "timeout", "0s")))
                        .getCode())
                .isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void aChannelKeepsItsOwnRetriesAndGetsTheWeightsAndThePreference() throws Exception {
        HealthServer heavy = program();
        HealthServer light = program();
        HealthServer far = program();
        client.registerInstance(
                "orders", heavy.instance().cluster("east").weight(4).build());
        client.registerInstance("orders", light.instance().cluster("east").build());
        client.registerInstance("orders", far.instance().cluster("west").build());
        Map<String, ?> retries = Map.of(
                "maxAttempts",
                2.0,
                "initialBackoff",
                "0.001s",
                "maxBackoff",
                "0.001s",
                "backoffMultiplier",
                1.0,
                "retryableStatusCodes",
                List.of("NOT_FOUND"));
        ManagedChannel channel =
                channelWith(TARGET + "?prefer=east", Map.of("name", List.of(Map.of()), "retryPolicy", retries));
        await().atMost(Timeouts.EVENT).until(() -> {
            call(channel, 1);
            return heavy.calls() > 0 && light.calls() > 0;
        });
        long heavyBefore = heavy.calls();
        long nearBefore = heavyBefore + light.calls();

        call(channel, 2_000);
        assertThat(heavy.calls() - heavyBefore).isBetween(1_500L, 1_700L);
        assertThatThrownBy(() -> HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.newBuilder()
                                .setService("unknown")
                                .build()))
                .hasMessageStartingWith("NOT_FOUND");
        assertThat(heavy.calls() + light.calls() - nearBefore).isEqualTo(2_002);
    }

    @Test
    @KillsServer
    void anIdleChannelWakesUpDuringAnOutage() throws Exception {
        HealthServer program = registered();
        ManagedChannel channel = channel(TARGET);
        call(channel, 1);
        channel.enterIdle();
        await().atMost(Timeouts.EVENT)
                .until(() -> client.getSubscribedServices().isEmpty());
        ((RosterProcess) registry).kill();

        call(channel, 1);
        assertThat(program.calls()).isEqualTo(2);
    }

    @Test
    void theLastRegisteredClientServesNewChannels() throws Exception {
        HealthServer first = registered();
        ManagedChannel earlier = channel(TARGET);
        HealthServer second = program();
        try (RosterClient prod = registry.client().namespace("prod").build()) {
            prod.registerInstance("orders", second.instance().build());
            RosterNameResolverProvider last = RosterNameResolverProvider.register(prod);
            try {
                call(channel(TARGET), 1);
                call(earlier, 2);
            } finally {
                NameResolverRegistry.getDefaultRegistry().deregister(last);
            }
        }
        call(channel(TARGET), 4);

        assertThat(List.of(first.calls(), second.calls())).containsExactly(6L, 1L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{\"loadBalancingConfig\":[{\"roster_weighted\":{}}]}",
                "{\"loadBalancingPolicy\":\"round_robin\"}"
            })
    void thePreferredClusterGetsTheCallsWhileItCan(String config) throws Exception {
        HealthServer near = program();
        HealthServer far = program();
        client.registerInstance(
                "orders",
                near.instance()
                        .cluster("east")
                        .metadata("grpc.service-config", config)
                        .build());
        client.registerInstance("orders", far.instance().cluster("west").build());
        ManagedChannel channel = channel(TARGET + "?prefer=east");
        await().atMost(Timeouts.EVENT).until(() -> {
            call(channel, 1);
            return near.calls() > 0;
        });
        long farBefore = far.calls();
        call(channel, 100);
        assertThat(far.calls()).isEqualTo(farBefore);
        near.close();
        await().atMost(Timeouts.EVENT).ignoreExceptions().until(() -> {
            call(channel, 1);
            return far.calls() > farBefore;
        });
    }

    @Test
    void theFirstCallWaitsForThePreferredClusterButNotForGood() throws Exception {
        HealthServer far = program();
        client.registerInstance("orders", far.instance().cluster("west").build());
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            client.registerInstance(
                    "orders",
                    Instance.builder("127.0.0.1", silent.getLocalPort())
                            .cluster("east")
                            .build());
            call(channel(TARGET), 1);
            long startNs = System.nanoTime();

            call(channel(TARGET + "?prefer=east"), 1);

            assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
            assertThat(far.calls()).isEqualTo(2);
        }
    }

    @Test
    void anInstanceBringsTheServiceConfiguration() throws Exception {
        String config = "{\"methodConfig\":[{\"name\":[{}],\"timeout\":\"0s\"}]}";
        client.registerInstance(
                "orders",
                program()
                        .instance()
                        .metadata(Map.of("grpc.service-config", config))
                        .build());
        assertThat(failure(channel(TARGET)).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void errorsSayWhatIsWrongAndCallsRecover() throws Exception {
        assertThat(failure(channel(TARGET + "?colour=red")))
                .extracting(Status::getCode, Status::getDescription)
                .containsExactly(
                        Status.Code.UNAVAILABLE,
                        TARGET + "?colour=red: colour=red (expected: NAME=VALUE with one of"
                                + " [namespace, group, cluster, prefer, healthy], metadata.KEY or prefer-metadata.KEY)");
        assertThat(failure(channel(TARGET + "?namespace=missing")).getDescription())
                .isEqualTo("the service has no instances");
        assertThat(failure(channel(TARGET + "?metadata.version=v9")).getDescription())
                .isEqualTo("no instance of the service matches " + TARGET + "?metadata.version=v9");
        ManagedChannel channel = channel(TARGET);
        assertThat(failure(channel).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        registered();
        await().atMost(Timeouts.EVENT).ignoreExceptions().untilAsserted(() -> HealthServer.call(channel));
    }

    @Test
    @KillsServer
    void withoutARegistryCallsFailAndRecoverWhenItIsBack() throws Exception {
        int port = registry.port();
        ((RosterProcess) registry).kill();
        ManagedChannel channel = channel(TARGET);
        Status status = failure(channel);
        assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(status.getDescription()).contains("subscribe", "DEFAULT_GROUP/orders", TARGET);
        registry = RosterProcess.startOn(port);
        registered();
        await().atMost(Timeouts.EVENT).ignoreExceptions().untilAsserted(() -> HealthServer.call(channel));
    }
}
