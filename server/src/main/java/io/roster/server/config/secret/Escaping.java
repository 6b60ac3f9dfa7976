// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import java.util.HexFormat;

/**
 * How a format writes a part of a string. The result is ASCII, because readers disagree on encodings: Spring reads
 * properties as ISO 8859-1. Ordinary punctuation stays, for readers that know no escapes.
 */
enum Escaping {
    NONE,
    JSON,
    /** Between double quotes in YAML and TOML. */
    QUOTED,
    /** TOML drops the spaces after a backslash that ends a line. */
    TOML_MULTILINE,
    PROPERTIES,
    /** Spring splits the value of {@code name[]} at commas. */
    PROPERTIES_LIST,
    XML;

    String apply(String text) {
        StringBuilder escaped = new StringBuilder();
        text.codePoints().forEach(c -> escaped.append(escape(c, escaped.isEmpty())));
        return escaped.toString();
    }

    private String escape(int c, boolean isFirst) {
        if (this == NONE || (c >= ' ' && c <= '~' && reserved(isFirst).indexOf(c) < 0)) {
            return Character.toString(c);
        } else if (this == XML) {
            return "&#" + c + ';';
        }
        return switch (c) {
            case '\\', '"' -> "\\" + (char) c;
            case '\n' -> "\\n";
            default -> unicode(c);
        };
    }

    private String reserved(boolean isFirst) {
        return switch (this) {
            case NONE -> "";
            case JSON, QUOTED -> "\\\"";
            case TOML_MULTILINE -> isFirst ? "\\\" " : "\\\"";
            case PROPERTIES -> isFirst ? "\\ =:#!" : "\\";
            case PROPERTIES_LIST -> PROPERTIES.reserved(isFirst) + ',';
            case XML -> "<>&\"']";
        };
    }

    private String unicode(int c) {
        if (Character.isBmpCodePoint(c)) {
            return "\\u" + HexFormat.of().toHexDigits((char) c);
        }
        return this == QUOTED || this == TOML_MULTILINE
                ? "\\U" + HexFormat.of().toHexDigits(c)
                : unicode(Character.highSurrogate(c)) + unicode(Character.lowSurrogate(c));
    }
}
