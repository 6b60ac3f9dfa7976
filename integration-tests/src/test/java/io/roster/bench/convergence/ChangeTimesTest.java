// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import java.util.StringJoiner;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A push that stands for several changes gives a sample for each. */
class ChangeTimesTest {

    private static final Address INSTANCE = Address.of(1);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # The instance is deregistered at 3 and at 6.
        1 | 2 | 2
        1 | 5 | 5 4 3 2
        1 |   | 2 3
        4 |   | 5 6
          | 5 | 5 4
          | 7 | 7
        """)
    void samples(@Nullable Long former, @Nullable Long next, String expected) {
        ChangeTimes times = new ChangeTimes();
        LongStream.rangeClosed(1, 7).forEach(dueNs -> times.add(INSTANCE, dueNs, dueNs % 3 == 0));
        StringJoiner samples = new StringJoiner(" ");

        times.forEachBetween(INSTANCE, version(former), version(next), dueNs -> samples.add(Long.toString(dueNs)));

        assertThat(samples).hasToString(expected);
    }

    private static @Nullable Listed version(@Nullable Long dueNs) {
        return dueNs == null ? null : Listed.of(INSTANCE, "t" + dueNs);
    }
}
