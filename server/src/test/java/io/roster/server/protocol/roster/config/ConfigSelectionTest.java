// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.config.ConfigKey;
import io.roster.server.fixture.MemoryConfigs;
import io.roster.server.protocol.roster.config.ConfigSelection.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfigSelectionTest {

    private final MemoryConfigs configs = new MemoryConfigs();

    private static ConfigKey key(String group, String id) {
        return new ConfigKey("public", group, id);
    }

    private List<String> found(ConfigSelection selection) {
        List<String> found = new ArrayList<>();
        selection.in(configs.configs()).forEachRemaining(key -> found.add(key.dataId()));
        return found;
    }

    @Test
    void findsNamesAndWhatBeginsWithAPrefix() {
        for (String id : List.of("a", "ab", "abc", "b", "ba", "c")) {
            configs.publish("g", id);
            configs.publish("h", id);
        }
        ConfigSelection selection = new ConfigSelection(List.of(
                new Selector(key("g", "missing"), false),
                new Selector(key("g", "b"), false),
                new Selector(key("g", "ab"), true)));

        assertThat(found(selection)).containsExactly("ab", "abc", "b");
        assertThat(selection.matches(key("g", "abx"))).isTrue();
        for (String other : List.of("a", "ac", "ba", "c", "")) {
            assertThat(selection.matches(key("g", other))).as(other).isFalse();
        }
        assertThat(selection.matches(key("h", "ab"))).isFalse();
    }

    @Test
    void aThousandPrefixesVisitEachConfigurationOnce() {
        IntStream.range(0, 100).forEach(i -> configs.publish("g", "a".repeat(i + 1)));
        ConfigSelection selection = new ConfigSelection(IntStream.range(0, 1_000)
                .mapToObj(i -> new Selector(key("g", "a".repeat(1_000 - i)), i % 2 == 1))
                .toList());

        assertThat(selection.keys()).containsExactly(key("g", "a"));
        assertThat(found(selection)).hasSize(100).doesNotHaveDuplicates();
    }
}
