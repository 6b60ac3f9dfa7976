// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.outcome.RegistryException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What one dialect makes of a dump: its rows, or why it cannot read them. */
record DumpReading(DumpRows dump, @Nullable RegistryException rejection) {

    /**
     * Reads a dump in its own dialect. A file without a mark of its dialect is read in both. If they disagree, the first
     * of these decides: the md5 of a row, PostgreSQL's schema "public" or header, and that only one of them can read the
     * file. If nothing decides and nothing speaks against MySQL, it is read as that, as all releases have done.
     *
     * @throws RegistryException with INVALID_ARGUMENT if the file cannot be read, or if its dialect is in doubt
     */
    static DumpRows read(byte[] file) {
        String script = new String(file, StandardCharsets.ISO_8859_1);
        SqlDialect marked = SqlDialect.markedIn(script);
        if (marked != null) {
            return inDialect(script, marked).orReject();
        }
        DumpReading mySql = of(new SqlTokens(script, SqlDialect.MYSQL));
        DumpReading postgreSql = of(new SqlTokens(script, SqlDialect.POSTGRESQL));
        boolean isMySql = mySql.isProvenAgainst(postgreSql);
        boolean isPostgreSql = postgreSql.isProvenAgainst(mySql);
        if (isMySql != isPostgreSql) {
            return (isMySql ? mySql : postgreSql).orReject();
        } else if (isMySql) {
            throw ambiguous("some md5 values fit only MySQL, and others only PostgreSQL", mySql.dump, postgreSql.dump);
        } else if (postgreSql.dump.isInPublicSchema() || SqlDialect.hasPostgreSqlHeader(script)) {
            return postgreSql.orReject();
        } else if (mySql.rejection != null || postgreSql.rejection != null) {
            return (postgreSql.rejection == null ? postgreSql : mySql).orReject();
        } else if (!mySql.dump.rows().equals(postgreSql.dump.rows())) {
            assumeMySql(mySql.dump, postgreSql.dump);
        }
        return mySql.dump;
    }

    private static void assumeMySql(DumpRows mySql, DumpRows postgreSql) {
        if (mySql.isDoubleQuoted()) {
            throw ambiguous("the table is in double quotes, which MySQL accepts only in ANSI mode", mySql, postgreSql);
        }
        // PostgreSQL's reading has the backslashes as they are written.
        for (Map<String, String> row : rowsOnlyIn(postgreSql, mySql)) {
            for (String literal : row.values()) {
                int at = SqlEscapes.droppedByMySql(literal);
                if (at >= 0) {
                    String escape = literal.substring(at, literal.offsetByCodePoints(at, 2));
                    throw ambiguous("MySQL would drop the backslash of " + escape, row);
                }
            }
        }
        List<Map<String, String>> affected = rowsOnlyIn(mySql, postgreSql);
        if (affected.isEmpty()) {
            throw ambiguous("MySQL would skip a row", mySql, postgreSql);
        }
        mySql.onAssumedDialect(affected);
    }

    private static List<Map<String, String>> rowsOnlyIn(DumpRows dump, DumpRows other) {
        return IntStream.range(0, dump.rows().size())
                .filter(i -> i >= other.rows().size()
                        || !dump.rows().get(i).equals(other.rows().get(i)))
                .mapToObj(dump.rows()::get)
                .toList();
    }

    /** Both databases have a setting for backslashes, and the statement that sets it may have been cut off. */
    private static DumpReading inDialect(String script, SqlDialect dialect) {
        DumpReading usual = of(new SqlTokens(script, dialect));
        if (usual.dump.rows().stream().allMatch(row -> !row.containsKey("md5") || DumpRows.fitsMd5(row))) {
            return usual;
        }
        SqlTokens tokens = new SqlTokens(script, dialect);
        tokens.setEscapes(dialect != SqlDialect.MYSQL);
        DumpReading unusual = of(tokens);
        return unusual.isProvenAgainst(usual) && !usual.isProvenAgainst(unusual) ? unusual : usual;
    }

    private static DumpReading of(SqlTokens tokens) {
        DumpRows dump = new DumpRows();
        try {
            new DumpStatements(tokens, dump).run();
            return new DumpReading(dump, null);
        } catch (RegistryException rejection) {
            if (!ConfigArchive.isRejection(rejection)) {
                throw rejection;
            }
            return new DumpReading(dump, rejection);
        }
    }

    private DumpRows orReject() {
        if (rejection != null) {
            throw rejection;
        }
        return dump;
    }

    /** Whether a content has its md5 only in this reading. Rows that the other one did not reach prove nothing. */
    private boolean isProvenAgainst(DumpReading other) {
        List<Map<String, String>> rows = dump.rows();
        int compared = other.rejection == null
                ? rows.size()
                : Math.min(rows.size(), other.dump.rows().size());
        Set<String> theirs = DumpRows.fittingMd5s(other.dump.rows());
        return !theirs.containsAll(DumpRows.fittingMd5s(rows.subList(0, compared)));
    }

    private static RegistryException ambiguous(String cause, DumpRows mySql, DumpRows postgreSql) {
        List<Map<String, String>> different = rowsOnlyIn(mySql, postgreSql);
        return ambiguous(cause, (different.isEmpty() ? rowsOnlyIn(postgreSql, mySql) : different).get(0));
    }

    private static RegistryException ambiguous(String cause, Map<String, String> row) {
        return ConfigArchive.invalid(
                "the dialect is unclear: " + cause + "; " + row.getOrDefault("group_id", "") + '/'
                        + row.getOrDefault("data_id", "") + " differs in MySQL and PostgreSQL",
                "as the first line, SET NAMES utf8mb4; for MySQL, or SET standard_conforming_strings = on; for"
                        + " PostgreSQL");
    }
}
