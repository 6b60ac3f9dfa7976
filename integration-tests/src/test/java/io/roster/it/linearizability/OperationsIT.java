// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static io.roster.it.linearizability.Effect.ABSENT;
import static io.roster.it.linearizability.Effect.conflict;
import static io.roster.it.linearizability.Effect.read;
import static io.roster.it.linearizability.Effect.swap;
import static io.roster.it.linearizability.Effect.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The model of {@code check-history} accepts what a correct cluster may do, and nothing else. */
@Tag("histories")
class OperationsIT {

    @TempDir
    Path report;

    private final Operations operations = new Operations();
    private long nowUs;

    @BeforeAll
    static void assumeChecker() {
        Operations.assumeChecker();
    }

    @Test
    void aReadDuringAWriteMayReturnEitherValue() throws Exception {
        operations.add("key", "slow", write("a"), 0, 100L);
        inTurn(read(ABSENT), read("a"));
        assertThat(violations()).isEmpty();
    }

    @Test
    void aStaleReadIsFound() throws Exception {
        inTurn(write("a"), write("b"), read("a"));
        assertThat(violations()).singleElement().asString().contains("impossible: call, saw \"a\"");
        assertThat(report.resolve("key.html")).exists();
    }

    @Test
    void twoWinnersOfACompareAndSetAreFound() throws Exception {
        operations.add("key", "first", swap(ABSENT, "a"), 0, 100L);
        operations.add("key", "second", swap(ABSENT, "b"), 0, 100L);
        assertThat(violations()).hasSize(1);
    }

    @Test
    void aConflictWithoutACompetitorIsFound() throws Exception {
        inTurn(write("a"), conflict("a"));
        assertThat(violations()).hasSize(1);
    }

    @Test
    void aWriteWithAnUnknownOutcomeMayTakeEffectLateOrNever() throws Exception {
        operations.add("key", "late", write("late"), 0, null);
        operations.add("key", "lost", write("lost"), 0, null);
        operations.add("key", "rejected", swap("other", "rejected"), 0, null);
        inTurn(write("a"), read("a"), read("late"));
        assertThat(violations()).isEmpty();
    }

    @Test
    void aWriteWithAnUnknownOutcomeThatTakesEffectTwiceIsFound() throws Exception {
        operations.add("key", "repeated", write("a"), 0, null);
        inTurn(read("a"), write("b"), read("a"));
        assertThat(violations()).hasSize(1);
    }

    @Test
    void aCompareAndSetWithAnUnknownOutcomeStillNeedsItsCondition() throws Exception {
        operations.add("key", "unknown", swap("other", "a"), 0, null);
        inTurn(read("a"));
        assertThat(violations()).hasSize(1);
    }

    private void inTurn(Effect... effects) {
        for (Effect effect : effects) {
            nowUs += 10;
            operations.add("key", "call", effect, nowUs, nowUs + 1);
        }
    }

    private List<String> violations() throws Exception {
        return operations.violations(report);
    }
}
