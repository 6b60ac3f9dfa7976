// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigRulesTest {

    private static final Map<String, Function<String, ConfigAttributes.Patch>> IN_ONE_LINE = Map.of(
            "type", text -> new ConfigAttributes.Patch(text, null, null, null, null, null, null, ""),
            "app", text -> new ConfigAttributes.Patch(null, text, null, null, null, null, null, ""),
            "tags", text -> new ConfigAttributes.Patch(null, null, text, null, null, null, null, ""),
            "use", text -> new ConfigAttributes.Patch(null, null, null, null, text, null, null, ""),
            "effect", text -> new ConfigAttributes.Patch(null, null, null, null, null, text, null, ""),
            "encrypted_data_key", text -> new ConfigAttributes.Patch(null, null, null, null, null, null, null, text));

    private static final Map<String, Function<String, ConfigAttributes.Patch>> WITH_LINES = Map.of(
            "description", text -> new ConfigAttributes.Patch(null, null, null, text, null, null, null, ""),
            "schema", text -> new ConfigAttributes.Patch(null, null, null, null, null, null, text, ""));

    @ParameterizedTest
    @ValueSource(strings = {"a\nb", "a\rb", "a\tb", "a\0", "\u001b[2J", "\u009b", "a\u202eb", "\u2066", "\ud800"})
    void attributesInHeadersAndListsHaveOneLine(String text) {
        IN_ONE_LINE.forEach(
                (field, attribute) -> assertThatThrownBy(() -> ConfigRules.attributes(attribute.apply(text)))
                        .hasMessageStartingWith(field + ": ")
                        .hasMessageContaining("expected: one line without control characters"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\0", "\u001b[2J", "\u009b", "a\u202eb", "\u2066", "\ud800"})
    void descriptionsAndMessagesHaveNoControlCharacters(String text) {
        WITH_LINES.forEach((field, attribute) -> assertThatThrownBy(() -> ConfigRules.attributes(attribute.apply(text)))
                .hasMessageStartingWith(field + ": ")
                .hasMessageContaining("expected: no control characters"));
        assertThatThrownBy(() -> ConfigRules.message(text)).hasMessageStartingWith("message: ");
    }

    @Test
    void textsOfAllLanguagesAreAccepted() {
        String text = "限流 é עברית 😀";
        IN_ONE_LINE.values().forEach(attribute -> ConfigRules.attributes(attribute.apply(text)));
        WITH_LINES.values().forEach(attribute -> ConfigRules.attributes(attribute.apply(text + "\r\n\tmore")));
        assertThat(ConfigRules.message(text + "\nmore")).endsWith("more");
    }
}
