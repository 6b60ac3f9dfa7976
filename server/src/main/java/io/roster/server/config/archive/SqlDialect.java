// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.budget.Work;
import io.roster.server.outcome.RegistryException;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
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
            // PostgreSQL has SET NAMES too, but only with a string.
            "names utf8mb4",
            "names utf8mb3",
            "names utf8",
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
            "from stdin",
            "; \\",
            "comment on",
            "on conflict",
            "e '");

    /** The tokens after which a dollar sign begins a string of PostgreSQL. */
    private static final Set<String> BEFORE_DOLLAR_QUOTE = Set.of(",", "(", "=", "as", "do");

    /** Navicat names the database in a comment at the start. */
    private static final Pattern POSTGRESQL_HEADER = Pattern.compile("Source Server Type\\s*+: PostgreSQL");

    private static final int HEADER_CHARS = 1_000;

    /**
     * The dialect of a script. The first mark decides, which is a token that only one dialect has. Navicat's header and
     * the schema "public" count only without a mark: people convert a dump and keep its comments, and a database of
     * MySQL may have that name.
     *
     * @throws RegistryException with INVALID_ARGUMENT if nothing shows the dialect, and a string has a backslash
     */
    static SqlDialect of(String script) {
        MarkSearch search = new MarkSearch(new SqlTokens(script, MYSQL));
        search.run();
        if (search.found != null) {
            return search.found;
        }
        if (search.hasPassedPublicSchema || hasPostgreSqlHeader(script)) {
            return POSTGRESQL;
        }
        if (search.tokens.firstEscape() >= 0) {
            throw SqlTokens.invalid(
                    script,
                    search.tokens.firstEscape(),
                    "a string has a backslash, and the dump does not show its SQL dialect",
                    "as the first line, SET NAMES utf8mb4; for MySQL, or SET standard_conforming_strings = on; for"
                            + " PostgreSQL");
        }
        // Without a backslash, a string has the same value in both dialects.
        return MYSQL;
    }

    private static boolean hasPostgreSqlHeader(String script) {
        return POSTGRESQL_HEADER
                .matcher(script)
                .region(0, Math.min(script.length(), HEADER_CHARS))
                .find();
    }

    /**
     * Looks for the first mark. What is inside strings and ordinary comments does not count. The search ends where the
     * dialects disagree about the end of a string.
     */
    private static final class MarkSearch {
        private final SqlTokens tokens;
        private String previous = ";";
        private boolean hasPassedPublicSchema;
        private @Nullable SqlDialect found;

        MarkSearch(SqlTokens tokens) {
            this.tokens = tokens;
        }

        void run() {
            Supplier<Boolean> step = this::passToken;
            try {
                while (Work.run(step)) {
                    Work.check();
                }
            } catch (RegistryException beforeAnyMark) {
                // A syntax error only ends the search. The statements report it, if their dialect has it too.
                if (!ConfigArchive.isRejection(beforeAnyMark)) {
                    throw beforeAnyMark;
                }
            }
        }

        /** Returns false if the search ends at the current token. */
        private boolean passToken() {
            String token =
                    tokens.kind() == SqlTokens.Kind.STRING ? "'" : tokens.text().toLowerCase(Locale.ROOT);
            found = markOf(token);
            if (found != null || tokens.kind() == SqlTokens.Kind.END || tokens.hasPassedEscapedQuote()) {
                return false;
            }
            hasPassedPublicSchema |= previous.equals("public") && tokens.is(".");
            previous = token;
            tokens.take();
            return true;
        }

        private @Nullable SqlDialect markOf(String token) {
            if (tokens.hasPassedMySqlComment() || tokens.kind() == SqlTokens.Kind.BACKTICK_NAME) {
                return MYSQL;
            }
            String pair = previous + ' ' + token;
            boolean isDollarQuote = token.startsWith("$") && BEFORE_DOLLAR_QUOTE.contains(previous);
            if (POSTGRESQL_MARKS.contains(token) || POSTGRESQL_MARKS.contains(pair) || isDollarQuote) {
                return POSTGRESQL;
            }
            return MYSQL_MARKS.contains(token) || MYSQL_MARKS.contains(pair) ? MYSQL : null;
        }
    }
}
