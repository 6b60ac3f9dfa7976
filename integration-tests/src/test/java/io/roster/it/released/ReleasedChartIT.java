// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The values of a released Helm chart have the same effect in today's. */
@Tag("upgrade")
class ReleasedChartIT {

    @Test
    void valuesKeepTheirEffect(@TempDir Path folder) throws Exception {
        ReleasedState state = ReleasedState.newest();
        state.check("chart.txt", new Chart(folder)::effectOf);
    }

    @Test
    void theNextReleaseRecordsEachValue() throws IOException {
        String recorded = ',' + String.join(",", ReleasedState.requests("chart.txt"));

        assertThat(Chart.names())
                .contains("image.tag")
                .filteredOn(name -> Stream.of("=", ".", "[").noneMatch(next -> recorded.contains(',' + name + next)))
                .as("values that next/chart.txt lacks")
                .isEmpty();
    }
}
