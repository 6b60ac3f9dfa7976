// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.HealthServer;
import io.roster.it.fixture.grpc.XdsResolver;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.server.KillsServer;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.DiscoveryClient;
import io.roster.proto.v1.ListDiscoveryClientsRequest;
import io.roster.proto.v1.OperatorGrpc;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Proxyless gRPC: a stock channel finds the instances of a service with xDS, without any code of Roster. */
@Tag("routing")
class XdsIT {

    private final List<HealthServer> programs = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private TestServer registry;
    private RosterClient client;
    private XdsResolver resolver;

    @BeforeEach
    void start(TestInfo test) {
        registry = TestServer.startFor(test);
        client = registry.client().build();
        resolver = new XdsResolver(registry);
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        resolver.close();
        programs.forEach(HealthServer::close);
        client.close();
        registry.close();
    }

    private HealthServer program() throws Exception {
        HealthServer program = new HealthServer();
        programs.add(program);
        return program;
    }

    private static void call(ManagedChannel channel, int times) {
        for (int i = 0; i < times; i++) {
            HealthServer.call(channel);
        }
    }

    @Test
    void callsFollowInstancesAndWeights() throws Exception {
        HealthServer heavy = program();
        HealthServer light = program();
        client.registerInstance("orders", heavy.instance().weight(4).build());
        ManagedChannel channel = resolver.channel("orders");
        call(channel, 10);
        assertThat(heavy.calls()).isEqualTo(10);
        client.registerInstance("orders", light.instance().build());
        await().atMost(Timeouts.EVENT).until(() -> {
            call(channel, 1);
            return light.calls() > 0;
        });
        long before = heavy.calls();
        call(channel, 2_000);
        assertThat(heavy.calls() - before).isBetween(1_450L, 1_750L);
        client.deregisterInstance("orders", heavy.instance().build());
        await().atMost(Timeouts.EVENT).until(() -> {
            long heavyCalls = heavy.calls();
            call(channel, 20);
            return heavy.calls() == heavyCalls;
        });
    }

    @Test
    void otherNamespacesAndGroupsHaveLongerNames() throws Exception {
        HealthServer program = program();
        try (RosterClient shop = registry.client().namespace("shop").build()) {
            shop.registerInstance(
                    io.roster.client.ServiceName.of("east", "orders"),
                    program.instance().build());
            call(resolver.channel("shop/east/orders"), 1);
        }
        assertThat(program.calls()).isEqualTo(1);
    }

    @Test
    void unhealthyInstancesGetNoCalls() throws Exception {
        HealthServer healthy = program();
        HealthServer ill = program();
        client.registerInstance("orders", healthy.instance().build());
        client.registerInstance("orders", ill.instance().healthy(false).build());
        call(resolver.channel("orders"), 50);
        assertThat(healthy.calls()).isEqualTo(50);
    }

    /** The channel keeps its instances while the registry is away, and follows it again afterwards. */
    @Test
    @KillsServer
    void callsGoOnWhileTheRegistryRestarts() throws Exception {
        HealthServer first = program();
        client.registerInstance("orders", first.instance().build());
        ManagedChannel channel = resolver.channel("orders");
        call(channel, 1);
        int port = registry.port();
        ((RosterProcess) registry).kill();
        call(channel, 50);
        registry = RosterProcess.startOn(port);
        HealthServer second = program();
        client.registerInstance("orders", second.instance().build());
        await().atMost(Timeouts.EVENT).until(() -> {
            call(channel, 10);
            return second.calls() > 0;
        });
    }

    @Test
    void operatorsSeeWhatAClientHasAccepted() throws Exception {
        client.registerInstance("orders", program().instance().build());
        call(resolver.channel("orders"), 1);
        ManagedChannel operator = HealthServer.channel("127.0.0.1:" + registry.grpcPort());
        channels.add(operator);
        await().atMost(Timeouts.EVENT).untilAsserted(() -> {
            List<DiscoveryClient> clients = OperatorGrpc.newBlockingStub(operator)
                    .listDiscoveryClients(ListDiscoveryClientsRequest.getDefaultInstance())
                    .getClientsList();
            assertThat(clients).singleElement().satisfies(seen -> {
                assertThat(seen.getNode()).isEqualTo("caller-1");
                assertThat(seen.getSubscriptionsList()).hasSize(4).allSatisfy(subscription -> {
                    assertThat(subscription.getResourceNamesList()).containsExactly("orders");
                    assertThat(subscription.getAcceptedNonce()).isPositive().isEqualTo(subscription.getSentNonce());
                    assertThat(subscription.getError()).isEmpty();
                });
            });
        });
    }

    @Test
    void aServiceWithoutInstancesFailsCallsClearly() {
        ManagedChannel channel = resolver.channel("nothing");
        StatusRuntimeException failure =
                catchThrowableOfType(StatusRuntimeException.class, () -> HealthServer.call(channel));
        assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    /** grpc-go refuses a list that has an address twice. */
    @Test
    @KillsServer
    void theClientForGoFollowsInstancesAlsoAfterAKillOfTheRegistry() throws Exception {
        try (ExternalProgram go =
                ExternalProgram.start(List.of(OtherClient.program("xds"), "127.0.0.1:" + registry.grpcPort()))) {
            Instance.Builder first = program().instance();
            client.registerInstance("orders", first.cluster("a").build());
            client.registerInstance("orders", first.cluster("b").build());
            assertThat(go.ask("orders", "done orders="))
                    .isEqualTo(Integer.toString(first.build().port()));

            ((RosterProcess) registry).kill();
            assertThat(go.ask("orders", "done orders="))
                    .isEqualTo(Integer.toString(first.build().port()));
            registry = RosterProcess.startOn(registry.port());
            Instance second = program().instance().build();
            client.registerInstance("orders", second);

            await().atMost(Timeouts.EVENT)
                    .until(() -> go.ask("orders", "done orders=").equals(Integer.toString(second.port())));
        }
    }
}
