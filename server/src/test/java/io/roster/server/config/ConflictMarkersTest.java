// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConflictMarkersTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<<<<<<< HEAD\na\n=======\nb\n>>>>>>> feature",
                "\uFEFF<<<<<<< HEAD\r\n=======\r\n>>>>>>> 1a2b3c (a message)\r\n",
                "<<<<<<< HEAD\ra\r=======\rb\r>>>>>>> feature\r",
                "<<<<<<< HEAD \na \n======= \t\nb \n>>>>>>> feature \n",
                "<<<<<<< ours\na\n||||||| base\nb\n=======\nc\n>>>>>>> theirs\n",
                "<<<<<<<<<< HEAD\nTitle\n=======\n==========\n>>>>>>>>>> feature\n",
                "<<<<<<< HEAD\n=======\n<<<<<<< HEAD\n>>>>>>> feature\n"
            })
    void findsACompleteSet(String content) {
        assertThat(ConflictMarkers.problem(content.getBytes(UTF_8))).asString().startsWith("line 1, column 1: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void countsEachLineEndOnce(String end) {
        String content = String.join(end, "a", "", "<<<<<<< HEAD", "=======", ">>>>>>> feature");

        assertThat(ConflictMarkers.problem(content.getBytes(UTF_8))).asString().startsWith("line 3, ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Title\n=======\ntext\n",
                "<<<<<<< HEAD\na\n=======\nb\n",
                "<<<<<<< HEAD\na\n>>>>>>> feature\n",
                ">>>>>>> a\n=======\n<<<<<<< b\n",
                "help: |\n  <<<<<<< HEAD\n  =======\n  >>>>>>> feature\n",
                "<<<<<<<<<<\n==========\n>>>>>>>>>>\n",
                "<<<<<<< a\n==========\n>>>>>>> b\n"
            })
    void acceptsEverythingElse(String content) {
        assertThat(ConflictMarkers.problem(content.getBytes(UTF_8))).isNull();
    }
}
