// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one workload.
 *
 * @param parameters the parameters of the run, for the report
 * @param baseline the series of the other server, or null if there was none. For growth it is the same server with
 *     half the load.
 * @param seconds the total duration, including preparation
 */
public record Result(
        String workload,
        String wire,
        Map<String, String> parameters,
        Series server,
        @Nullable Series baseline,
        double seconds) {

    /** The server's figures divided by those of the baseline; empty without a baseline. */
    public Map<Figure, Spread> ratios() {
        return baseline == null ? Map.of() : server.over(baseline);
    }

    /** This result without the percentiles that have too few samples. */
    Result forTables() {
        return new Result(
                workload,
                wire,
                parameters,
                server.forTables(),
                baseline == null ? null : baseline.forTables(),
                seconds);
    }
}
