// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.outcome.RegistryException;
import io.roster.server.property.Property;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamePatternTest {

    @ParameterizedTest
    @CsvSource({
        "orders,   orders,     true",
        "orders,   orders-api, false",
        "*,        orders,     true",
        "ord*,     orders,     true",
        "*ers,     orders,     true",
        "o*d*s,    orders,     true",
        "ord*ders, orders,     false",
        "a*ba,     aba,        true",
        "ab*ba,    aba,        false",
        "*aab*,    aaab,       true",
    })
    void aStarStandsForAnyText(String pattern, String name, boolean isMatch) {
        assertThat(NamePattern.of("expr", pattern).matches(name)).isEqualTo(isMatch);
    }

    @Test
    void aSearchWithoutAStarMatchesAPartOfTheName() {
        assertThat(NamePattern.search("expr", "der").matches("orders")).isTrue();
        assertThat(NamePattern.search("expr", "der*").matches("orders")).isFalse();
    }

    @Test
    void aPatternOverTheLimitIsRefused() {
        NamePattern.of("expr", "*".repeat(1_024));

        assertThatThrownBy(() -> NamePattern.search("expr", "a".repeat(1_025)))
                .isInstanceOf(RegistryException.class)
                .hasMessage("Param 'expr' is illegal, the param length should not exceed 1024.");
    }

    /** A matcher that tries every position of every star would not end within the life of the machine. */
    @Test
    @Timeout(10)
    void manyStarsDoNotSlowAMatchDown() {
        NamePattern pattern = NamePattern.of("expr", "*a".repeat(30) + "*b");

        assertThat(pattern.matches("a".repeat(300))).isFalse();
        assertThat(pattern.matches("a".repeat(300) + 'b')).isTrue();
    }

    @Test
    void matchesAreThoseOfARegularExpression() {
        Property.check(2_000, values -> {
            String pattern = values.text("ab*", 0, 8);
            String name = values.text("ab", 0, 12);
            String regex =
                    Stream.of(pattern.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));

            assertThat(NamePattern.of("expr", pattern).matches(name)).isEqualTo(Pattern.matches(regex, name));
        });
    }
}
