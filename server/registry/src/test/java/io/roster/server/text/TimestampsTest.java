// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampsTest {

    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-02T10:00+08:00");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "9:03|2026-03-02T01:03:00Z",
                "19:20:03|2026-03-01T11:20:03Z",
                "19:20:03Z|2026-03-01T19:20:03Z",
                "19:20:03-05:00|2026-03-02T00:20:03Z",
                "2026-03-01 19:20:03,250|2026-03-01T11:20:03.250Z",
                "2026/03/01 19:20:03|2026-03-01T11:20:03Z",
                "2026-03-01T19:20:03+01:00[Europe/Berlin]|2026-03-01T18:20:03Z",
                "[01/Mar/2026:19:20:03 +0100]|2026-03-01T18:20:03Z",
                "1700000000|2023-11-14T22:13:20Z",
                "1700000000250|2023-11-14T22:13:20.250Z"
            })
    void timesAreReadAsLogsPrintThem(String typed, Instant meant) {
        assertThat(Timestamps.parse(typed, NOW)).isEqualTo(meant);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "25:00", "2026-02-30 10:00", "30/Feb/2026:10:00", "01/03/2026 10:00", "10:00 CST", "1403"})
    void nothingIsGuessed(String typed) {
        assertThat(Timestamps.parse(typed, NOW)).isNull();
    }
}
