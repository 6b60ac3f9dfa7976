// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {

    @ParameterizedTest
    @CsvSource({
        "500ms,500ms",
        "10 min,10m",
        "1m30s,90s",
        "1 h 30 min,90m",
        "30D,30d",
        "1.5s,1500ms",
        "PT2M,2m",
        "24h,1d"
    })
    void eachSpellingHasACanonicalForm(String typed, String canonical) {
        assertThat(Durations.canonical(Durations.millis(typed))).isEqualTo(canonical);
        assertThat(Durations.canonicalMillis(canonical)).isEqualTo(Durations.millis(typed));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "10",
                "s",
                "-1s",
                "PT-5S",
                "1m30",
                "1s1m",
                "1s1s",
                "1mo",
                "1M",
                "0.5ms",
                "1,5s",
                "99999999999999999d"
            })
    void nothingIsGuessed(String typed) {
        assertThat(Durations.millis(typed)).isEqualTo(Durations.INVALID);
    }

    @ParameterizedTest
    @CsvSource({"10,10", "2h,120", "90s,-1"})
    void aBareNumberKeepsItsUnitAndNothingIsRounded(String typed, long minutes) {
        assertThat(Durations.in(TimeUnit.MINUTES, typed)).isEqualTo(minutes);
    }
}
