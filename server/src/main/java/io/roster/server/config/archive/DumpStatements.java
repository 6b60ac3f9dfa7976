// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static io.roster.server.config.archive.DumpRows.TABLE;

import io.roster.server.budget.Work;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Runs the statements of a dump that fill Nacos's table config_info. A statement whose effect on these rows is unknown
 * here is rejected. Used once, within a {@link Work}.
 */
final class DumpStatements {
    private static final int MAX_COLUMNS = 100;
    private static final String UNKNOWN_COLUMNS = "the columns of " + TABLE + " are unknown";
    private static final String NAMED_COLUMNS = "data_id, group_id and content in CREATE TABLE or INSERT, as from"
            + " mysqldump --complete-insert or pg_dump --column-inserts";

    /** As in Nacos's mysql-schema.sql. The last one is missing before Nacos 2.1. */
    private static final List<String> USUAL_COLUMNS = List.of(("id data_id group_id content md5 gmt_create gmt_modified"
                    + " src_user src_ip app_name tenant_id c_desc c_use effect type c_schema encrypted_data_key")
            .split(" "));

    private final SqlTokens tokens;
    private final DumpRows dump;
    private final List<Map<String, String>> rows;
    private final Set<String> ids = new HashSet<>();
    private List<String> declaredColumns = List.of();

    /** That of the last statement USE; empty if there was none. */
    private String database = "";

    DumpStatements(SqlTokens tokens, DumpRows dump) {
        this.tokens = tokens;
        this.dump = dump;
        this.rows = dump.rows();
    }

    void run() {
        DumpUpdates updates = new DumpUpdates(tokens, rows);
        Runnable next = () -> runNext(updates);
        // Statements are also found without a semicolon before them: tools print warnings into their dumps.
        while (tokens.kind() != SqlTokens.Kind.END) {
            int known = rows.size();
            Work.execute(next);
            for (int i = known; i < rows.size(); i++) {
                keep(rows.get(i));
            }
        }
        if (dump.hasAssumedColumns() && !dump.hasFittingMd5()) {
            throw ConfigArchive.invalid(UNKNOWN_COLUMNS, NAMED_COLUMNS);
        }
    }

    private static void keep(Map<String, String> row) {
        row.values().forEach(Work::keep);
    }

    /** Runs the statement that begins at the current token, or skips the token. */
    private void runNext(DumpUpdates updates) {
        if (tokens.accept("INSERT", "REPLACE")) {
            insert();
        } else if (tokens.accept("COPY")) {
            copy();
        } else if (tokens.accept("CREATE")) {
            create();
        } else if (tokens.accept("UPDATE")) {
            if (table().name().equals(TABLE) && !rows.isEmpty()) {
                updates.apply();
            }
        } else if (tokens.accept("DELETE", "TRUNCATE", "DROP")) {
            if (table().name().equals(TABLE) && !rows.isEmpty()) {
                throw tokens.invalid("a statement deletes rows of " + TABLE, "a dump made after it has run");
            }
        } else if (tokens.accept("INTO")) {
            // Such as MERGE, LOAD DATA, or an INSERT with a terminal's colour code before it.
            if (table().name().equals(TABLE)) {
                throw tokens.invalid("an unknown statement writes into " + TABLE, "INSERT or COPY");
            }
        } else if (tokens.is("ROLLBACK") && !rows.isEmpty()) {
            throw tokens.invalid("a transaction is rolled back", "a dump made after it has run");
        } else if (tokens.accept("standard_conforming_strings")) {
            if (tokens.accept("=", "TO")) {
                tokens.setEscapes(List.of("off", "false", "no", "0")
                        .contains(tokens.text().toLowerCase(Locale.ROOT)));
            }
        } else if (tokens.accept("RESET")) {
            if (tokens.accept("standard_conforming_strings", "ALL")) {
                tokens.setEscapes(false);
            }
        } else if (tokens.accept("GLOBAL", "PERSIST", "PERSIST_ONLY")) {
            // Such a mode applies only to later sessions.
            tokens.accept(".");
            tokens.accept("sql_mode");
        } else if (tokens.accept("USE")) {
            database = tokens.text();
        } else if (tokens.accept("sql_mode")) {
            setSqlMode();
        } else {
            if (tokens.isConflictMarker() && dump.conflict().isEmpty()) {
                dump.onConflict(tokens.line());
            }
            tokens.take();
        }
    }

    private SqlTokens.Name table() {
        while (tokens.accept(
                "LOW_PRIORITY",
                "HIGH_PRIORITY",
                "DELAYED",
                "IGNORE",
                "INTO",
                "FROM",
                "TABLE",
                "ONLY",
                "IF",
                "NOT",
                "EXISTS")) {
            // These stand between a verb and its table.
        }
        if (tokens.is("[")) {
            throw tokens.invalid("a name is in brackets, as in SQL Server", "a dump of MySQL or PostgreSQL");
        }
        return tokens.takeQualifiedName();
    }

    private void setSqlMode() {
        if (tokens.accept("=")) {
            StringBuilder value = new StringBuilder();
            while (!tokens.isEndOfStatement()) {
                value.append(tokens.take());
            }
            tokens.setSqlMode(value.toString());
        }
    }

