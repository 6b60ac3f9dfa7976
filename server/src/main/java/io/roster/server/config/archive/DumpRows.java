// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rows that a MySQL dump inserts into Nacos's table config_info. A statement whose effect on these rows is
 * unknown here is rejected. Immutable once constructed.
 */
final class DumpRows {
    private static final String TABLE = "config_info";
    private static final int MAX_COLUMNS = 100;
    private static final List<String> REQUIRED = List.of("data_id", "group_id", "content");
    private static final Set<String> OPTIONAL =
            Set.of("tenant_id", "type", "app_name", "c_desc", "c_use", "effect", "c_schema", "encrypted_data_key");

    /** The tables with gray versions and tags. */
    private static final Set<String> RELATED =
            Set.of("config_info_beta", "config_info_tag", "config_info_gray", "config_tags_relation");

    private final SqlTokens tokens;
    private final List<Map<String, String>> rows = new ArrayList<>();
    private final Set<String> relatedTables = new TreeSet<>();
    private final Set<String> ids = new HashSet<>();
    private List<String> declaredColumns = List.of();

    DumpRows(byte[] dump) {
        tokens = new SqlTokens(dump);
        DumpUpdates updates = new DumpUpdates(tokens, rows);
        // Statements are also found without a semicolon before them: tools print warnings into their dumps.
        while (tokens.kind() != SqlTokens.Kind.END) {
            if (tokens.accept("INSERT", "REPLACE")) {
                insert();
            } else if (tokens.accept("CREATE")) {
                create();
            } else if (tokens.accept("UPDATE")) {
                if (table().equals(TABLE) && !rows.isEmpty()) {
                    updates.apply();
                }
            } else if (tokens.accept("DELETE", "TRUNCATE", "DROP")) {
                if (table().equals(TABLE) && !rows.isEmpty()) {
                    throw tokens.invalid("a statement deletes rows of " + TABLE, "a dump made after it has run");
                }
            } else if (tokens.is("ROLLBACK") && !rows.isEmpty()) {
                throw tokens.invalid("a transaction is rolled back", "a dump made after it has run");
            } else if (tokens.is("standard_conforming_strings")) {
                throw tokens.invalid("a PostgreSQL dump", "a MySQL dump");
            } else {
                tokens.take();
            }
        }
    }

    /** Each row's values by column. NULL is absent. */
    List<Map<String, String>> rows() {
        return rows;
    }

    /** The other tables that have rows about current configurations. */
    Set<String> relatedTables() {
        return relatedTables;
    }

    static boolean isImported(String column) {
        return REQUIRED.contains(column) || OPTIONAL.contains(column);
    }

    private String table() {
        while (tokens.accept(
                "LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "IGNORE", "INTO", "FROM", "TABLE", "IF", "NOT", "EXISTS")) {
            // These stand between a verb and its table.
        }
        return tokens.takeName();
    }

    private void create() {
        if (tokens.is("TABLE") && table().equals(TABLE) && tokens.accept("(")) {
            declaredColumns = columns();
        }
    }

    private void insert() {
        String table = table();
        if (RELATED.contains(table)) {
            relatedTables.add(table);
        }
        if (!table.equals(TABLE)) {
            return;
        }
        List<String> columns = tokens.accept("(") ? columns() : declaredColumns;
        if (!columns.containsAll(REQUIRED)) {
            throw tokens.invalid(
                    "the columns of " + TABLE + " are unknown",
                    "data_id, group_id and content in CREATE TABLE or INSERT, as from mysqldump --complete-insert");
        }
        if (!tokens.accept("VALUE")) {
            tokens.expect("VALUES");
        }
        do {
            if (rows.size() == ConfigArchive.MAX_ENTRIES) {
                throw tokens.invalid("too many rows", "at most " + ConfigArchive.MAX_ENTRIES);
            }
            Map<String, String> row = row(columns);
            // MySQL replaces the id 0 by the next free one.
            String id = row.getOrDefault("id", "0");
            if (!id.equals("0") && !ids.add(id)) {
                throw tokens.invalid("two rows have the same id", "the dump of one database");
            }
            rows.add(row);
        } while (tokens.accept(","));
        if (tokens.kind() != SqlTokens.Kind.END) {
            tokens.expect(";");
        }
    }

    private List<String> columns() {
        List<String> columns = new ArrayList<>();
        do {
            if (!tokens.accept("PRIMARY", "UNIQUE", "KEY", "INDEX", "CONSTRAINT", "FULLTEXT", "FOREIGN", "CHECK")) {
                columns.add(tokens.takeName());
            }
            skipElement();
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
            if (isImported(column) && !tokens.accept("NULL", "DEFAULT")) {
                row.put(column, tokens.takeLiteral(column));
                if (!isEndOfElement()) {
                    throw tokens.invalid(column + " is not a literal", "a string or NULL");
                }
            } else if (column.equals("id") && (tokens.isNumber() || tokens.kind() == SqlTokens.Kind.STRING)) {
                row.put(column, tokens.take());
            }
            skipElement();
        } while (tokens.accept(","));
        tokens.expect(")");
        if (count != columns.size()) {
            throw tokens.invalid("a row has " + count + " values", columns.size() + ", one for each column");
        }
        return row;
    }

    /** Skips the rest of an element of a list, such as {@code now()} or the definition of a column. */
    private void skipElement() {
        int depth = 0;
        while (depth > 0 ? !tokens.isEndOfStatement() : !isEndOfElement()) {
            depth += tokens.is("(") ? 1 : tokens.is(")") ? -1 : 0;
            tokens.take();
        }
    }

    private boolean isEndOfElement() {
        return tokens.is(",") || tokens.is(")") || tokens.isEndOfStatement();
    }
}
