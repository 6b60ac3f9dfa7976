// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SharedTextTest {

    private static String copy(String text) {
        return new String(text.toCharArray());
    }

    @Test
    void equalTextsAreOneObject() {
        String first = SharedText.of(copy("version-of-this-test"));
        assertThat(SharedText.of(copy("version-of-this-test"))).isSameAs(first);
    }

    @Test
    void longTextsAreNotKept() {
        String text = "long".repeat(100);
        assertThat(SharedText.of(text)).isSameAs(text);
        assertThat(SharedText.of(copy(text))).isNotSameAs(text);
    }

    @Test
    void equalKeysAndValuesOfMetadataAreOneObject() {
        Map<String, String> metadata = new TreeMap<>(Map.of("key-of-this-test", "value-of-this-test", "b", "2"));
        Map<String, String> first = SharedText.copyOf(metadata);
        Map<String, String> second =
                SharedText.copyOf(Map.of(copy("key-of-this-test"), copy("value-of-this-test"), "b", "2"));
        assertThat(second).isEqualTo(first).isEqualTo(metadata);
        assertThat(second.get("key-of-this-test")).isSameAs(first.get("key-of-this-test"));
    }
}
