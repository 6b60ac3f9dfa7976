// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RateTrendTest {

    private final RateTrend trend = new RateTrend();

    @Test
    void aSlowRiseIsNotSteadyUntilItHasEnded() {
        for (int round = 0; round < 30; round++) {
            trend.add(Math.pow(1.02, round));
            assertThat(trend.isSteady()).as("round %d", round).isFalse();
        }

        for (int round = 0; round < 10; round++) {
            trend.add(2.0);
        }

        assertThat(trend.isSteady()).isTrue();
    }

    @Test
    void aServerThatHasFailedIsNotWarmedFurther() {
        trend.add(1.0);
        trend.add(null);

        assertThat(trend.isSteady()).isTrue();
    }
}
