// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_CONNECTION;
import static io.roster.proto.v1.ClientKind.CLIENT_KIND_IP_PORT;
import static io.roster.server.fixture.WireProvider.ADDRESS;
import static io.roster.server.fixture.WireProvider.SERVICE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.roster.server.fixture.TestNode;
import io.roster.server.fixture.WireProvider;
import io.roster.server.protocol.nacos.grpc.NacosGrpcProvider;
import io.roster.server.protocol.roster.StreamProvider;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** After the end of its server, a client whose reconnect fails is as safe as one that has not tried yet. */
class FailedReconnectTest {
    private static final String UNTRIED = "untried";

    enum Protocol {
        ROSTER,
        ROSTER_WITHOUT_GRACE_PERIOD,
        ROSTER_HEARTBEATS,
        NACOS;

        WireProvider.WithStream newProvider() {
            return switch (this) {
                case ROSTER -> new StreamProvider(CLIENT_KIND_CONNECTION, 5_000, Map.of());
                case ROSTER_WITHOUT_GRACE_PERIOD -> new StreamProvider(CLIENT_KIND_CONNECTION, 0, Map.of());
                case ROSTER_HEARTBEATS ->
                    new StreamProvider(CLIENT_KIND_IP_PORT, 0, Map.of("preserved.heart.beat.timeout", "6000"));
                case NACOS -> new NacosGrpcProvider();
            };
        }
    }

    /** How far a client gets. */
    enum Stage {
        CONNECTED,
        HANDSHAKE_SENT,
        HANDSHAKE_ANSWERED,
        REGISTERED
    }

    static Stream<Object[]> failures() {
        return Lists.<Object>cartesianProduct(
                        List.of(Protocol.values()), List.of(ServerEnd.values()), List.of(Stage.values()), List.of(1, 3))
                .stream()
                .map(List::toArray);
    }

    @ParameterizedTest
    @MethodSource("failures")
    void itsInstanceStaysAsLongAsThatOfAClientThatHasNotTried(
            Protocol protocol, ServerEnd end, Stage stage, int attempts) {
        TestCluster cluster = end.newCluster();
        try (WireProvider.WithStream provider = protocol.newProvider()) {
            connect(provider, cluster.node(0), Stage.REGISTERED);
            cluster.node(0).provider("other", 5_000).registers(UNTRIED, ADDRESS);
            end.apply(cluster);
            List<TestNode> survivors = end.survivors(cluster);
            // Clients need longer than this to notice a silent server.
            cluster.pass(end == ServerEnd.PARTITION ? 3_000 : 0);

            for (int i = 0; i < attempts; i++) {
                connect(provider, survivors.get(i % survivors.size()), stage);
                provider.breakStream();
                cluster.pass(500);
            }

            int seconds = 0;
            for (; survivors.stream().noneMatch(node -> node.list(UNTRIED).isEmpty()); seconds++) {
                assertThat(seconds).isLessThan(60);
                for (TestNode node : survivors) {
                    assertThat(node.list(SERVICE)).as("after %d s", seconds).containsExactly(ADDRESS);
                }
                if (end.restoresState() && seconds < 25) {
                    cluster.node(0).provider("extends startup grace");
                }
                cluster.pass(1_000);
            }
            assertThat(seconds).isGreaterThan(end.restoresState() ? 30 : 12);
            cluster.pass(35_000);
            assertThat(survivors).allMatch(node -> node.list(SERVICE).isEmpty());
        }
    }

    /** After a restart, a Nacos client is a new client: it cannot remove what was restored for the earlier one. */
    static Stream<Object[]> returns() {
        return Lists.<Object>cartesianProduct(
                        List.of(Protocol.values()), List.of(ServerEnd.STANDALONE_RESTART, ServerEnd.KILL))
                .stream()
                .filter(each -> !each.equals(List.of(Protocol.NACOS, ServerEnd.STANDALONE_RESTART)))
                .map(List::toArray);
    }

    @ParameterizedTest
    @MethodSource("returns")
    void anOrderlyEndRemovesItsInstanceAtOnce(Protocol protocol, ServerEnd end) {
        TestCluster cluster = end.newCluster();
        try (WireProvider.WithStream provider = protocol.newProvider()) {
            connect(provider, cluster.node(0), Stage.REGISTERED);
            end.apply(cluster);
            connect(provider, end.survivors(cluster).get(0), Stage.REGISTERED);
            cluster.settle();

            provider.leave();
            cluster.settle();

            assertThat(end.survivors(cluster))
                    .allMatch(node -> node.list(SERVICE).isEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NACOS", mode = EnumSource.Mode.EXCLUDE)
    void aClientThatWasBackForLongHasOnlyItsOwnTime(Protocol protocol) {
        try (WireProvider.WithStream provider = protocol.newProvider()) {
            TestNode node = returnAfter(ServerEnd.STANDALONE_RESTART, provider);
            for (int i = 0; i < 7; i++) {
                node.advance(5_000);
                node.provider("extends startup grace");
                provider.heartbeat();
            }

            provider.breakStream();
            node.advance(5_000);
            node.provider("extends startup grace");
            node.advance(5_000);

            assertThat(node.node().startupGrace().isOver()).isFalse();
            assertThat(node.list(SERVICE)).doesNotContain(ADDRESS);
        }
    }

    /** Without a saved state, subscribers keep the instances that they know, but not one that the server removes. */
    @ParameterizedTest
    @EnumSource(names = {"STANDALONE_RESTART", "RESTART_WITHOUT_STATE"})
    void startupGraceWaitsForTheNextAttempt(ServerEnd end) {
        try (WireProvider.WithStream provider = Protocol.ROSTER.newProvider()) {
            TestNode node = returnAfter(end, provider);
            node.advance(9_000);

            provider.breakStream();

            node.advance(9_000);
            assertThat(node.list(SERVICE)).containsExactly(ADDRESS);
            node.advance(2_000);
            assertThat(node.list(SERVICE)).isEmpty();
        }
    }

    private static TestNode returnAfter(ServerEnd restart, WireProvider.WithStream provider) {
        TestCluster standalone = ServerEnd.STANDALONE_RESTART.newCluster();
        connect(provider, standalone.node(0), Stage.REGISTERED);
        restart.apply(standalone);
        connect(provider, standalone.node(0), Stage.REGISTERED);
        return standalone.node(0);
    }

    private static void connect(WireProvider.WithStream provider, TestNode node, Stage until) {
        provider.connect(node);
        if (until.compareTo(Stage.HANDSHAKE_SENT) >= 0) {
            provider.sendHandshake();
        }
        if (until.compareTo(Stage.HANDSHAKE_ANSWERED) >= 0) {
            node.settle();
        }
        if (until == Stage.REGISTERED) {
            provider.register();
        }
    }
}
