// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.cluster.MemberCalls;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.proto.v1.AckLevel;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SetOverrideRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The overrides of ephemeral instances on three servers. */
@Tag("cluster")
class ClusterOverridesIT {

    private static final ServiceRef ORDERS =
            ServiceRef.newBuilder().setName("orders").build();
    private static final int PAIRS = 50;

    @Test
    void changesOverTwoServersAtOnceAreAllKept() throws Exception {
        try (TestCluster cluster = TestCluster.start(3);
                MemberCalls first = new MemberCalls(cluster.server(0).grpcPort());
                MemberCalls second = new MemberCalls(cluster.server(1).grpcPort())) {
            cluster.server(0).openLog();
            for (int i = 1; i <= PAIRS; i++) {
                SetOverrideRequest.Builder request =
                        SetOverrideRequest.newBuilder().setService(ORDERS).setInstance(key("127.0.1." + i));
                var disabled = first.operator()
                        .setOverride(request.clone().setEnabled(false).build());
                var weighted = second.operator()
                        .setOverride(request.clone().setWeight(5).build());
                disabled.get();
                weighted.get();
            }
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(overrides(first))
                            .hasSize(PAIRS)
                            .allMatch(each -> each.hasEnabled() && each.hasWeight()));
        }
    }

    @Test
    void anOverrideEndsAlsoWhileAServerIsDown() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, "--override-expiry=1000", "--node-loss-grace=2000");
                MemberCalls calls = new MemberCalls(cluster.server(0).grpcPort())) {
            cluster.server(0).openLog();
            calls.register("orders", "127.0.1.1", Duration.ofMinutes(10), AckLevel.ACK_LEVEL_ALL);
            calls.operator()
                    .drain(DrainRequest.newBuilder()
                            .setService(ORDERS)
                            .setInstance(key("127.0.1.1"))
                            .build())
                    .get();
            cluster.kill(2);
            assertThat(overrides(calls)).hasSize(1);

            calls.deregister("orders", "127.0.1.1", AckLevel.ACK_LEVEL_LOCAL);
            await().atMost(Timeouts.EVENT).until(() -> overrides(calls).isEmpty());
        }
    }

    private static InstanceKey key(String ip) {
        return InstanceKey.newBuilder().setIp(ip).setPort(80).build();
    }

    private static List<InstanceOverride> overrides(MemberCalls calls) throws Exception {
        return calls.operator()
                .listOverrides(ListOverridesRequest.getDefaultInstance())
                .get()
                .getOverridesList();
    }
}
