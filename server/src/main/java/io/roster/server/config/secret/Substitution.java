// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces sealed values in the formats whose parsers report no exact positions. A pattern for each format splits the
 * content into comments, strings and the rest. Its loops are possessive and its closing delimiters optional, so any
 * content takes linear time and no stack. Used once, by one thread.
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
    private static final Pattern AFTER_BACKSLASH = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*+\\\\" + BARE_VALUE);

    private final String content;
    private final UnaryOperator<String> decrypt;
    private int tokenStart;

    Substitution(String content, UnaryOperator<String> decrypt) {
        this.content = content;
        this.decrypt = decrypt;
    }

    String json() {
        return rewrite(JSON, token -> inQuotes(token, Escaping.JSON));
    }

    String toml() {
        return rewrite(TOML, token -> {
            Matcher literal = TOML_LITERAL.matcher(token);
            if (!literal.matches()) {
                return inQuotes(token, token.startsWith("\"\"\"") ? Escaping.TOML_MULTILINE : Escaping.QUOTED);
            }
            // A literal string has no escapes, so it becomes a basic one.
            String value = literal.group(token.startsWith("'''") ? 1 : 2).replace("\r\n", "\n");
            return '"' + Escaping.QUOTED.apply(SealedValues.replace(value, decrypt)) + '"';
        });
    }

    String properties() {
        return rewrite(PROPERTIES, line -> {
            Matcher key = PROPERTY_KEY.matcher(line);
            require(key.lookingAt() && !SealedValues.occurIn(key.group()), "in a key", "key=value");
            return withBackslashes(line, key.group().endsWith("[]") ? Escaping.PROPERTIES_LIST : Escaping.PROPERTIES);
        });
    }

    String xml() {
        return rewrite(XML, token -> {
            if (token.startsWith(CDATA_START) && token.endsWith(CDATA_END)) {
                // CDATA has no escapes, so it becomes ordinary text.
                String text = token.substring(CDATA_START.length(), token.length() - CDATA_END.length());
                return Escaping.XML.apply(SealedValues.replace(text.replaceAll("\r\n?", "\n"), this::decryptForXml));
            }
            String names =
                    token.startsWith("<") ? ATTRIBUTE_VALUE.matcher(token).replaceAll("") : "";
            require(!SealedValues.occurIn(names), "in a tag", "in text or in an attribute's value");
            return SealedValues.replace(token, value -> Escaping.XML.apply(decryptForXml(value)));
        });
    }

    /** The format is unknown, but in most formats a further line is a further setting. */
    String text() {
        return rewrite(LINES, line -> {
            String stripped = line.strip();
            return SealedValues.replace(line, value -> {
                String plain = decrypt.apply(value);
                require(
                        stripped.equals(value) || !(plain.contains("\n") || plain.contains("\r")),
                        "with several lines",
                        "on a line of its own, or the type yaml, json, properties, toml or xml");
                return plain;
            });
        });
    }

    private static Pattern tokens(String comment, String... others) {
        return Pattern.compile("(?<comment>" + comment + ")|" + String.join("|", others), Pattern.DOTALL);
    }

    private String rewrite(Pattern tokens, UnaryOperator<String> replacement) {
        StringBuilder result = new StringBuilder();
        Matcher token = tokens.matcher(content);
        while (token.find()) {
            if (token.start("comment") < 0 && SealedValues.occurIn(token.group())) {
                tokenStart = token.start();
                token.appendReplacement(result, Matcher.quoteReplacement(replacement.apply(token.group())));
            }
        }
        return token.appendTail(result).toString();
    }

    private String inQuotes(String token, Escaping escaping) {
        require(token.startsWith("\""), "outside a string", "double quotes around it");
        return withBackslashes(token, escaping);
    }

    private String withBackslashes(String token, Escaping escaping) {
        require(!AFTER_BACKSLASH.matcher(token).find(), "after a single backslash", "two backslashes or none");
        return SealedValues.replace(token, value -> escaping.apply(decrypt.apply(value)));
    }

    private String decryptForXml(String value) {
        String plain = decrypt.apply(value);
        require(!NOT_XML.matcher(plain).find(), "with a control character", "only characters that XML allows");
        return plain;
    }

    private void require(boolean condition, String problem, String expected) {
        if (!condition) {
            int valueStart = content.indexOf(SealedValues.PREFIX, tokenStart);
            long line = content.substring(0, valueStart + 1).lines().count();
            throw new IllegalArgumentException(
                    "line " + line + ": a sealed value " + problem + " (expected: " + expected + ")");
        }
    }
}
