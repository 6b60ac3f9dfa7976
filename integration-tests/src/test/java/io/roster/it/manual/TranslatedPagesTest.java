// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.manual.Document;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A translation keeps up with its original in all that does not depend on the language. */
@Tag("commands")
@Tag("gate")
class TranslatedPagesTest {

    private static final Pattern CODE_OR_NUMBER = Pattern.compile("`[^`\n]+`|\\d+([.,]\\d+)*");

    @ParameterizedTest
    @CsvSource({
        "../../README.md, README-zh.md",
        "docker-compose.md, docker-compose-zh.md",
        "tutorial.md, tutorial-zh.md"
    })
    void aTranslationHasTheSectionsCommandsAndFiguresOfItsOriginal(String english, String chinese) {
        Document original = Document.read(Document.MANUAL.resolve(english));
        Document translation = Document.read(Document.MANUAL.resolve(chinese));

        assertThat(translation.anchors()).hasSameSizeAs(original.anchors());
        assertThat(blocksOf(translation)).isNotEmpty().isEqualTo(blocksOf(original));
        assertThat(codeAndNumbersOf(translation)).hasSameElementsAs(codeAndNumbersOf(original));
    }

    private static List<String> blocksOf(Document page) {
        return page.blocks().stream().map(Document.Block::text).toList();
    }

    private static List<String> codeAndNumbersOf(Document page) {
        return CODE_OR_NUMBER
                .matcher(String.join("\n", page.lines()))
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
