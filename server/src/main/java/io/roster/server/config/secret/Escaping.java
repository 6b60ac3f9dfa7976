// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;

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
        StringWriter escaped = new StringWriter();
        try {
            for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
                write(text.codePointAt(at), at == 0, escaped);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return escaped.toString();
    }

    /** Writes one code point. It allocates nothing, since a content can have millions that need an escape. */
    void write(int c, boolean isFirst, Writer out) throws IOException {
        if (this == NONE && !Character.isBmpCodePoint(c)) {
            out.write(Character.highSurrogate(c));
            out.write(Character.lowSurrogate(c));
        } else if (this == NONE || (c >= ' ' && c <= '~' && reserved(isFirst).indexOf(c) < 0)) {
            out.write(c);
        } else if (this == XML) {
            out.write("&#");
            writeDigits(c, 10, 1, out);
            out.write(';');
        } else if (c == '\\' || c == '"' || c == '\n') {
            out.write('\\');
            out.write(c == '\n' ? 'n' : c);
        } else {
            writeUnicode(c, out);
        }
    }

    private String reserved(boolean isFirst) {
        return switch (this) {
            case NONE -> "";
            case JSON, QUOTED -> "\\\"";
            case TOML_MULTILINE -> isFirst ? "\\\" " : "\\\"";
            case PROPERTIES -> isFirst ? "\\ =:#!" : "\\";
            case PROPERTIES_LIST -> isFirst ? "\\ =:#!," : "\\,";
            case XML -> "<>&\"']";
        };
    }

    private void writeUnicode(int c, Writer out) throws IOException {
        if (Character.isBmpCodePoint(c)) {
            out.write("\\u");
            writeDigits(c, 16, 4, out);
        } else if (this == QUOTED || this == TOML_MULTILINE) {
            out.write("\\U");
            writeDigits(c, 16, 8, out);
        } else {
            writeUnicode(Character.highSurrogate(c), out);
            writeUnicode(Character.lowSurrogate(c), out);
        }
    }

    private static void writeDigits(int number, int radix, int minDigits, Writer out) throws IOException {
        if (number >= radix || minDigits > 1) {
            writeDigits(number / radix, radix, minDigits - 1, out);
        }
        out.write(Character.forDigit(number % radix, radix));
    }
}
