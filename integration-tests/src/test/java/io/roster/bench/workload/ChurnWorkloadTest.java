// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import io.roster.server.RosterServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("bench")
class ChurnWorkloadTest {

    private static final int UPDATES_BEFORE_FAULT = 60;

    private final AtomicInteger countdown = new AtomicInteger(UPDATES_BEFORE_FAULT);

    @Test
    void aCorrectServerHasNoViolations() throws IOException {
        Round round = churn(FaultInjector::none);

        assertThat(round.figures()).containsEntry(Figure.VIOLATIONS, 0.0);
        assertThat(round.figures().get(Figure.CHANGES_SEEN)).isGreaterThan(UPDATES_BEFORE_FAULT);
    }

    @Test
    void aDroppedUpdateIsAViolation() throws IOException {
        assertThat(violations(() -> FaultInjector.dropping(countdown))).isPositive();
    }

    @Test
    void aRepeatedUpdateIsAViolation() throws IOException {
        assertThat(violations(() -> FaultInjector.repeating(countdown))).isPositive();
    }

    @Test
    void anOutdatedUpdateIsAViolation() throws IOException {
        assertThat(violations(() -> FaultInjector.stale(countdown))).isPositive();
    }

    @Test
    void missingUpdatesAreAViolation() throws IOException {
        assertThat(violations(() -> FaultInjector.silent(countdown))).isPositive();
    }

    private static double violations(Supplier<FaultInjector> faults) throws IOException {
        return churn(faults).figures().getOrDefault(Figure.VIOLATIONS, 0.0);
    }

    private static Round churn(Supplier<FaultInjector> faults) throws IOException {
        Plan plan = Plan.of(4, 5, 4, 3, 0, 1, 0.5);
        try (RosterServer correct = RosterServer.builder().port(0).start();
                FaultyProxy server = new FaultyProxy(correct.grpcPort(), faults);
                ClientLoops loops = new ClientLoops(1);
                Trial trial = new ChurnWorkload().prepare(server(server, loops), plan)) {
            return trial.run();
        }
    }

    private static MeasuredServer server(FaultyProxy server, ClientLoops loops) {
        return new MeasuredServer(
                "faulty",
                new NativeProtocol(Security.NONE),
                server.address(),
                server.address(),
                loops,
                0,
                null,
                List.of());
    }
}
