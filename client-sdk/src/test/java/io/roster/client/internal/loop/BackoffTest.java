// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
    private final Backoff backoff = new Backoff(100, 5_000, new Random(1));

    @Test
    void theDelayIsBetweenZeroAndTheMaximum() {
        for (int attempt = 0; attempt <= 10_000; attempt++) {
            assertThat(backoff.delayMs(attempt)).isBetween(0L, 5_000L);
        }
    }

    @Test
    void theLimitDoublesWithEachAttemptUpToTheMaximum() {
        assertThat(longest(0)).isBetween(80L, 100L);
        assertThat(longest(1)).isBetween(160L, 200L);
        assertThat(longest(5)).isBetween(2_500L, 3_200L);
        assertThat(longest(6)).isBetween(4_000L, 5_000L);
        assertThat(longest(60)).isBetween(4_000L, 5_000L);
    }

    @Test
    void theDelayIsOneToOneAndAHalfTimesTheRequestedOne() {
        for (int attempt = 0; attempt <= 100; attempt++) {
            for (int requestedMs = 10_000; requestedMs <= 60_000; requestedMs += 500) {
                assertThat(backoff.delayMs(attempt, requestedMs)).isBetween((long) requestedMs, requestedMs * 3L / 2);
            }
        }
    }

    @Test
    void anExtremeOrNegativeRequestedDelayIsLimited() {
        assertThat(backoff.delayMs(0, 3_600_000)).isBetween(60_000L, 90_000L);
        assertThat(backoff.delayMs(0, -5)).isBetween(0L, 100L);
    }

    private long longest(int attempt) {
        return LongStream.range(0, 1_000)
                .map(any -> backoff.delayMs(attempt))
                .max()
                .orElseThrow();
    }
}
