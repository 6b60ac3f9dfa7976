// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.property.Property;
import org.junit.jupiter.api.Test;

class TextRankTest {

    private static final String CHARACTERS = "019.:/-_aefgzAZ~\u00e9";

    @Test
    void ranksDifferForDifferentAddresses() {
        assertThat(TextRank.of("10.0.123.4")).isGreaterThan(TextRank.of("10.0.12.45"));
        assertThat(TextRank.of("10.0.0.1")).isLessThan(TextRank.of("10.0.0.10"));
        assertThat(TextRank.of("fe80::1")).isGreaterThan(TextRank.of("10.0.0.1"));
        assertThat(TextRank.of("")).isZero();
    }

    @Test
    void everyIpv4AddressFitsAsAWhole() {
        assertThat(TextRank.isWhole(TextRank.of("255.255.255.255"))).isTrue();
        assertThat(TextRank.isWhole(TextRank.of("255.255.255.255.1"))).isFalse();
        assertThat(TextRank.isWhole(TextRank.of("2001:db8::1"))).isFalse();
    }

    @Test
    void ranksAreConsistentWithTheOrderOfTexts() {
        Property.check(1_000, values -> {
            String a = values.text(CHARACTERS, 0, 16);
            String b = a.substring(0, values.nextInt(a.length() + 1)) + values.text(CHARACTERS, 0, 4);
            int ranks = Long.compare(TextRank.of(a), TextRank.of(b));
            if (ranks != 0) {
                assertThat(Integer.signum(a.compareTo(b))).isEqualTo(ranks);
            } else if (TextRank.isWhole(TextRank.of(a))) {
                assertThat(a).isEqualTo(b);
            }
        });
    }
}
