// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import com.google.common.base.Utf8;
import io.roster.server.outcome.RegistryException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Splits a MySQL script into tokens, without its comments (MySQL manual, "Language Structure"). Each character of a
 * token is one byte of the file, because a dump can have binary data. Used once, by one thread.
 */
final class SqlTokens {
    private static final String BYTE_ORDER_MARK = "\357\273\277";
    private static final String NO_BREAK_SPACE = "\302\240";

    /** What can stand before a string without changing its bytes. */
    private static final String[] INTRODUCERS = {"_binary", "_utf8", "_utf8mb3", "_utf8mb4", "N"};

    private final String sql;
    private int start;
    private int position;
    private Kind kind = Kind.END;
    private String text = "";

    enum Kind {
        /** A keyword, a number or a name without quotes. */
        WORD,
        QUOTED_NAME,
        STRING,
        SYMBOL,
        END
    }

    SqlTokens(byte[] script) {
        sql = new String(script, StandardCharsets.ISO_8859_1);
        take();
    }

    Kind kind() {
        return kind;
    }

    /** Whether the current token is this keyword or symbol. */
    boolean is(String token) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equalsIgnoreCase(token);
    }

    boolean isNumber() {
        return kind == Kind.WORD && text.chars().allMatch(Character::isDigit);
    }

    boolean isEndOfStatement() {
        return kind == Kind.END || is(";");
    }

    /** Takes the current token if it is one of these keywords or symbols. */
    boolean accept(String... tokens) {
        for (String token : tokens) {
            if (is(token)) {
                take();
                return true;
            }
        }
        return false;
    }

    void expect(String token) {
        if (!accept(token)) {
            throw invalid(kind == Kind.END ? "the file is truncated" : "unsupported SQL", '"' + token + '"');
        }
    }

    /** Takes a name, and returns it in lower case and without its database. Empty if the token is no name. */
    String takeName() {
        String name;
        do {
            name = kind == Kind.WORD || kind == Kind.QUOTED_NAME ? take() : "";
        } while (accept("."));
        return name.toLowerCase(Locale.ROOT);
    }

    /** Returns the current token without quotes and escapes, and reads the next one. */
    String take() {
        String taken = text;
        skipSpaceAndComments();
        if (position == sql.length()) {
            kind = Kind.END;
            text = "";
            return taken;
        }
        char first = sql.charAt(position++);
        if (first == '\'' || first == '"' || first == '`') {
            kind = first == '`' ? Kind.QUOTED_NAME : Kind.STRING;
            text = quoted(first);
            return taken;
        }
        kind = isInWord(first) ? Kind.WORD : Kind.SYMBOL;
        while (kind == Kind.WORD && position < sql.length() && isInWord(sql.charAt(position))) {
            position++;
        }
        text = sql.substring(start, position);
        // SQL from a web page has these, and they would hide a statement.
        if (text.contains(NO_BREAK_SPACE)) {
            throw invalid("a no-break space", "an ordinary space");
        }
        return taken;
    }

    /** The rejection of the file, with the line of the current token. */
    RegistryException invalid(String problem, String expected) {
        long line = 1 + sql.chars().limit(start).filter(each -> each == '\n').count();
        return ConfigArchive.invalid("line " + line + ": " + problem, expected);
    }

    /** Takes the string or number for a column, and decodes it. */
    String takeLiteral(String column) {
        byte[] bytes = literal();
        if (bytes == null) {
            throw invalid(column + " is not a literal", "a string or NULL");
        }
        if (!Utf8.isWellFormed(bytes)) {
            throw invalid(column + " has another encoding", "a dump in UTF-8");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private byte @Nullable [] literal() {
        accept(INTRODUCERS);
        if (kind == Kind.STRING || isNumber()) {
            return take().getBytes(StandardCharsets.ISO_8859_1);
        }
        String hex = accept("X") ? "0x" + take() : take();
        return hex.startsWith("0x")
                        && hex.length() % 2 == 0
                        && hex.chars().skip(2).allMatch(HexFormat::isHexDigit)
                ? HexFormat.of().parseHex(hex.substring(2))
                : null;
    }

    private void skipSpaceAndComments() {
        for (start = position; position < sql.length(); start = position) {
            if (sql.charAt(position) <= ' ') {
                position++;
            } else if (sql.startsWith(BYTE_ORDER_MARK, position)) {
                position += BYTE_ORDER_MARK.length();
            } else if (sql.startsWith("--", position) || sql.startsWith("#", position)) {
                while (position < sql.length() && sql.charAt(position) != '\n' && sql.charAt(position) != '\r') {
                    position++;
                }
            } else if (sql.startsWith("/*", position)) {
                int end = sql.indexOf("*/", position + 2);
                if (end < 0) {
                    throw invalid("a comment does not end", "a zip file or a complete MySQL dump");
                }
                position = end + 2;
            } else {
                return;
            }
        }
    }

    private String quoted(char quote) {
        StringBuilder value = new StringBuilder();
        while (position < sql.length()) {
            char next = sql.charAt(position++);
            boolean hasMore = position < sql.length();
            if (next == '\\' && quote != '`' && hasMore) {
                value.append(unescaped(sql.charAt(position++)));
            } else if (next != quote) {
                value.append(next);
            } else if (hasMore && sql.charAt(position) == quote) {
                value.append(sql.charAt(position++));
            } else {
                return value.toString();
            }
        }
        throw invalid("a string does not end", "a zip file or a complete MySQL dump");
    }

    private static String unescaped(char letter) {
        return switch (letter) {
            case '0' -> "\0";
            case 'b' -> "\b";
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            case 'Z' -> "\032";
            case '%', '_' -> "\\" + letter;
            default -> String.valueOf(letter);
        };
    }

    private static boolean isInWord(char character) {
        return Character.isLetterOrDigit(character) || character == '_' || character == '$' || character >= 0x80;
    }
}
