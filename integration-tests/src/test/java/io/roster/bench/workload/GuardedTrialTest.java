// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.load.BenchException;
import io.roster.bench.result.Round;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GuardedTrialTest {

    @Test
    void aTrialThatFailsIsClosedAndReportedOnceAndHasNoFigures() {
        List<String> events = new ArrayList<>();
        Trial hanging = new Trial() {
            @Override
            public Round run() {
                throw new BenchException("no reply");
            }

            @Override
            public void close() {
                events.add("closed");
            }
        };
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (ClientLoops loops = new ClientLoops(1);
                Trial guarded = new GuardedTrial(
                        new MeasuredServer(
                                "other",
                                new NativeProtocol(Security.NONE),
                                address,
                                address,
                                loops,
                                0,
                                null,
                                List.of()),
                        () -> hanging,
                        failure -> events.add(String.valueOf(failure.getMessage())))) {
            assertThat(guarded.run().figures()).isEmpty();
            assertThat(guarded.run().figures()).isEmpty();
        }

        assertThat(events).containsExactly("closed", "other: no reply");
    }
}
