// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import io.roster.server.budget.Work;
import io.roster.server.config.secret.Rewriter.Rest;
import java.io.IOException;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces sealed values in the formats whose parsers report no exact positions. A pattern for each format splits the
 * content into comments, strings and the rest. Its loops are possessive and its closing delimiters optional, so any
 * content takes linear time and no stack. Used once, within a {@link Work}.
 */
final class Substitution {
    private static final String STRING = "\"(?:[^\"\\\\]++|\\\\.)*+\"?";
    private static final String BARE_VALUE = Pattern.quote(SealedValues.PREFIX);

    private static final Pattern JSON = tokens("//[^\r\n]*+|/\\*.*?(?:\\*/|\\z)", STRING, BARE_VALUE);
    private static final Pattern TOML = tokens(
            "#[^\r\n]*+",
            "\"{3}(?:[^\"\\\\]++|\\\\.|\"(?!\"\"))*+\"{0,5}",
            "'{3}.*?(?:'{3,5}|\\z)",
            STRING,
            "'[^']*+'?",
            BARE_VALUE);
    private static final Pattern TOML_LITERAL = Pattern.compile("(?s)'''(?:\r?\n)?(.*)'''|'([^']*)'");

    private static final Pattern PROPERTIES =
            tokens("\uFEFF?[ \t\f]*+[#!][^\r\n]*+", "(?:[^\\\\\r\n]++|\\\\(?:\r\n|.)?)++");
    private static final Pattern PROPERTY_KEY =
            Pattern.compile("(?s)\\s*+(?:[^\\\\ \t\f=:]++|\\\\[\r\n]\\s*+|\\\\.)*+");

    private static final String CDATA_START = "<![CDATA[";
    private static final String CDATA_END = "]]>";
    private static final Pattern ATTRIBUTE_VALUE = Pattern.compile("\"[^\"]*+\"?|'[^']*+'?");
    private static final Pattern XML = tokens(
            "<!--.*?(?:-->|\\z)|<\\?.*?(?:\\?>|\\z)",
            "<!\\[CDATA\\[.*?(?:]]>|\\z)",
            "<(?:[^<>\"']++|" + ATTRIBUTE_VALUE + ")*+",
            "[^<]++");
    /** XML 1.0, section 2.2: not even a character reference may name these. */
    private static final Pattern NOT_XML = Pattern.compile("[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F\\uFFFE\\uFFFF]");

    private static final Pattern LINES = tokens("(?!)", "[^\r\n]++");
    private static final Pattern LINE_BREAK = Pattern.compile("\r\n?|\n");
    private static final Pattern AFTER_BACKSLASH = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*+\\\\" + BARE_VALUE);

    private final String content;
    private final UnaryOperator<String> decrypt;
    private final Rewriter out;
    private final Matcher prefix;

    /** The token that is being written. */
    private int start;

    private int end;

    /** Writes the present token, which has a sealed value. */
    private interface TokenWriter {
        void write() throws IOException;
    }

    Substitution(String content, UnaryOperator<String> decrypt, Rewriter out) {
        this.content = content;
        this.decrypt = decrypt;
        this.out = out;
        this.prefix = SealedValues.WRAPPED_PREFIX.matcher(content);
    }

    void json() throws IOException {
        rewrite(JSON, () -> writeInQuotes(Escaping.JSON));
    }

    void toml() throws IOException {
        rewrite(TOML, () -> {
            Matcher literal = inToken(TOML_LITERAL);
            if (!literal.matches()) {
                writeInQuotes(content.startsWith("\"\"\"", start) ? Escaping.TOML_MULTILINE : Escaping.QUOTED);
                return;
            }
            // A literal string has no escapes, so it becomes a basic one.
            int value = literal.start(1) < 0 ? 2 : 1;
            out.write("\"");
            out.replace(
                    content,
                    literal.start(value),
                    literal.end(value),
                    decrypt,
                    Escaping.QUOTED,
                    Rest.ESCAPED_WITH_LINE_FEEDS);
            out.write("\"");
        });
    }

