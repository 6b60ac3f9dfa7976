// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import io.roster.server.budget.Work;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;

/**
 * Writes the delivered form of a content piece by piece. It copies no part of a string, because escapes can make a part
 * six times as long. Used once, within a {@link Work}.
 */
final class Rewriter {

    /** The work is checked after so many characters. */
    private static final int PIECE_CHARS = 8_192;

    private final Writer out;
    private final Matcher value = SealedValues.VALUE.matcher("");
    private long length;

    /** How the text between sealed values is written. */
    enum Rest {
        UNCHANGED,
        ESCAPED,
        /** Parsers of XML and TOML turn each line break into a line feed, unless it is escaped. */
        ESCAPED_WITH_LINE_FEEDS
    }

    Rewriter(Writer out) {
        this.out = new BufferedWriter(out, PIECE_CHARS) {
            @Override
            public void write(int character) throws IOException {
                super.write(character);
                length++;
            }

            @Override
            public void write(String text, int offset, int count) throws IOException {
                super.write(text, offset, count);
                length += count;
            }
        };
    }

    /** The number of chars written so far. */
    long length() {
        return length;
    }

    void write(String text) throws IOException {
        copy(text, 0, text.length());
    }

    void copy(String text, int from, int to) throws IOException {
        for (int start = from; start < to; start += PIECE_CHARS) {
            Work.check();
            out.write(text, start, Math.min(PIECE_CHARS, to - start));
        }
    }

    /** Writes a part of a text with escaped plain texts in place of its sealed values. */
    void replace(String text, int from, int to, UnaryOperator<String> decrypt, Escaping escaping, Rest rest)
            throws IOException {
        int written = from;
        for (value.reset(text).region(from, to); value.find(); written = value.end()) {
            write(text, written, value.start(), escaping, rest);
            Work.check();
            String plain = Work.run(() -> decrypt.apply(value.group()));
            write(plain, 0, plain.length(), escaping, Rest.ESCAPED);
        }
        write(text, written, to, escaping, rest);
    }

    void flush() throws IOException {
        out.flush();
    }

    private void write(String text, int from, int to, Escaping escaping, Rest rest) throws IOException {
        if (rest == Rest.UNCHANGED) {
            copy(text, from, to);
            return;
        }
        int count = 0;
        for (int at = from; at < to; at = text.offsetByCodePoints(at, 1)) {
            if (++count % PIECE_CHARS == 0) {
                Work.check();
            }
            int c = text.codePointAt(at);
            if (c != '\r' || rest == Rest.ESCAPED) {
                escaping.write(c, at == from, out);
            } else if (!text.startsWith("\r\n", at)) {
                escaping.write('\n', at == from, out);
            }
        }
    }
}
