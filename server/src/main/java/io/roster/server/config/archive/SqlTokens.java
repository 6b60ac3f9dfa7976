// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import com.google.common.base.Utf8;
import io.roster.server.budget.Work;
import io.roster.server.outcome.RegistryException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits a script into tokens, without its comments (MySQL manual, "Language Structure"; PostgreSQL manual, "Lexical
 * Structure"). Each character of a token is one byte of the file, because a dump can have binary data. Used once, by one
 * thread.
 */
final class SqlTokens {
    private static final String BYTE_ORDER_MARK = "\357\273\277";
    private static final String NO_BREAK_SPACE = "\302\240";
    private static final String COMPLETE = "a zip file or a complete dump";

    private static final Pattern CHANGE_IN_COMMENT = Pattern.compile(
            "/\\*M?!\\d*+\\s*+(INSERT|REPLACE|UPDATE|DELETE|TRUNCATE)\\b[^(]{0,120}\\b" + DumpRows.TABLE + "\\b",
            Pattern.CASE_INSENSITIVE);

    /** What can stand before a string without changing its bytes. */
    private static final String[] INTRODUCERS = {"_binary", "_utf8", "_utf8mb3", "_utf8mb4", "N"};

    private final String sql;
    private final SqlDialect dialect;
    private boolean hasEscapes;
    private boolean hasPassedMySqlComment;
    private boolean hasPassedEscapedQuote;

    /** The offset of the first escape in a string; -1 before there was one. */
    private int firstEscape = -1;

    private int start;
    private int position;
    private Kind kind = Kind.END;
    private String text = "";

    enum Kind {
        /** A keyword, a number or a name without quotes. */
        WORD,
        BACKTICK_NAME,
        /** A name, or in MySQL a string where no name can stand. */
        DOUBLE_QUOTED,
        STRING,
        SYMBOL,
        END
    }

    /** @param script one character for each byte */
    SqlTokens(String script, SqlDialect dialect) {
        this.sql = script;
        this.dialect = dialect;
        this.hasEscapes = dialect == SqlDialect.MYSQL;
        take();
    }

    Kind kind() {
        return kind;
    }

    /** The current token without quotes and escapes. */
    String text() {
        return text;
    }

    boolean hasPassedMySqlComment() {
        return hasPassedMySqlComment;
    }

    boolean hasPassedEscapedQuote() {
        return hasPassedEscapedQuote;
    }

    int firstEscape() {
        return firstEscape;
    }

    /** Sets whether a backslash is an escape in the plain strings after the current token. */
    void setEscapes(boolean hasEscapes) {
        this.hasEscapes = hasEscapes;
    }

    /** Follows a statement that sets MySQL's sql_mode. A function REPLACE in it removes a mode. */
    void setSqlMode(String statement) {
        String words = statement.toUpperCase(Locale.ROOT);
        hasEscapes = !words.contains("NO_BACKSLASH_ESCAPES") || words.contains("REPLACE");
    }

    /** Whether the current token is this keyword or symbol. */
    boolean is(String token) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equalsIgnoreCase(token);
    }

    /** Whether Git's marker of a merge conflict begins here. No statement has it outside of a string. */
    boolean isConflictMarker() {
        return kind == Kind.SYMBOL && sql.startsWith("<<<<<<<", start);
    }

    boolean isNumber() {
        return kind == Kind.WORD && text.chars().allMatch(Character::isDigit);
    }

    boolean isString() {
        return kind == Kind.STRING || (kind == Kind.DOUBLE_QUOTED && dialect == SqlDialect.MYSQL);
    }

    boolean isEndOfStatement() {
        return kind == Kind.END || is(";");
    }

    /** Whether an element of a list ends here. */
    boolean isEndOfElement() {
        return is(",") || is(")") || isEndOfStatement();
    }

    /** Skips the rest of an element of a list, such as {@code now()} or the definition of a column. */
    void skipElement() {
        int depth = 0;
        while (depth > 0 ? !isEndOfStatement() : !isEndOfElement()) {
            if (is("(")) {
                depth++;
            } else if (is(")")) {
                depth--;
            }
            take();
        }
    }

    void acceptIntroducer() {
        accept(INTRODUCERS);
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

    /** A name in lower case, and the database or schema before it. Each is empty if it is missing. */
    record Name(String schema, String name) {}

    Name takeQualifiedName() {
        String schema;
        String name = "";
        do {
            schema = name;
            name = kind == Kind.WORD || kind == Kind.BACKTICK_NAME || kind == Kind.DOUBLE_QUOTED ? take() : "";
        } while (accept("."));
        return new Name(schema.toLowerCase(Locale.ROOT), name.toLowerCase(Locale.ROOT));
    }

    /** Takes a name, and returns it in lower case and without its database. Empty if the token is no name. */
    String takeName() {
        return takeQualifiedName().name();
    }

    /** Returns the current token without quotes and escapes, and reads the next one. */
    String take() {
        Work.check();
        String taken = text;
        skipSpaceAndComments();
        if (position == sql.length()) {
            kind = Kind.END;
            text = "";
            return taken;
        }
        char first = sql.charAt(position++);
        if (first == '\'' || first == '"' || first == '`') {
            kind = first == '`' ? Kind.BACKTICK_NAME : first == '"' ? Kind.DOUBLE_QUOTED : Kind.STRING;
            text = quoted(first, hasEscapes && isString());
        } else if (dialect != SqlDialect.POSTGRESQL || !readPostgreSqlString(first)) {
            readWordOrSymbol(first);
        }
        return taken;
    }

    /** The lines of data after the current token, which ends a statement COPY. Call {@link #resumeAfter} next. */
    CopyLines copyLines() {
        return new CopyLines(sql, position);
    }

    void resumeAfter(CopyLines lines) {
        position = lines.position();
        take();
    }

    /** The rejection of the file, with the line of the current token. */
    RegistryException invalid(String problem, String expected) {
        return invalid(sql, start, problem, expected);
    }

    static RegistryException invalid(String script, int offset, String problem, String expected) {
        return ConfigArchive.invalid("line " + line(script, offset) + ": " + problem, expected);
    }

    /** The line of the current token. It reads the script up to there. */
    long line() {
        return line(sql, start);
    }

    private static long line(String script, int offset) {
        return 1 + script.chars().limit(offset).filter(each -> each == '\n').count();
    }

    /** Takes the string or number for a column, and decodes it. */
    String takeLiteral(String column) {
        byte[] bytes = literal();
        if (bytes == null || (accept(":") && !acceptCastToText())) {
            throw invalid(column + " is not a literal", "a string or NULL");
        }
        if (!Utf8.isWellFormed(bytes)) {
            throw invalid(column + " has another encoding", "a dump in UTF-8");
        }
        return Work.decode(bytes);
    }

    private byte @Nullable [] literal() {
        acceptIntroducer();
        if (isString() || isNumber()) {
            return take().getBytes(StandardCharsets.ISO_8859_1);
        }
        String hex = accept("X") ? "0x" + take() : take();
        return dialect == SqlDialect.MYSQL
                        && hex.startsWith("0x")
                        && hex.length() % 2 == 0
                        && hex.chars().skip(2).allMatch(HexFormat::isHexDigit)
                ? HexFormat.of().parseHex(hex.substring(2))
                : null;
    }

    /** A cast with a length would cut the string, so it is not accepted. */
    private boolean acceptCastToText() {
        return accept(":") && (accept("text", "varchar") || (accept("character") && accept("varying")));
    }

    private void skipSpaceAndComments() {
        for (start = position; position < sql.length(); start = position) {
            char first = sql.charAt(position);
            if (first <= ' ') {
                position++;
            } else if (sql.startsWith(BYTE_ORDER_MARK, position)) {
                position += BYTE_ORDER_MARK.length();
            } else if (sql.startsWith("--", position) || first == (dialect == SqlDialect.MYSQL ? '#' : '\\')) {
                // A backslash begins a command of psql, such as \connect.
                hasPassedMySqlComment |= first == '#';
                while (position < sql.length() && sql.charAt(position) != '\n' && sql.charAt(position) != '\r') {
                    position++;
                }
            } else if (sql.startsWith("/*", position)) {
                skipBlockComment();
            } else {
                return;
            }
        }
    }

    private void skipBlockComment() {
        position += 2;
        for (int depth = 1; depth > 0; ) {
            if (position >= sql.length()) {
                throw invalid("a comment does not end", COMPLETE);
            }
            boolean opens = dialect == SqlDialect.POSTGRESQL && sql.startsWith("/*", position);
            boolean closes = sql.startsWith("*/", position);
            depth += opens ? 1 : closes ? -1 : 0;
            position += opens || closes ? 2 : 1;
        }
        // MySQL runs what is in these.
        if (dialect == SqlDialect.MYSQL && (sql.startsWith("/*!", start) || sql.startsWith("/*M!", start))) {
            hasPassedMySqlComment = true;
            String statement = sql.substring(start, position);
            if (CHANGE_IN_COMMENT.matcher(statement).lookingAt()) {
                throw invalid(
                        "a comment for MySQL changes rows of " + DumpRows.TABLE, "the statement without /*! and */");
            }
            if (statement.toLowerCase(Locale.ROOT).contains("sql_mode")) {
                setSqlMode(statement);
            }
        }
    }

    /** Reads {@code E'...'} or {@code $tag$...$tag$}, if one starts here. */
    private boolean readPostgreSqlString(char first) {
        if ((first == 'E' || first == 'e') && sql.startsWith("'", position)) {
            position++;
            kind = Kind.STRING;
            text = quoted('\'', true);
            return true;
        }
        int endOfTag = position;
        while (first == '$' && endOfTag < sql.length() && isInTag(sql.charAt(endOfTag))) {
            endOfTag++;
        }
        if (first != '$' || !sql.startsWith("$", endOfTag)) {
            return false;
        }
        // A tag has no dollar sign inside, so the search takes linear time.
        String tag = sql.substring(start, endOfTag + 1);
        int end = sql.indexOf(tag, endOfTag + 1);
        if (end < 0) {
            throw invalid("a string does not end", COMPLETE);
        }
        kind = Kind.STRING;
        text = sql.substring(endOfTag + 1, end);
        position = end + tag.length();
        return true;
    }

    private void readWordOrSymbol(char first) {
        kind = isInWord(first) ? Kind.WORD : Kind.SYMBOL;
        while (kind == Kind.WORD && position < sql.length() && isInWord(sql.charAt(position))) {
            position++;
        }
        text = sql.substring(start, position);
        // SQL from a web page has these, and they would hide a statement.
        if (text.contains(NO_BREAK_SPACE)) {
            throw invalid("a no-break space", "an ordinary space");
        }
    }

    private String quoted(char quote, boolean isEscaped) {
        StringBuilder value = new StringBuilder();
        while (position < sql.length()) {
            char next = sql.charAt(position++);
            boolean hasMore = position < sql.length();
            if (next == '\\' && isEscaped && hasMore) {
                unescape(quote, value);
            } else if (next != quote) {
                value.append(next);
            } else if (hasMore && sql.charAt(position) == quote) {
                value.append(sql.charAt(position++));
            } else if (hasMore && sql.charAt(position - 2) == '\\' && isInWord(sql.charAt(position))) {
                // Otherwise the rest of 'it\'s' would be skipped as SQL, and the next statement as a string.
                throw invalid("a string continues after \\" + quote, "two quotes for a quote in a string");
            } else {
                return value.toString();
            }
        }
        throw invalid("a string does not end", COMPLETE);
    }

    private void unescape(char quote, StringBuilder value) {
        if (firstEscape < 0) {
            firstEscape = position - 1;
        }
        hasPassedEscapedQuote |= sql.charAt(position) == quote;
        position = dialect == SqlDialect.MYSQL
                ? SqlEscapes.mySql(sql, position, value)
                : SqlEscapes.postgreSql(sql, position, value);
        if (position == SqlEscapes.INVALID) {
            throw invalid("a string has an invalid Unicode escape", "the number of a character");
        }
    }

    private static boolean isInWord(char character) {
        return character == '$' || isInTag(character);
    }

    private static boolean isInTag(char character) {
        return Character.isLetterOrDigit(character) || character == '_' || character >= 0x80;
    }
}
