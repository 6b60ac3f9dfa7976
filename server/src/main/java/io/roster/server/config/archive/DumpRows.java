// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.config.ContentDigest;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What a dump puts into Nacos's table config_info. {@link DumpStatements} fills it. Used by one thread. */
final class DumpRows {
    static final String TABLE = "config_info";
    static final List<String> REQUIRED = List.of("data_id", "group_id", "content");

    private static final Set<String> OPTIONAL =
            Set.of("tenant_id", "type", "app_name", "c_desc", "c_use", "effect", "c_schema", "encrypted_data_key");

    /** The tables with gray versions and tags. */
    private static final Set<String> RELATED =
            Set.of("config_info_beta", "config_info_tag", "config_info_gray", "config_tags_relation");

    private final List<Map<String, String>> rows = new ArrayList<>();
    private final Set<String> relatedTables = new TreeSet<>();
    private final DumpNamespaces names = new DumpNamespaces();
    private String database = "";
    private boolean hasSeveralDatabases;
    private boolean hasAssumedColumns;
    private Sentence conflict = Sentence.EMPTY;

    /** Each row's values by column. NULL is absent. */
    List<Map<String, String>> rows() {
        return rows;
    }

    /** The names of the namespaces. */
    DumpNamespaces names() {
        return names;
    }

    /** The other tables that have rows about current configurations. */
    Set<String> relatedTables() {
        return relatedTables;
    }

    /** Whether the dump names no columns, so those of Nacos were taken. */
    boolean hasAssumedColumns() {
        return hasAssumedColumns;
    }

    /** The place of the first merge conflict between statements; empty if there is none. */
    Sentence conflict() {
        return conflict;
    }

    /** Whether the rows come from more than one database or schema. */
    boolean hasSeveralDatabases() {
        return hasSeveralDatabases;
    }

    /**
     * Notes that a table gets rows.
     *
     * @param usedDatabase counts if the name of the table has none; may be empty
     */
    void onRows(SqlTokens.Name table, String usedDatabase) {
        String named = table.schema().isEmpty() ? usedDatabase : table.schema();
        if (table.name().equals(TABLE) && !named.isEmpty()) {
            hasSeveralDatabases |= !database.isEmpty() && !database.equalsIgnoreCase(named);
            database = named;
        }
        if (RELATED.contains(table.name())) {
            relatedTables.add(table.name());
        }
    }

    void onAssumedColumns() {
        hasAssumedColumns = true;
    }

    void onConflict(long line) {
        conflict = ConfigText.AT_LINE.of(line, 1, ConfigText.MERGE_CONFLICT.of());
    }

    static boolean isImported(String column) {
        return REQUIRED.contains(column) || OPTIONAL.contains(column);
    }

    /** Whether a column is not imported, but helps to read the dump. */
    static boolean isAuxiliary(String column) {
        return column.equals("id") || column.equals("md5");
    }

    /** Whether the md5 of any row fits its content. Many do not, since people edit dumps. */
    boolean hasFittingMd5() {
        return rows.stream().anyMatch(DumpRows::fitsMd5);
    }

    private static boolean fitsMd5(Map<String, String> row) {
        String md5 = row.get("md5");
        byte[] content = row.getOrDefault("content", "").getBytes(StandardCharsets.UTF_8);
        return md5 != null && md5.equalsIgnoreCase(ContentDigest.of(content).md5Text());
    }
}