    private void create() {
        tokens.accept("UNLOGGED");
        String table = tokens.is("TABLE") ? table().name() : "";
        if (table.equals(TABLE) && tokens.accept("(")) {
            declaredColumns = columns();
        } else if (table.equals(DumpNamespaces.TABLE)) {
            dump.names().create(tokens);
        }
    }

    private void insert() {
        SqlTokens.Name table = table();
        dump.onRows(table, database);
        if (table.name().equals(DumpNamespaces.TABLE)) {
            dump.names().insert(tokens);
        }
        if (!table.name().equals(TABLE)) {
            return;
        }
        List<String> columns = filledColumns(tokens.accept("(") ? columns() : declaredColumns);
        if (tokens.accept("OVERRIDING")) {
            tokens.expect("SYSTEM");
            tokens.expect("VALUE");
        }
        if (!tokens.accept("VALUE")) {
            tokens.expect("VALUES");
        }
        do {
            add(Work.run(() -> row(columns)));
        } while (tokens.accept(","));
        // Two rows with one key are rejected anyway.
        if (tokens.accept("ON") && !(tokens.accept("CONFLICT") && tokens.accept("DO") && tokens.accept("NOTHING"))) {
            throw tokens.invalid("unsupported SQL", "an INSERT that changes no other row");
        }
        if (tokens.kind() != SqlTokens.Kind.END) {
            tokens.expect(";");
        }
    }

    private void copy() {
        SqlTokens.Name table = tokens.takeQualifiedName();
        boolean isWanted = table.name().equals(TABLE);
        List<String> named = tokens.accept("(") ? columns() : List.of();
        if (!tokens.accept("FROM")) {
            return;
        }
        if (!tokens.accept("stdin") || !tokens.is(";")) {
            throw tokens.invalid("only COPY FROM stdin without options is supported", "the output of pg_dump");
        }
        List<String> known = named.isEmpty() ? declaredColumns : named;
        List<String> columns = isWanted ? filledColumns(known) : known;
        CopyLines lines = tokens.copyLines();
        while (lines.next()) {
            dump.onRows(table, database);
            if (isWanted) {
                add(Work.run(() ->
                        lines.row(columns, column -> DumpRows.isImported(column) || DumpRows.isAuxiliary(column))));
            } else if (table.name().equals(DumpNamespaces.TABLE)) {
                Work.execute(() -> dump.names().copy(lines, named));
            }
        }
        tokens.resumeAfter(lines);
    }

    private List<String> filledColumns(List<String> named) {
        if (named.isEmpty()) {
            dump.onAssumedColumns();
            return USUAL_COLUMNS;
        } else if (!named.containsAll(DumpRows.REQUIRED)) {
            throw unknownColumns();
        }
        return named;
    }

    private RegistryException unknownColumns() {
        return tokens.invalid(UNKNOWN_COLUMNS, NAMED_COLUMNS);
    }

    private void add(Map<String, String> row) {
        if (rows.size() == ConfigArchive.MAX_ENTRIES) {
            throw tokens.invalid("too many rows", "at most " + ConfigArchive.MAX_ENTRIES);
        }
        // MySQL replaces the id 0 by the next free one.
        String id = row.getOrDefault("id", "0");
        if (!id.equals("0") && !ids.add(id)) {
            throw tokens.invalid("two rows have the same id", "the dump of one database");
        }
        rows.add(row);
        keep(row);
    }

    private List<String> columns() {
        List<String> columns = new ArrayList<>();
        do {
            if (!tokens.accept("PRIMARY", "UNIQUE", "KEY", "INDEX", "CONSTRAINT", "FULLTEXT", "FOREIGN", "CHECK")) {
                columns.add(tokens.takeName());
            }
            tokens.skipElement();
        } while (columns.size() < MAX_COLUMNS && tokens.accept(","));
        tokens.expect(")");
        return columns;
    }

    private Map<String, String> row(List<String> columns) {
        Map<String, String> row = new HashMap<>();
        tokens.expect("(");
        int count = 0;
        do {
            String column = count < columns.size() ? columns.get(count) : "";
            count++;
            if (DumpRows.isImported(column) && !tokens.accept("NULL", "DEFAULT")) {
                row.put(column, tokens.takeLiteral(column));
                if (!tokens.isEndOfElement()) {
                    throw tokens.invalid(column + " is not a literal", "a string or NULL");
                }
            } else if (DumpRows.isAuxiliary(column) && (tokens.isNumber() || tokens.isString())) {
                row.put(column, tokens.take());
            }
            tokens.skipElement();
        } while (tokens.accept(","));
        tokens.expect(")");
        if (dump.hasAssumedColumns() && columns.equals(USUAL_COLUMNS)) {
            if (count != columns.size() && count != columns.size() - 1) {
                throw unknownColumns();
            }
        } else if (count != columns.size()) {
            throw tokens.invalid("a row has " + count + " values", columns.size() + ", one for each column");
        }
        return row;
    }
}
