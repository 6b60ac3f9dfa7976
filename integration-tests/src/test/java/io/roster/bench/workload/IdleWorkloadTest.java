// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.bench.load.BenchException;
import io.roster.bench.result.Figure;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import io.roster.server.RosterServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("bench")
class IdleWorkloadTest {

    @Test
    void aRoundFailsAfterTheServerHasStopped() throws IOException {
        try (ClientLoops loops = new ClientLoops(1);
                Trial trial = afterOneRoundAndAStop(loops)) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThatThrownBy(trial::run).isInstanceOf(BenchException.class));
        }
    }

    private static Trial afterOneRoundAndAStop(ClientLoops loops) throws IOException {
        try (RosterServer server = RosterServer.builder().port(0).start()) {
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.grpcPort());
            var target = new MeasuredServer(
                    "target", new NativeProtocol(Security.NONE), address, address, loops, 0, null, List.of());
            Trial trial = new IdleWorkload().prepare(target, Plan.of(2, 1, 1, 1, 0, 1, 0.01));
            assertThat(trial.run().figures()).containsKey(Figure.TIME);
            return trial;
        }
    }
}