    void properties() throws IOException {
        rewrite(PROPERTIES, () -> {
            Matcher key = inToken(PROPERTY_KEY);
            require(key.lookingAt() && !hasValue(start, key.end()), "in a key", "key=value");
            boolean isList = key.end() - start >= 2 && content.startsWith("[]", key.end() - 2);
            writeWithBackslashes(isList ? Escaping.PROPERTIES_LIST : Escaping.PROPERTIES);
        });
    }

    void xml() throws IOException {
        rewrite(XML, () -> {
            int textEnd = end - CDATA_END.length();
            if (content.startsWith(CDATA_START, start) && content.startsWith(CDATA_END, textEnd)) {
                // CDATA has no escapes, so it becomes ordinary text.
                int textStart = start + CDATA_START.length();
                out.replace(
                        content, textStart, textEnd, this::decryptForXml, Escaping.XML, Rest.ESCAPED_WITH_LINE_FEEDS);
                return;
            }
            require(
                    content.charAt(start) != '<' || !hasValueInNames(),
                    "in a tag",
                    "in text or in an attribute's value");
            out.replace(content, start, end, this::decryptForXml, Escaping.XML, Rest.UNCHANGED);
        });
    }

    /** The format is unknown, but in most formats a further line is a further setting. */
    void text() throws IOException {
        rewrite(LINES, () -> {
            int strippedLength = strippedLength();
            UnaryOperator<String> decryptForLine = value -> {
                String plain = decrypt.apply(value);
                require(
                        value.length() == strippedLength || !(plain.contains("\n") || plain.contains("\r")),
                        "with several lines",
                        "on a line of its own, or the type yaml, json, properties, toml or xml");
                return plain;
            };
            out.replace(content, start, end, decryptForLine, Escaping.NONE, Rest.UNCHANGED);
        });
    }

    private static Pattern tokens(String comment, String... others) {
        return Pattern.compile("(?<comment>" + comment + ")|" + String.join("|", others), Pattern.DOTALL);
    }

    private void rewrite(Pattern tokens, TokenWriter writer) throws IOException {
        int written = 0;
        for (Matcher token = tokens.matcher(content); token.find(); Work.check()) {
            if (token.start("comment") < 0 && hasValue(token.start(), token.end())) {
                start = token.start();
                end = token.end();
                out.copy(content, written, start);
                writer.write();
                written = end;
            }
        }
        out.copy(content, written, content.length());
    }

    private Matcher inToken(Pattern pattern) {
        return pattern.matcher(content).region(start, end);
    }

    private boolean hasValue(int from, int to) {
        return prefix.region(from, to).find();
    }

    /** Whether a tag has a sealed value outside the values of its attributes. */
    private boolean hasValueInNames() {
        int from = start;
        for (Matcher attribute = inToken(ATTRIBUTE_VALUE); attribute.find(); from = attribute.end()) {
            if (hasValue(from, attribute.start())) {
                return true;
            }
        }
        return hasValue(from, end);
    }

    private int strippedLength() {
        int first = start;
        while (Character.isWhitespace(content.charAt(first))) {
            first++;
        }
        int last = end - 1;
        while (Character.isWhitespace(content.charAt(last))) {
            last--;
        }
        return last + 1 - first;
    }

    private void writeInQuotes(Escaping escaping) throws IOException {
        require(content.charAt(start) == '"', "outside a string", "double quotes around it");
        writeWithBackslashes(escaping);
    }

    private void writeWithBackslashes(Escaping escaping) throws IOException {
        require(!inToken(AFTER_BACKSLASH).find(), "after a single backslash", "two backslashes or none");
        out.replace(content, start, end, decrypt, escaping, Rest.UNCHANGED);
    }

    private String decryptForXml(String value) {
        String plain = decrypt.apply(value);
        require(!NOT_XML.matcher(plain).find(), "with a control character", "only characters that XML allows");
        return plain;
    }

    private void require(boolean condition, String problem, String expected) {
        if (!condition) {
            int valueStart = content.indexOf(SealedValues.PREFIX, start);
            long line = LINE_BREAK
                            .matcher(content)
                            .region(0, Math.max(0, valueStart))
                            .results()
                            .count()
                    + 1;
            throw new IllegalArgumentException(
                    "line " + line + ": a sealed value " + problem + " (expected: " + expected + ")");
        }
    }
}
