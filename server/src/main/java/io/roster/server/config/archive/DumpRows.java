// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.config.ContentDigest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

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
    private boolean isInPublicSchema;
    private boolean hasAssumedColumns;

    /** Each row's values by column. NULL is absent. */
    List<Map<String, String>> rows() {
        return rows;
    }

    /** The other tables that have rows about current configurations. */
    Set<String> relatedTables() {
        return relatedTables;
    }

    /** Whether rows go into the default schema of PostgreSQL. */
    boolean isInPublicSchema() {
        return isInPublicSchema;
    }

    /** Whether the dump names no columns, so those of Nacos were taken. */
    boolean hasAssumedColumns() {
        return hasAssumedColumns;
    }

    /** Notes that a table gets rows. */
    void onRows(SqlTokens.Name table) {
        isInPublicSchema |= table.name().equals(TABLE) && table.schema().equals("public");
        if (RELATED.contains(table.name())) {
            relatedTables.add(table.name());
        }
    }

    void onAssumedColumns() {
        hasAssumedColumns = true;
    }

    static boolean isImported(String column) {
        return REQUIRED.contains(column) || OPTIONAL.contains(column);
    }

    /** Whether a column is not imported, but helps to read the dump. */
    static boolean isAuxiliary(String column) {
        return column.equals("id") || column.equals("md5");
    }

    /** The values of the column md5 that fit their contents. Many do not, since people edit dumps. */
    static Set<String> fittingMd5s(List<Map<String, String>> rows) {
        return rows.stream()
                .filter(DumpRows::fitsMd5)
                .map(row -> row.getOrDefault("md5", ""))
                .collect(Collectors.toSet());
    }

    static boolean fitsMd5(Map<String, String> row) {
        String md5 = row.get("md5");
        byte[] content = row.getOrDefault("content", "").getBytes(StandardCharsets.UTF_8);
        return md5 != null && md5.equalsIgnoreCase(ContentDigest.of(content).md5Text());
    }
}
