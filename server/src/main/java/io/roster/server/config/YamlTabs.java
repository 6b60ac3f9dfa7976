// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.StreamEndEvent;

/**
 * Warns of the first tab between the tokens of a YAML text. YAML 1.2 allows it, but the parser of Spring Boot does not,
 * except at the end of a plain scalar. It reads the text a second time, in step with the parser. Used once, by one thread.
 */
final class YamlTabs {

    private final Reader text;
    private final Consumer<Sentence> warnings;

    /** In code points, as the parser counts. */
    private int index;

    private int line = 1;
    private int column;
    private int last;
    private boolean isInComment;
    private boolean followsPlainScalar;
    private boolean hasWarned;

    YamlTabs(Reader text, Consumer<Sentence> warnings) {
        this.text = new BufferedReader(text);
        this.warnings = warnings;
    }

    /** Takes the next part of the text. */
    void check(Event event) {
        if (event instanceof ScalarEvent scalar) {
            checkUntil(scalar.getStartMark().orElseThrow().getIndex());
            int end = scalar.getEndMark().orElseThrow().getIndex();
            // An empty value has no token.
            if (index < end) {
                checkHead(scalar, end);
                while (!hasWarned && index < end) {
                    advance();
                }
                followsPlainScalar = scalar.isPlain() && !scalar.getValue().isEmpty();
            }
        } else if (event instanceof StreamEndEvent) {
            checkUntil(event.getStartMark().orElseThrow().getIndex());
        }
    }

    /** The event of a scalar includes its anchor and its tag, and the first line of a block. */
    private void checkHead(ScalarEvent scalar, int end) {
        int words =
                1 + (scalar.getAnchor().isPresent() ? 1 : 0) + (scalar.getTag().isPresent() ? 1 : 0);
        boolean isBetweenWords = true;
        while (!hasWarned && index < end && words > 0) {
            checkNext();
            boolean isInWord = !isInComment && !Character.isWhitespace(last);
            words -= isBetweenWords && isInWord ? 1 : 0;
            isBetweenWords = !isInWord;
        }
        boolean isBlock =
                scalar.getScalarStyle() == ScalarStyle.LITERAL || scalar.getScalarStyle() == ScalarStyle.FOLDED;
        while (isBlock && !hasWarned && index < end && last != '\n' && last != '\r') {
            checkNext();
        }
    }

    private void checkUntil(int end) {
        while (!hasWarned && index < end) {
            checkNext();
        }
    }

    private void checkNext() {
        advance();
        if (last == '\t' && !isInComment && !followsPlainScalar) {
            hasWarned = true;
            warnings.accept(ConfigText.AT_LINE.of(line, column, ConfigText.YAML_TAB.of()));
        }
        isInComment = (isInComment || last == '#') && last != '\n' && last != '\r';
        followsPlainScalar &= last == ' ' || last == '\t';
    }

    private void advance() {
        try {
            int next = text.read();
            if (Character.isHighSurrogate((char) next)) {
                next = text.read();
            }
            if (last == '\n' || (last == '\r' && next != '\n')) {
                line++;
                column = 0;
            }
            last = next;
            column++;
            index++;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
