// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class OverallP99Test {
    @Test
    void aStallInOneOfSeveralRoundsCounts() {
        Series series = new Series("roster", List.of(round(1, 0), round(9, 30), round(4, 0), round(1, 0), round(1, 0)));

        Series all = series.withOverallP99();

        assertThat(all.values(Figure.OVERALL_P99)).containsExactly(9.0);
        assertThat(all.values(Figure.UNPAUSED_P99)).containsExactly(4.0);
        assertThat(all.values(Figure.PAUSED_ROUNDS)).containsExactly(1.0);
    }

    @Test
    void onlyARoundWithAPauseOfTheLoadGeneratorIsMarked() {
        assertThat(Table.summary(round(1, 30))).endsWith("(the load generator paused for 30 ms)");
        assertThat(Table.summary(round(1, 0))).doesNotContain("paused");
    }

    private static Round round(long slowestTenthUs, double clientPauseMs) {
        Histogram latency = new Histogram(4);
        latency.recordValueWithCount(1_000, 900);
        latency.recordValueWithCount(slowestTenthUs * 1_000, 100);
        return new Round(Map.of(Figure.CLIENT_PAUSE, clientPauseMs), latency);
    }
}
