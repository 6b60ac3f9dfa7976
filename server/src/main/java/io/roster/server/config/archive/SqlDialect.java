// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.outcome.RegistryException;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rules by which a database reads a script. Above all, they differ in what a backslash in a string means. */
enum SqlDialect {
    MYSQL,

    /** Its plain strings are those of the SQL standard, so this also reads the rows of Oracle, Derby and H2. */
    POSTGRESQL;

    /** Single tokens, and pairs with a space between them. A semicolon also stands for the start of the script. */
    private static final Set<String> MYSQL_MARKS = Set.of(
            "engine =",
            "auto_increment",
            "foreign_key_checks",
            "sql_mode",
            "set names",
            "lock tables",
            "insert ignore",
            "; replace",
            "; use",
            "; delimiter",
            "_binary",
            "_utf8",
            "_utf8mb3",
            "_utf8mb4");

    private static final Set<String> POSTGRESQL_MARKS = Set.of(
            "standard_conforming_strings",
            "client_encoding",
            "search_path",
            "pg_catalog",
            "bigserial",
            ": :",
            "; copy",
            "; \\",
            "comment on",
            "on conflict",
            "e '");

    /**
     * The dialect of the first token that only one of them has; null if there is none. What is inside strings and
     * ordinary comments does not count. The search ends where the dialects disagree about the end of a string.
     */
    static @Nullable SqlDialect markedIn(String script) {
        try {
            SqlTokens tokens = new SqlTokens(script, MYSQL);
            String previous = ";";
            while (!tokens.hasPassedMySqlComment() && tokens.kind() != SqlTokens.Kind.BACKTICK_NAME) {
                String token = tokens.kind() == SqlTokens.Kind.STRING
                        ? "'"
                        : tokens.text().toLowerCase(Locale.ROOT);
                String pair = previous + ' ' + token;
                boolean isDollarQuote = token.startsWith("$") && (previous.equals(",") || previous.equals("("));
                if (POSTGRESQL_MARKS.contains(token) || POSTGRESQL_MARKS.contains(pair) || isDollarQuote) {
                    return POSTGRESQL;
                } else if (MYSQL_MARKS.contains(token) || MYSQL_MARKS.contains(pair)) {
                    return MYSQL;
                } else if (tokens.kind() == SqlTokens.Kind.END || tokens.hasPassedEscapedQuote()) {
                    return null;
                }
                previous = token;
                tokens.take();
            }
            return MYSQL;
        } catch (RegistryException beforeAnyMark) {
            if (!ConfigArchive.isRejection(beforeAnyMark)) {
                throw beforeAnyMark;
            }
            return null;
        }
    }
}
