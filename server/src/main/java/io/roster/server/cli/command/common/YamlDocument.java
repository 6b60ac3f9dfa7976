// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Converts a JSON object to a YAML document that has the same data in YAML 1.1 and 1.2. A YAML 1.2 library would leave
 * {@code no} and {@code 2026-01-01} unquoted, and would print characters that can control a terminal. Used by one thread.
 */
final class YamlDocument {

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    /** No number, date or indicator begins with a letter. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z][\\w ./@-]*+(?<! )");

    private static final Pattern KEYWORD = Pattern.compile("(?i)y|n|yes|no|on|off|true|false|null");
    private static final String INDENT = "  ";

    /** YAML requires a longer key to be marked with a question mark. */
    private static final int MAX_SIMPLE_KEY = 1_000;

    private final StringBuilder yaml = new StringBuilder();
    private final JsonParser json;

    private YamlDocument(JsonParser json) {
        this.json = json;
    }

    /**
     * The document, without a final line break.
     *
     * @throws IOException if the JSON is malformed
     */
    static String of(String object) throws IOException {
        try (JsonParser json = JSON.createParser(object)) {
            YamlDocument document = new YamlDocument(json);
            json.nextToken();
            document.value("", "");
            return document.yaml.toString();
        }
    }

    /** @param opening precedes the first entry of a collection; the other entries begin a line with the indent */
    private void value(String opening, String indent) throws IOException {
        String space = yaml.isEmpty() ? "" : " ";
        JsonToken token = json.currentToken();
        if (!token.isStructStart()) {
            yaml.append(space).append(scalar(token, indent));
            return;
        }
        if (json.nextToken().isStructEnd()) {
            yaml.append(space).append(token == JsonToken.START_OBJECT ? "{}" : "[]");
            return;
        }
        String before = opening;
        do {
            yaml.append(before);
            entry(indent);
            before = '\n' + indent;
        } while (!json.nextToken().isStructEnd());
    }

    private void entry(String indent) throws IOException {
        if (json.currentToken() != JsonToken.FIELD_NAME) {
            yaml.append('-');
            value(" ", indent + INDENT);
            return;
        }
        String key = oneLine(json.getText());
        yaml.append(key.length() > MAX_SIMPLE_KEY ? "? " + key + '\n' + indent : key)
                .append(':');
        json.nextToken();
        value('\n' + indent + INDENT, indent + INDENT);
    }

    private String scalar(JsonToken token, String indent) throws IOException {
        String text = json.getText();
        if (token == JsonToken.VALUE_STRING) {
            return fitsBlock(text) ? block(text, indent) : oneLine(text);
        }
        // YAML 1.1 reads 1.0E10 as a string.
        return token == JsonToken.VALUE_NUMBER_FLOAT ? new BigDecimal(text).toPlainString() : text;
    }

    /** Whether a string has several lines, and a literal block keeps all its white space. */
    private static boolean fitsBlock(String text) {
        return text.contains("\n")
                && !Character.isWhitespace(text.charAt(0))
                && !text.contains(" \n")
                && !text.endsWith(" ")
                && !text.endsWith("\n\n")
                && text.codePoints().noneMatch(each -> each != '\n' && needsEscape(each));
    }

    private static String block(String text, String indent) {
        StringBuilder block = new StringBuilder(text.endsWith("\n") ? "|" : "|-");
        text.lines().forEach(line -> block.append('\n').append(line.isEmpty() ? "" : indent + line));
        return block.toString();
    }

    private static String oneLine(String text) {
        if (PLAIN.matcher(text).matches() && !KEYWORD.matcher(text).matches()) {
            return text;
        }
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints().forEach(each -> quoted.append(escaped(each)));
        return quoted.append('"').toString();
    }

    private static String escaped(int character) {
        if (character == '"' || character == '\\') {
            return "\\" + (char) character;
        }
        if (character == '\n') {
            return "\\n";
        }
        if (!needsEscape(character)) {
            return Character.toString(character);
        }
        return Character.isBmpCodePoint(character)
                ? "\\u" + HexFormat.of().toHexDigits((char) character)
                : "\\U" + HexFormat.of().toHexDigits(character);
    }

    /** YAML 1.1 takes the two separators for line breaks, and no version allows the last two characters. */
    private static boolean needsEscape(int character) {
        return Table.isControl(character)
                || character == 0x2028
                || character == 0x2029
                || character == 0xfffe
                || character == 0xffff;
    }
}
