// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_IP_PORT;
import static io.roster.server.fixture.WireProvider.ADDRESS;
import static io.roster.server.fixture.WireProvider.SERVICE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestNode;
import io.roster.server.fixture.WireProvider;
import io.roster.server.protocol.nacos.http.NacosHttpProvider;
import io.roster.server.protocol.roster.StreamProvider;
import io.roster.server.protocol.roster.UnaryProvider;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An instance outlives its server for at least its own heartbeat timeout. */
class SlowHeartbeatsTest {
    enum Protocol {
        ROSTER_STREAM,
        ROSTER_UNARY,
        NACOS_V1,
        NACOS_V2,
        NACOS_V3;

        WireProvider newProvider(Map<String, String> metadata) {
            return switch (this) {
                case ROSTER_STREAM -> new StreamProvider(CLIENT_KIND_IP_PORT, 0, metadata);
                case ROSTER_UNARY -> new UnaryProvider(metadata);
                case NACOS_V1 -> new NacosHttpProvider(1, metadata);
                case NACOS_V2 -> new NacosHttpProvider(2, metadata);
                case NACOS_V3 -> new NacosHttpProvider(3, metadata);
            };
        }
    }

    static Stream<Object[]> cases() {
        return Lists.<Object>cartesianProduct(
                        List.of(Protocol.values()), List.of(ServerEnd.values()), List.of(15_000L, 90_000L))
                .stream()
                .map(List::toArray);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void aHeartbeatWithinTheTimeoutKeepsTheInstance(Protocol protocol, ServerEnd end, long timeoutMs) {
        TestCluster cluster = end.newCluster();
        try (WireProvider provider = protocol.newProvider(times(timeoutMs))) {
            provider.connect(cluster.node(0));
            if (provider instanceof WireProvider.WithStream stream) {
                stream.sendHandshake();
            }
            provider.register();
            register(cluster, "crashed", timeoutMs);
            end.apply(cluster);
            List<TestNode> survivors = end.survivors(cluster);
            List<Long> revisions = revisions(survivors);

            cluster.pass(timeoutMs - 200);
            assertThat(survivors)
                    .allSatisfy(node -> assertThat(node.list(SERVICE)).containsExactly(ADDRESS));

            provider.connect(survivors.get(0));
            if (provider instanceof WireProvider.WithStream stream) {
                stream.sendHandshake();
                stream.register();
            }
            for (int i = 0; i < 2; i++) {
                provider.heartbeat();
                cluster.pass(10_000);
            }
            assertThat(revisions(survivors)).isEqualTo(revisions);
            assertThat(survivors).allMatch(node -> node.list("crashed").isEmpty());
        }
    }

    @Test
    void eachInstanceOfAnAddressHasItsOwnTimeout() {
        TestCluster cluster = ServerEnd.KILL.newCluster();
        cluster.node(0).provider("p").registers("stream", InstanceText.at(ADDRESS, times(90_000)));
        register(cluster, "fast", 30_000);
        register(cluster, "slow", 90_000);
        ServerEnd.KILL.apply(cluster);

        cluster.pass(33_000);

        assertThat(Stream.of("stream", "fast", "slow")
                        .filter(service -> !cluster.node(1).list(service).isEmpty()))
                .containsExactly("slow");
    }

    @Test
    void aServerThatStartsMeanwhileListsTheInstanceUntilItsTimeout() {
        TestCluster cluster = afterTheGracePeriod(ServerEnd.KILL);
        cluster.kill(2);
        cluster.start(2);

        cluster.pass(50_000);
        assertThat(cluster.node(2).list(SERVICE)).containsExactly(ADDRESS);
        cluster.pass(60_000);
        assertThat(cluster.node(2).list(SERVICE)).isEmpty();
    }

    @Test
    void aDeregistrationRemovesTheInstanceAtOnce() {
        TestCluster cluster = afterTheGracePeriod(ServerEnd.KILL);

        cluster.node(1).beater("h").deregisters(SERVICE, ADDRESS);
        cluster.settle();

        assertThat(cluster.node(2).list(SERVICE)).isEmpty();
    }

    @Test
    void theInstancesOfAForgottenMemberAreRemoved() {
        TestCluster cluster = afterTheGracePeriod(ServerEnd.KILL);

        var unused = cluster.membership(1)
                .links()
                .forget(cluster.membership(1).view().members().get(1).name());
        cluster.pass(3_000);

        assertThat(cluster.node(2).list(SERVICE)).isEmpty();
    }

    @Test
    void theEndOfAPartitionChangesNoList() {
        TestCluster cluster = afterTheGracePeriod(ServerEnd.PARTITION);
        long revision = cluster.node(1).revision(SERVICE);

        cluster.cut(0, 1, false);
        cluster.cut(0, 2, false);
        cluster.node(0).beater("h").beats(SERVICE, ADDRESS);
        cluster.pass(80_000);

        assertThat(cluster.node(1).revision(SERVICE)).isEqualTo(revision);
    }

    private static TestCluster afterTheGracePeriod(ServerEnd end) {
        TestCluster cluster = end.newCluster();
        register(cluster, SERVICE, 90_000);
        end.apply(cluster);
        cluster.pass(TestCluster.PARTITION_GRACE_MS + 10_000);
        assertThat(cluster.node(2).list(SERVICE)).containsExactly(ADDRESS);
        return cluster;
    }

    private static void register(TestCluster cluster, String service, long timeoutMs) {
        cluster.node(0).beater("h").registers(service, InstanceText.at(ADDRESS, times(timeoutMs)));
    }

    private static Map<String, String> times(long timeoutMs) {
        return Map.of(
                "preserved.heart.beat.interval",
                Long.toString(timeoutMs / 3),
                "preserved.heart.beat.timeout",
                Long.toString(timeoutMs),
                "preserved.ip.delete.timeout",
                Long.toString(timeoutMs + 5_000));
    }

    private static List<Long> revisions(List<TestNode> nodes) {
        return nodes.stream().map(node -> node.revision(SERVICE)).toList();
    }
}
