// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.roster.server.config.ConfigSyntax;
import java.util.Iterator;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Writes each YAML scalar with a sealed value again in double quotes. Only this style holds any character, and keeps
 * {@code 0123} or {@code no} a string. The rest of the content stays as it is. Stateless.
 */
final class YamlSubstitution {
    private YamlSubstitution() {}

    static String apply(String content, UnaryOperator<String> decrypt) {
        StringBuilder result = new StringBuilder();
        int copiedChars = 0;
        int copiedCodePoints = 0;
        try {
            for (Iterator<Event> events = ConfigSyntax.yamlEvents(content); events.hasNext(); ) {
                if (events.next() instanceof ScalarEvent scalar && SealedValues.occurIn(scalar.getValue())) {
                    // The parser counts code points.
                    int from = scalar.getStartMark().orElseThrow().getIndex();
                    int to = scalar.getEndMark().orElseThrow().getIndex();
                    int start = content.offsetByCodePoints(copiedChars, from - copiedCodePoints);
                    result.append(content, copiedChars, start);
                    copiedChars = content.offsetByCodePoints(start, to - from);
                    copiedCodePoints = to;
                    String source = content.substring(start, copiedChars);
                    checkLiteral(scalar, source);
                    String value = valueOf(scalar, source);
                    result.append(quoted(scalar, SealedValues.replace(value, decrypt)));
                }
            }
        } catch (YamlEngineException mistake) {
            throw new IllegalArgumentException(ConfigSyntax.placeIn(ConfigSyntax.problem(mistake))
                    + "a syntax error (expected: valid yaml around sealed values)");
        }
        return result.append(content, copiedChars, content.length()).toString();
    }

    /** A reseal and a migration look for a value in the source text. */
    private static void checkLiteral(ScalarEvent scalar, String source) {
        if (!Multisets.containsOccurrences(valuesIn(source), valuesIn(scalar.getValue()))) {
            throw new IllegalArgumentException(
                    "line " + (scalar.getStartMark().orElseThrow().getLine() + 1)
                            + ": a sealed value is wrapped or escaped (expected: unchanged, on one line)");
        }
    }

    private static Multiset<String> valuesIn(String text) {
        return SealedValues.occurrences(text).map(MatchResult::group).collect(ImmutableMultiset.toImmutableMultiset());
    }

    /** This parser adds a line break to a block that ends the file without one. Spring's parser does not. */
    private static String valueOf(ScalarEvent scalar, String source) {
        String value = scalar.getValue();
        boolean isUnterminated = isBlock(scalar)
                && !source.substring(source.lastIndexOf('\n') + 1).isBlank();
        return isUnterminated && value.endsWith("\n") ? value.substring(0, value.length() - 1) : value;
    }

    private static boolean isBlock(ScalarEvent scalar) {
        return scalar.getScalarStyle() == ScalarStyle.LITERAL || scalar.getScalarStyle() == ScalarStyle.FOLDED;
    }

    /** An event includes the anchor and the tag, and the last line break of a block. */
    private static String quoted(ScalarEvent scalar, String value) {
        return scalar.getAnchor().map(anchor -> "&" + anchor.getValue() + " ").orElse("")
                + scalar.getTag()
                        // With the tag "!", SnakeYAML guesses the type even of a quoted scalar.
                        .filter(tag -> !tag.equals("!"))
                        .map(tag -> "!<" + tag + "> ")
                        .orElse("")
                + '"'
                + Escaping.QUOTED.apply(value)
                + '"'
                + (isBlock(scalar) ? "\n" : "");
    }
}
