// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.linearizability.ReceivedContents.Version;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rule for listeners accepts what a correct cluster may do, and nothing else. */
class ReceivedContentsTest {

    private static final List<Version> VERSIONS = List.of(
            new Version("a", 10),
            new Version(Effect.ABSENT, 20),
            new Version("b", 30),
            new Version("c", 40),
            new Version(Effect.ABSENT, 50));

    /** A hyphen is a deletion. */
    @ParameterizedTest
    @CsvSource({
        "a - b c -, 60, true,  all versions",
        "- a a c,   60, true,  skipped and repeated versions",
        "b -,       60, true,  a later deletion",
        "c b,       60, false, an older content",
        "b - c,     60, false, an older deletion",
        "b - a,     60, false, a deleted content",
        "b -,       45, false, a deletion that nobody has asked for yet",
        "x,         60, false, a content that nobody wrote"
    })
    void aListenerOnlyMovesForward(String contents, long atUs, boolean isValid, String what) {
        ReceivedContents listener = new ReceivedContents("the listener");
        for (String content : contents.split(" ", -1)) {
            listener.add("key", content.equals("-") ? Effect.ABSENT : content, atUs, "A");
        }
        assertThat(listener.violation("key", VERSIONS).isEmpty()).as(what).isEqualTo(isValid);
    }
}
