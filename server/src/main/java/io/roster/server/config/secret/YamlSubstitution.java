// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigSyntax;
import io.roster.server.config.YamlEvents;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.Iterator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Writes each YAML scalar with a sealed value again in double quotes. Only this style holds any character, and keeps
 * {@code 0123} or {@code no} a string. The rest of the content stays as it is. Stateless; it runs within a
 * {@link Work}.
 */
final class YamlSubstitution {
    /** YAML 1.1, which Spring Boot reads, also ends a comment at these three characters. */
    private static final Pattern AFTER_OLD_LINE_BREAK = Pattern.compile(
            "[\\u0085\\u2028\\u2029][^\\u0085\\u2028\\u2029\\r\\n]*?" + Pattern.quote(SealedValues.PREFIX));

    private YamlSubstitution() {}

    static void write(String content, UnaryOperator<String> decrypt, Rewriter out) throws IOException {
        int copiedChars = 0;
        int copiedCodePoints = 0;
        YamlIndentation indentation = new YamlIndentation(content);
        YamlKeyLimit keyLimit = new YamlKeyLimit(content);
        try {
            for (Iterator<Event> events = new YamlEvents(content); events.hasNext(); ) {
                Event event = events.next();
                long growth = 0;
                if (event instanceof ScalarEvent scalar && SealedValues.occurIn(scalar.getValue())) {
                    Mark mark = scalar.getStartMark().orElseThrow();
                    // The parser counts code points.
                    int from = mark.getIndex();
                    int to = scalar.getEndMark().orElseThrow().getIndex();
                    int start = content.offsetByCodePoints(copiedChars, from - copiedCodePoints);
                    if (isBlock(scalar) && beginsLine(content, start)) {
                        copy(content, copiedChars, start - mark.getColumn(), out);
                        out.write(indentation.before(mark, start));
                    } else {
                        copy(content, copiedChars, start, out);
                    }
                    copiedChars = content.offsetByCodePoints(start, to - from);
                    copiedCodePoints = to;
                    long lengthBefore = out.length();
                    writeQuoted(scalar, CharBuffer.wrap(content, start, copiedChars), decrypt, out);
                    growth = out.length() - lengthBefore - (to - from);
                    // Spring Boot's parser reads a tab after a plain scalar, but not after quotes.
                    int blanks = isBlock(scalar) ? 0 : blanksAt(content, copiedChars);
                    out.write(" ".repeat(blanks));
                    copiedChars += blanks;
                    copiedCodePoints += blanks;
                }
                indentation.advancePast(event);
                keyLimit.advancePast(event, growth);
            }
        } catch (YamlEngineException mistake) {
            throw new IllegalArgumentException(ConfigSyntax.placeIn(ConfigSyntax.problem(mistake))
                    + "a syntax error (expected: valid yaml around sealed values)");
        }
        copy(content, copiedChars, content.length(), out);
    }

    /** Copies text in which a sealed value can only be part of a comment. */
    private static void copy(String content, int from, int to, Rewriter out) throws IOException {
        if (AFTER_OLD_LINE_BREAK.matcher(content).region(from, to).find()) {
            throw new IllegalArgumentException("a comment has U+0085, U+2028 or U+2029 before a sealed value, and some"
                    + " parsers end the comment there (expected: an ordinary line break, or none)");
        }
        out.copy(content, from, to);
    }

    private static int blanksAt(String content, int start) {
        int end = start;
        while (end < content.length() && (content.charAt(end) == ' ' || content.charAt(end) == '\t')) {
            end++;
        }
        return end - start;
    }

    private static boolean beginsLine(String content, int start) {
        int at = start - 1;
        while (at >= 0 && content.charAt(at) == ' ') {
            at--;
        }
        return at >= 0 && isLineBreak(content.charAt(at));
    }

    private static boolean isLineBreak(char character) {
        return character == '\n' || character == '\r';
    }

    /** An event includes the anchor and the tag, and the last line break of a block. */
    private static void writeQuoted(
            ScalarEvent scalar, CharSequence source, UnaryOperator<String> decrypt, Rewriter out) throws IOException {
        Work.execute(() -> checkLiteral(scalar, source));
        out.write(
                scalar.getAnchor().map(anchor -> "&" + anchor.getValue() + " ").orElse(""));
        // With the tag "!", SnakeYAML guesses the type even of a quoted scalar.
        out.write(scalar.getTag()
                .filter(tag -> !tag.equals("!"))
                .map(tag -> "!<" + tag + "> ")
                .orElse(""));
        out.write("\"");
        out.replace(scalar.getValue(), 0, valueLength(scalar, source), decrypt, Escaping.QUOTED, Rewriter.Rest.ESCAPED);
        out.write(isBlock(scalar) ? "\"\n" : "\"");
    }

    /** A reseal and a migration look for a value in the source text. */
    private static void checkLiteral(ScalarEvent scalar, CharSequence source) {
        if (!Multisets.containsOccurrences(valuesIn(source), valuesIn(scalar.getValue()))) {
            throw new IllegalArgumentException(
                    "line " + (scalar.getStartMark().orElseThrow().getLine() + 1)
                            + ": a sealed value is wrapped or escaped (expected: unchanged, on one line)");
        }
    }

    private static Multiset<String> valuesIn(CharSequence text) {
        Multiset<String> values = HashMultiset.create();
        for (Matcher value = SealedValues.VALUE.matcher(text); value.find(); Work.check()) {
            values.add(value.group());
        }
        return values;
    }

    /** This parser adds a line break to a block that ends the file without one. Spring's parser does not. */
    private static int valueLength(ScalarEvent scalar, CharSequence source) {
        String value = scalar.getValue();
        int last = source.length() - 1;
        while (!isLineBreak(source.charAt(last)) && Character.isWhitespace(source.charAt(last))) {
            last--;
        }
        boolean isUnterminated = isBlock(scalar) && !isLineBreak(source.charAt(last));
        return isUnterminated && value.endsWith("\n") ? value.length() - 1 : value.length();
    }

    private static boolean isBlock(ScalarEvent scalar) {
        return scalar.getScalarStyle() == ScalarStyle.LITERAL || scalar.getScalarStyle() == ScalarStyle.FOLDED;
    }
}
