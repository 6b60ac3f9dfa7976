// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.outcome.RegistryException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What one dialect makes of a dump: its rows, or why it cannot read them. */
record DumpReading(DumpRows dump, @Nullable RegistryException rejection) {

    /**
     * Reads a dump in its own dialect. A file without a mark of its dialect is read in both. If they disagree, the first
     * of these decides: the md5 of a row, PostgreSQL's schema "public" or header, and
     * that only one of them can read the file.
     *
     * @throws RegistryException with INVALID_ARGUMENT if the file cannot be read, or if nothing decides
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
            throw ambiguous(mySql.dump.rows(), postgreSql.dump.rows());
        } else if (postgreSql.dump.isInPublicSchema() || SqlDialect.hasPostgreSqlHeader(script)) {
            return postgreSql.orReject();
        } else if (mySql.rejection != null || postgreSql.rejection != null) {
            return (postgreSql.rejection == null ? postgreSql : mySql).orReject();
        } else if (!mySql.dump.rows().equals(postgreSql.dump.rows())) {
            throw ambiguous(mySql.dump.rows(), postgreSql.dump.rows());
        }
        return mySql.dump;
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

    private static RegistryException ambiguous(List<Map<String, String>> some, List<Map<String, String>> others) {
        int common = Math.min(some.size(), others.size());
        int first = 0;
        while (first < common && Objects.equals(some.get(first), others.get(first))) {
            first++;
        }
        Map<String, String> row = (first < some.size() ? some : others).get(first);
        return ConfigArchive.invalid(
                "the dump does not show its dialect, and " + row.getOrDefault("group_id", "") + '/'
                        + row.getOrDefault("data_id", "") + " differs in MySQL and PostgreSQL, which read backslashes"
                        + " differently",
                "as the first line, SET NAMES utf8mb4; for MySQL, or SET standard_conforming_strings = on; for"
                        + " PostgreSQL");
    }
}
