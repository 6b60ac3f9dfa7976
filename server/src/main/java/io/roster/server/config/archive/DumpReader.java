// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import com.google.common.base.Utf8;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigCheck;
import io.roster.server.config.ConfigRules;
import io.roster.server.core.model.ServiceName;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/** Reads the configurations of one namespace from a dump of Nacos's database. Used once, by one thread. */
final class DumpReader {
    /** The namespaces that one message names. */
    private static final int MAX_NAMED = 20;

    private final ConfigArchive.Target target;
    private final List<ConfigArchive.LeftOut> leftOut = new ArrayList<>();
    private final UsableItems items;

    DumpReader(ConfigArchive.Target target, BiPredicate<String, String> exists) {
        this.items = new UsableItems(exists, leftOut);
        this.target = target;
    }

    ConfigArchive.Content read(byte[] file) {
        if (file.length > ConfigRules.MAX_CONTENT_BYTES) {
            throw ConfigArchive.invalid("more than 10 MiB", ConfigArchive.SMALLER);
        }
        checkIsText(new String(file, 0, Math.min(8, file.length), StandardCharsets.ISO_8859_1));
        String script = new String(file, StandardCharsets.ISO_8859_1);
        DumpRows dump = new DumpRows();
        new DumpStatements(new SqlTokens(script, SqlDialect.of(script)), dump).run();
        if (dump.rows().stream()
                        .flatMap(row -> row.values().stream())
                        .mapToLong(Utf8::encodedLength)
                        .sum()
                > ConfigRules.MAX_CONTENT_BYTES) {
            throw ConfigArchive.invalid("more than 10 MiB after its updates", "several smaller dumps");
        }
        Map<String, List<Map<String, String>>> namespaces = dump.rows().stream()
                .collect(Collectors.groupingBy(DumpReader::namespace, TreeMap::new, Collectors.toList()));
        String source = source(namespaces.keySet(), dump.names());
        addItems(namespaces.getOrDefault(source, List.of()));
        if (items.isEmpty()) {
            throw ConfigArchive.invalid(
                    leftOut.isEmpty() ? "no configurations" : "only " + leftOut.get(0),
                    "a zip file, or a dump of MySQL or PostgreSQL with rows of config_info");
        }
        namespaces.remove(source);
        namespaces.forEach((name, rows) ->
                leaveOut("namespace " + dump.names().shown(name), "not the source namespace; rows: " + rows.size()));
        dump.relatedTables().forEach(table -> leaveOut("table " + table, "gray versions and tags are not imported"));
        return items.content(ConfigCheck.Source.STORED, warnings(dump, source), dump.conflict());
    }

    private List<Sentence> warnings(DumpRows dump, String source) {
        List<Sentence> warnings = new ArrayList<>();
        if (!source.equals(target.namespace()) && target.sourceNamespace().isEmpty()) {
            warnings.add(ConfigText.OTHER_NAMESPACE.of(dump.names().shown(source), target.namespace()));
        }
        if (dump.hasSeveralDatabases()) {
            warnings.add(ConfigText.SEVERAL_DATABASES.of());
        }
        if (dump.hasAssumedColumns()) {
            warnings.add(ConfigText.ASSUMED_COLUMNS.of());
        }
        return warnings;
    }

    private static Sentence firstOf(List<String> names) {
        int more = names.size() - MAX_NAMED;
        Sentence named = Sentence.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMED)));
        return more > 0 ? ConfigText.AND_MORE_CONFIGURATIONS.of(named, more) : named;
    }

    private static void checkIsText(String start) {
        if (start.startsWith("PGDMP") || start.startsWith("toc.dat")) {
            throw ConfigArchive.invalid("an archive of pg_dump", "its SQL, from pg_restore --file=nacos.sql");
        } else if (start.startsWith("\037\213")) {
            throw ConfigArchive.invalid("a file compressed with gzip", "the file after gunzip, or a zip file");
        } else if (start.contains("\0")) {
            throw ConfigArchive.invalid("a binary file, or text in UTF-16", "a zip file, or a dump in UTF-8");
        }
    }

    private String source(Set<String> namespaces, DumpNamespaces names) {
        boolean isChosen = !target.sourceNamespace().isEmpty();
        String wanted = isChosen ? target.sourceNamespace() : target.namespace();
        if (namespaces.isEmpty() || namespaces.contains(wanted)) {
            return wanted;
        }
        if (!isChosen && namespaces.size() == 1) {
            return namespaces.iterator().next();
        }
        List<String> named = namespaces.stream()
                .filter(id -> wanted.equals(names.nameOf(id)))
                .toList();
        if (isChosen && named.size() == 1) {
            return named.get(0);
        }
        Sentence listed = firstOf(namespaces.stream().map(names::shown).toList());
        throw ConfigArchive.invalid(
                "the dump has no namespace with configurations and the id " + wanted,
                "one of these as the source namespace: " + listed);
    }

    private void addItems(List<Map<String, String>> rows) {
        // Nacos 3 keeps the default namespace twice: it reads the rows of "public", and Nacos 2 those without an id.
        Map<String, Map<String, String>> withId = new LinkedHashMap<>();
        Map<String, Map<String, String>> withoutId = new LinkedHashMap<>();
        for (Map<String, String> row : rows) {
            String name = group(row) + '/' + value(row, "data_id", "");
            if ((value(row, "tenant_id", "").isEmpty() ? withoutId : withId).put(name, row) != null) {
                throw ConfigArchive.invalid("two rows for " + name, "the dump of one database");
            }
        }
        withoutId.forEach((name, row) -> {
            Map<String, String> preferred = withId.putIfAbsent(name, row);
            if (preferred != null && !Objects.equals(preferred.get("content"), row.get("content"))) {
                leaveOut(name + " without tenant_id", "differs from the imported row of public");
            }
        });
        withId.forEach((name, row) -> items.add(name, item(row), true));
    }

    private ConfigArchive.Item item(Map<String, String> row) {
        String dataId = value(row, "data_id", "");
        // Nacos's console has saved missing values as this word.
        String type = value(row, "type", "null");
        return new ConfigArchive.Item(
                target.group().isEmpty() ? group(row) : target.group(),
                dataId,
                value(row, "content", "").getBytes(StandardCharsets.UTF_8),
                ConfigAttributes.Patch.of(attribute -> switch (attribute) {
                    case TYPE -> type.equals("null") ? ConfigRules.typeOf(dataId) : ConfigRules.usualType(type);
                    case APP -> row.get("app_name");
                    case DESCRIPTION -> row.get("c_desc");
                    case USE -> row.get("c_use");
                    case EFFECT -> row.get("effect");
                    case SCHEMA -> row.get("c_schema");
                    case ENCRYPTED_DATA_KEY -> value(row, "encrypted_data_key", "");
                    default -> null;
                }));
    }

    private static String namespace(Map<String, String> row) {
        return value(row, "tenant_id", ServiceName.DEFAULT_NAMESPACE);
    }

    private static String group(Map<String, String> row) {
        return value(row, "group_id", ServiceName.DEFAULT_GROUP);
    }

    private static String value(Map<String, String> row, String column, String ifEmpty) {
        String value = row.getOrDefault(column, "");
        return value.isEmpty() ? ifEmpty : value;
    }

    private void leaveOut(String name, String reason) {
        leftOut.add(new ConfigArchive.LeftOut(Text.shown(name), reason));
    }
}
