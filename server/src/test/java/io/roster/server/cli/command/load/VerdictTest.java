// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.sizing.Load;
import io.roster.bench.sizing.Outcome;
import io.roster.bench.sizing.Outcome.Failure;
import io.roster.bench.sizing.Outcome.Generator;
import io.roster.bench.sizing.Verdict;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cluster is blamed only for delays that the generator cannot have caused. */
class VerdictTest {

    private static final Load LOAD = new Load(100, 10, 1, 10, Duration.ofMinutes(1), Duration.ofSeconds(1));

    @ParameterizedTest
    @CsvSource(textBlock = """
        # replies, pushes, stall, busy
        1000, 1000,  900, 0.99, CARRIED
           5, 3000,   20, 0.10, NOT_CARRIED
        3000,    5,   20, 0.10, NOT_CARRIED
           5, 9000,  900, 0.10, NOT_CARRIED
           5, 3000, 1500, 0.10, INCONCLUSIVE
           5, 3000,   20, 0.95, INCONCLUSIVE
        """)
    void slowChanges(double repliesMs, double pushesMs, double stallMs, double busyShare, Verdict.Result expected) {
        Outcome outcome = new Outcome(100, 10, p99(repliesMs), p99(pushesMs), new Generator(stallMs, busyShare), null);

        assertThat(Verdict.of(LOAD, outcome, 10_000).result()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "CHANGE_REJECTED, 9000, NOT_CARRIED",
        "CLIENT_REJECTED, 9000, NOT_CARRIED",
        "LATE, 20, NOT_CARRIED",
        "LATE, 9000, INCONCLUSIVE"
    })
    void failures(Failure.Kind kind, double stallMs, Verdict.Result expected) {
        Outcome outcome = new Outcome(
                100, 10, p99(1), p99(1), new Generator(stallMs, 0.1), new Failure(kind, "It failed.", 5_000));

        assertThat(Verdict.of(LOAD, outcome, 10_000).result()).isEqualTo(expected);
    }

    private static Outcome.Latency p99(double ms) {
        return new Outcome.Latency(600, 1, ms, ms);
    }
}
