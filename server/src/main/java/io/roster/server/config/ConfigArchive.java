// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;

/**
 * Configurations in a zip file, in both formats of Nacos: an entry {@code group/dataId} has the content, and one more entry has the
 * attributes of all. Stateless; thread: any.
 */
public final class ConfigArchive {

    /** The applications alone, in lines such as {@code group.dataId~yaml.app=orders}: the format of Nacos 1. */
    private static final String APPS = ".meta.yml";

    static final int MAX_ENTRIES = 10_000;

    /** All contents take effect together, so they must fit into one change. */
    private static final int MAX_BYTES = ConfigRules.MAX_CONTENT_BYTES;

    private static final byte[] NOTHING = {};

    private ConfigArchive() {}

    /**
     * One configuration of an archive.
     *
     * @param attributes null stands for those that the archive does not contain
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Item(String group, String dataId, byte[] content, ConfigAttributes.Patch attributes) {}

    /**
     * Writes an archive. Only one content at a time is in memory if the items are created while they are visited.
     *
     * @param isVersion1 whether to write the format of Nacos 1, which has fewer attributes
     * @param maxBytes the longest archive
     * @throws RegistryException with RESOURCE_EXHAUSTED if it would be longer
     */
    public static byte[] write(Iterable<Item> items, boolean isVersion1, int maxBytes) {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        List<Item> written = new ArrayList<>();
        try (ZipOutputStream zip = new ZipOutputStream(archive, StandardCharsets.UTF_8)) {
            for (Item item : items) {
                put(zip, item.group() + '/' + item.dataId(), item.content());
                written.add(new Item(item.group(), item.dataId(), NOTHING, item.attributes()));
                if (archive.size() > maxBytes) {
                    throw RegistryException.exhausted("bytes of an archive", maxBytes, "export one group at a time");
                }
            }
            String metadata = isVersion1 ? apps(written) : metadata(written);
            put(zip, isVersion1 ? APPS : ArchiveMetadata.FILE, metadata.getBytes(StandardCharsets.UTF_8));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return archive.toByteArray();
    }

    private static void put(ZipOutputStream zip, String name, byte[] content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content);
        zip.closeEntry();
    }

    private static String metadata(List<Item> items) {
        List<Map<String, String>> all = new ArrayList<>();
        for (Item item : items) {
            Map<String, String> fields = new LinkedHashMap<>();
            fields.put("group", item.group());
            fields.put("dataId", item.dataId());
            fields.put("type", text(item.attributes().type()));
            fields.put("appName", text(item.attributes().app()));
            fields.put("desc", text(item.attributes().description()));
            fields.put("configTags", text(item.attributes().tags()));
            if (!item.attributes().encryptedDataKey().isEmpty()) {
                fields.put("encryptedDataKey", item.attributes().encryptedDataKey());
            }
            all.add(fields);
        }
        return new Dump(DumpSettings.builder().build()).dumpToString(Map.of("metadata", all));
    }

    private static String text(@Nullable String text) {
        return text == null ? "" : text;
    }

    private static String apps(List<Item> items) {
        StringBuilder lines = new StringBuilder();
        for (Item item : items) {
            if (item.attributes().app() != null && !item.attributes().app().isEmpty()) {
                lines.append(appKey(item.group(), item.dataId()))
                        .append('=')
                        .append(ConfigRules.inOneLine(item.attributes().app()))
                        .append("\r\n");
            }
        }
        return lines.toString();
    }

    private static String appKey(String group, String dataId) {
        int dot = dataId.lastIndexOf('.');
        String name = dot < 0 ? dataId : dataId.substring(0, dot) + '~' + dataId.substring(dot + 1);
        return group + '.' + name + ".app";
    }

    /**
     * Reads an archive.
     *
     * @throws RegistryException with INVALID_ARGUMENT if it is damaged, too long or has other content
     */
    public static List<Item> read(byte[] archive) {
        Map<String, byte[]> entries = new LinkedHashMap<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive), StandardCharsets.UTF_8)) {
            int left = MAX_BYTES;
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    continue;
                }
                byte[] content = zip.readNBytes(left + 1);
                left -= content.length;
                if (left < 0) {
                    throw invalid("more than " + MAX_BYTES + " bytes after decompression", "several smaller archives");
                }
                if (entries.size() == MAX_ENTRIES || entries.put(entry.getName(), content) != null) {
                    throw invalid(
                            "too many entries, or two of the name " + entry.getName(),
                            "at most " + MAX_ENTRIES + " different ones");
                }
            }
        } catch (IOException | IllegalArgumentException damaged) {
            throw invalid(String.valueOf(damaged.getMessage()), "a zip file");
        }
        byte[] metadata = entries.remove(ArchiveMetadata.FILE);
        byte[] apps = entries.remove(APPS);
        if (entries.isEmpty()) {
            throw invalid("no configurations", "a zip file with entries group/dataId");
        }
        Map<String, ConfigAttributes.Patch> attributes = metadata != null
                ? ArchiveMetadata.read(new String(metadata, StandardCharsets.UTF_8), entries.keySet())
                : readApps(apps == null ? NOTHING : apps, entries.keySet());
        List<Item> items = new ArrayList<>();
        entries.forEach((name, content) -> {
            int slash = name.indexOf('/');
            if (slash < 0) {
                throw invalid("an entry " + name, "group/dataId");
            }
            items.add(new Item(
                    name.substring(0, slash),
                    name.substring(slash + 1),
                    content,
                    attributes.getOrDefault(name, ConfigAttributes.Patch.NONE)));
        });
        return items;
    }

    static RegistryException invalid(String problem, String expected) {
        return RegistryException.invalid("archive", problem, expected);
    }

    /** The applications of some configurations; other lines are left out. */
    private static Map<String, ConfigAttributes.Patch> readApps(byte[] lines, Set<String> names) {
        Map<String, String> nameByKey = new HashMap<>();
        for (String name : names) {
            int slash = Math.max(0, name.indexOf('/'));
            nameByKey.put(appKey(name.substring(0, slash), name.substring(Math.min(name.length(), slash + 1))), name);
        }
        Map<String, ConfigAttributes.Patch> attributes = new HashMap<>();
        new String(lines, StandardCharsets.UTF_8).lines().forEach(line -> {
            int equals = line.indexOf('=');
            String name = nameByKey.get(line.substring(0, Math.max(0, equals)));
            if (name != null) {
                String app = line.substring(equals + 1).strip();
                attributes.put(name, new ConfigAttributes.Patch(null, app, null, null, null, null, null, ""));
            }
        });
        return attributes;
    }
}
