// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PercentilesTest {

    @ParameterizedTest
    @CsvSource({"1, 0", "499, 0", "500, 1", "5001, 2"})
    void theJsonHasAllAndTheTableOnlyThoseWithEnoughSamples(int samples, int rows) {
        Histogram latency = new Histogram(3);
        latency.recordValueWithCount(1_000, samples);
        Series series = new Series("roster", List.of(new Round(Map.of(Figure.RATE, 1.0), latency).withPercentiles()));
        Result result = new Result("query", "native", Map.of(), series, series, 1);

        assertThat(JsonLine.of(result)).containsSubsequence("server", "P99", "P999", "ratio", "P99", "P999");
        assertThat(Table.of(result)).filteredOn(row -> row.contains("p99")).hasSize(rows);
    }
}
