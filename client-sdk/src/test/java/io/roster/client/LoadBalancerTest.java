// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.roster.client.internal.session.Connector;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Servers;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The addresses that a client was given, beside those that it has learned. */
final class LoadBalancerTest {
    private static final String PROXY = "proxy:1";
    private static final List<String> MEMBERS = List.of("a:1", "b:1", "c:1");

    private final TestNetwork network = new TestNetwork();
    private final FakeServer first = member("first");
    private final FakeServer second = member("second");

    /** Where the proxy sends new streams. */
    private FakeServer backend = first;

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @AfterEach
    void end() {
        network.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aClientReturnsWithinHalfASecondOfAProxyThatWasDownForThree(int seed) {
        network.seed = seed;
        RosterClient client = connectThroughProxy();

        network.stop(PROXY);
        network.advance(3_000);
        backend = second;
        startProxy();
        network.advance(500);

        assertThat(client.serverStatus().serverId()).isEqualTo("second");
        assertThat(second.stream().received.get(0).getHello().getWasConnected()).isTrue();
    }

    @Test
    void attemptsSlowDownAfterTheGracePeriod() {
        connectThroughProxy();
        network.stop(PROXY);
        network.advance(20_000);
        network.tried.clear();

        network.advance(60_000);

        assertThat(network.tried)
                .map(Object::toString)
                .filteredOn(PROXY::equals)
                .hasSizeBetween(12, 50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientLeavesAnIsolatedOrStoppingMemberThroughTheProxy(boolean isStopping) {
        RosterClient client = connectThroughProxy();
        FakeServer.Stream stream = first.stream();
        if (isStopping) {
            stream.goAway(0);
        } else {
            stream.send(
                    ServerMessage.newBuilder().setServers(Servers.newBuilder().setHasQuorum(false)));
        }
        network.advance(10_000);
        assertThat(stream.isHalfClosed)
                .as("while the proxy chooses the same member")
                .isFalse();

        backend = second;
        network.advance(Connector.RECONNECT_MAX_MS);

        assertThat(client.serverStatus().serverId()).isEqualTo("second");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aClientWithOneMemberFailsOverAlthoughTwoDropItsPackets(int seed) {
        network.seed = seed;
        network.start("a:1", first);
        network.dropPackets("b:1");
        network.start("c:1", second);
        RosterClient client = network.client("a:1");

        network.stop("a:1");
        network.dropPackets("a:1");
        network.advance(Session.CONNECT_TIMEOUT_MS + Session.BUSY_TIMEOUT_MS + 1_000);

        assertThat(client.serverStatus().serverId()).isEqualTo("second");
    }

    @Test
    void eachGivenAddressComesBeforeALearnedOne() {
        network.start("a:1", first);
        network.start("c:1", second);
        RosterClient client = network.client("a:1", "x:1", "y:1");
        network.advance(10_000);
        network.tried.clear();

        network.stop("a:1");
        network.advance(2_000);

        assertThat(network.tried).map(Object::toString).startsWith("x:1", "y:1", "a:1");
        assertThat(client.serverStatus().serverId()).isEqualTo("second");
    }

    @Test
    void aBusyMemberCanRedirectAClientThatWasGivenOnlyItsAddress() {
        network.start("a:1", first);
        network.start("b:1", second);
        RosterClient client = network.client("a:1");

        first.stream()
                .send(ServerMessage.newBuilder()
                        .setGoAway(GoAway.newBuilder().setReason(GoAway.Reason.REASON_BALANCE)));
        network.advance(100);

        assertThat(client.serverStatus().serverId()).isEqualTo("second");
    }

    @Test
    void closingEndsTheSearch() {
        RosterClient client = connectThroughProxy();
        network.stop(PROXY);
        network.advance(1_000);

        network.answer(client.disconnect());

        assertThat(network.loop.timers()).isZero();
    }

    private RosterClient connectThroughProxy() {
        MEMBERS.forEach(network::dropPackets);
        startProxy();
        return network.client(PROXY);
    }

    private void startProxy() {
        RegistryGrpc.RegistryImplBase proxy = new RegistryGrpc.RegistryImplBase() {
            @Override
            public StreamObserver<ClientMessage> connect(StreamObserver<ServerMessage> out) {
                return backend.connect(out);
            }
        };
        network.start(PROXY, proxy.bindService());
    }

    private static FakeServer member(String id) {
        FakeServer member = new FakeServer();
        member.welcome = member.welcome.toBuilder()
                .setServerId(id)
                .setGracePeriodMs(5_000)
                .addAllServers(MEMBERS)
                .build();
        return member;
    }
}
