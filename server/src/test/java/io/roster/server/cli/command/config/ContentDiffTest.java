// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Diffs of contents that look alike, or not at all. */
class ContentDiffTest {

    @Test
    void onlyEqualContentsHaveAnEmptyDiff() {
        List<String> contents =
                List.of("", "a", "a\n", "a\r", "a\r\n", "\uFEFFa\n", "a\n\n", "a\r\nb\n", "a\nb\r\n", "a\nb\n");
        for (String before : contents) {
            for (String after : contents) {
                assertThat(diff(before, after).isEmpty()).isEqualTo(before.equals(after));
            }
        }
        assertThat(diff("a\r\nb", "a\nb\n"))
                .containsExactly(
                        "\\ Line endings: CRLF in old, LF in new", "\\ Newline at the end: no in old, yes in new");
    }

    @Test
    void onlyVeryDifferentContentsAreReplacedWhole() {
        String large = "same\n" + "a\n".repeat(100_000);
        assertThat(diff(large, large.replace("a\n", "b\n")).subList(2, 4))
                .containsExactly("@@ -1,100001 +1,100001 @@", "-same");
        assertThat(diff(large, large + "b\n")).hasSize(7);
    }

    private static List<String> diff(String before, String after) {
        return new ContentDiff("old", before, "new", after).lines();
    }
}
