// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.core.model.Limits;
import io.roster.server.outcome.RegistryException;
import io.roster.server.property.Property;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextTest {

    /** Lone surrogates, zero-width characters, a bidi control, a byte-order mark, white space and control characters. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "\ud800",
                "a\ufe0f",
                "a\u3164",
                "a\udc00b",
                "a\u200bb",
                "a\u202eb",
                "\ufeffa",
                "a\u00a0b",
                "a\u2028b",
                "a b",
                "a\u0085b",
                "a\u007f"
            })
    void aNameWithInvisibleOrMalformedCharactersIsRefused(String name) {
        assertThat(Text.isName(name)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "订单", "bücher-2", "\ud83d\ude00"})
    void aVisibleNameInAnyLanguageIsAccepted(String name) {
        assertThat(Text.isName(name)).isTrue();
    }

    @Test
    void aValueMayContainLineEndsButNoOtherControlCharacters() {
        assertThat(Text.isValue("a b\tc\r\nd é \ud83d\ude00")).isTrue();
        assertThat(Text.isValue("a\u0000b")).isFalse();
        assertThat(Text.isValue("a\u001bb")).isFalse();
    }

    /** Otherwise two protocols would show different texts, and the digests of their lists would differ. */
    @Test
    void everyAcceptedTextHasAnExactUtf8Encoding() {
        Property.check(1_000, values -> {
            String text = values.text(8);
            if (Text.isValue(text) || Text.isName(text)) {
                assertThat(new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8))
                        .isEqualTo(text);
            }
        });
    }

    @Test
    void metadataIsCheckedAndNamesItsKey() {
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> Limits.DEFAULT.metadata(Map.of("zone", "a\ud800")))
                .satisfies(refusal -> assertThat(refusal.field()).isEqualTo("metadata[zone]"));
    }
}
