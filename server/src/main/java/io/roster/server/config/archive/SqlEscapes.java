// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import java.nio.charset.StandardCharsets;

/**
 * Decodes what follows a backslash in a string. Each character is one byte. Each method appends the value of the
 * escape that starts at an offset, after the backslash, and returns the offset after it. Stateless.
 */
final class SqlEscapes {
    static final int INVALID = -1;

    private SqlEscapes() {}

    /** MySQL manual, "String Literals". */
    static int mySql(String sql, int at, StringBuilder value) {
        char letter = sql.charAt(at);
        switch (letter) {
            case '0' -> value.append('\0');
            case 'Z' -> value.append('\032');
            case '%', '_' -> value.append('\\').append(letter);
            default -> value.append(control(letter));
        }
        return at + 1;
    }

    /** PostgreSQL manual, "String Constants with C-Style Escapes". {@link #INVALID} for a wrong Unicode escape. */
    static int postgreSql(String sql, int at, StringBuilder value) {
        char letter = sql.charAt(at);
        if (letter != 'u' && letter != 'U') {
            return byteValue(sql, at, value);
        }
        int end = at + (letter == 'u' ? 5 : 9);
        long point = hex(sql, at + 1, end);
        if (point >= Character.MIN_HIGH_SURROGATE
                && point <= Character.MAX_HIGH_SURROGATE
                && sql.startsWith("\\u", end)) {
            long low = hex(sql, end + 2, end + 6);
            point = Character.isLowSurrogate((char) low) ? Character.toCodePoint((char) point, (char) low) : INVALID;
            end += 6;
        }
        if (point <= 0
                || point > Character.MAX_CODE_POINT
                || (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE)) {
            return INVALID;
        }
        byte[] bytes = Character.toString((int) point).getBytes(StandardCharsets.UTF_8);
        value.append(new String(bytes, StandardCharsets.ISO_8859_1));
        return end;
    }

    /** PostgreSQL manual, "COPY", "Text Format". */
    static int copy(String sql, int at, StringBuilder value) {
        if (sql.charAt(at) == 'v') {
            value.append('\013');
            return at + 1;
        }
        return byteValue(sql, at, value);
    }

    private static int byteValue(String sql, int at, StringBuilder value) {
        char letter = sql.charAt(at);
        int radix = letter == 'x' ? 16 : 8;
        int start = letter == 'x' ? at + 1 : at;
        int end = endOfDigits(sql, start, at + 3, radix);
        if (end == start) {
            value.append(letter == 'f' ? '\f' : control(letter));
            return at + 1;
        }
        value.append((char) (Integer.parseInt(sql, start, end, radix) & 0xff));
        return end;
    }

    private static char control(char letter) {
        return switch (letter) {
            case 'b' -> '\b';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            default -> letter;
        };
    }

    private static long hex(String sql, int start, int end) {
        return endOfDigits(sql, start, end, 16) == end ? Long.parseLong(sql, start, end, 16) : INVALID;
    }

    private static int endOfDigits(String sql, int start, int limit, int radix) {
        int end = start;
        while (end < Math.min(limit, sql.length()) && Character.digit(sql.charAt(end), radix) >= 0) {
            end++;
        }
        return end;
    }
}
