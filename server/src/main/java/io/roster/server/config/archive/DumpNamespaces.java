// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.budget.Work;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The names that Nacos's table tenant_info gives to namespaces, whose ids are often UUIDs. They are only an aid, so a row
 * that is not understood is skipped and rejects no dump. Used by one thread, within a {@link Work}.
 */
final class DumpNamespaces {
    static final String TABLE = "tenant_info";

    private static final String ID = "tenant_id";
    private static final String NAME = "tenant_name";

    /** As in Nacos's schema. */
    private static final int MAX_LENGTH = 128;

    private static final int MAX_COLUMNS = 100;

    private final Map<String, String> names = new HashMap<>();

    /** At first the beginning of those in Nacos's mysql-schema.sql. */
    private List<String> declaredColumns = List.of("id", "kp", ID, NAME);

    @Nullable
    String nameOf(String id) {
        return names.get(id);
    }

    /** The id with its name, for a message. */
    String shown(String id) {
        String name = names.getOrDefault(id, id);
        return Text.shown(name.equals(id) ? id : id + " (" + name + ')');
    }

    /** Reads a statement CREATE TABLE after the name of the table. */
    void create(SqlTokens tokens) {
        declaredColumns = columns(tokens);
    }

    /** Reads a statement INSERT after the name of the table. */
    void insert(SqlTokens tokens) {
        List<String> columns = columns(tokens);
        for (boolean hasRow = tokens.accept("VALUES", "VALUE");
                hasRow && tokens.accept("(");
                hasRow = tokens.accept(",")) {
            Work.execute(() -> {
                List<String> values = elements(tokens, true);
                add(value(values, columns.indexOf(ID)), value(values, columns.indexOf(NAME)));
            });
        }
    }

    /** Reads the current row of a statement COPY. */
    void copy(CopyLines lines, List<String> columns) {
        try {
            Map<String, String> row =
                    lines.row(columns.isEmpty() ? declaredColumns : columns, List.of(ID, NAME)::contains);
            add(row.getOrDefault(ID, ""), row.getOrDefault(NAME, ""));
        } catch (RegistryException notUnderstood) {
            if (!ConfigArchive.isRejection(notUnderstood)) {
                throw notUnderstood;
            }
        }
    }

    private List<String> columns(SqlTokens tokens) {
        return tokens.accept("(")
                ? elements(tokens, false).stream()
                        .map(each -> each.toLowerCase(Locale.ROOT))
                        .toList()
                : declaredColumns;
    }

    /** The first token of each element of a list. A value that is no string is empty. */
    private static List<String> elements(SqlTokens tokens, boolean areValues) {
        List<String> elements = new ArrayList<>();
        do {
            tokens.acceptIntroducer();
            elements.add(!areValues || tokens.isString() ? tokens.text() : "");
            tokens.skipElement();
        } while (elements.size() < MAX_COLUMNS && tokens.accept(","));
        tokens.accept(")");
        return elements;
    }

    private static String value(List<String> values, int index) {
        return index < 0 || index >= values.size()
                ? ""
                : Work.decode(values.get(index).getBytes(StandardCharsets.ISO_8859_1));
    }

    private void add(String id, String name) {
        if (!name.isEmpty()
                && Math.max(id.length(), name.length()) <= MAX_LENGTH
                && names.size() < ConfigArchive.MAX_ENTRIES) {
            names.put(id, name);
        }
    }
}
