// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static io.roster.server.config.archive.ConfigArchive.invalid;

import com.google.common.base.Utf8;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigRules;
import io.roster.server.text.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads an archive as Nacos, people and their packers make it. Used once, by one thread. */
final class ArchiveReader {
    /** All contents take effect together, so they must fit into one change. */
    private static final int MAX_BYTES = ConfigRules.MAX_CONTENT_BYTES;

    /** What systems and their packers add by themselves. */
    private static final Pattern JUNK =
            Pattern.compile("(?is)(.*/)?(__MACOSX/.*|\\.git/.*|\\.DS_Store|\\._[^/]*|desktop\\.ini|Thumbs\\.db)");

    private static final Pattern HIDDEN_OR_README =
            Pattern.compile("(?i)(^|/)(\\.[^./]|readme(\\.(md|txt|adoc|rst))?$)");

    /** Longer than the longest group and dataId in a folder. */
    private static final int MAX_NAME = 1_024;

    private final Map<String, byte[]> entries = new LinkedHashMap<>();
    private final List<ConfigArchive.LeftOut> leftOut = new ArrayList<>();
    private final String commonGroup;

    /** @param commonGroup the group of all entries, at any depth; empty if their directories are the groups */
    ArchiveReader(byte[] archive, String commonGroup) {
        this.commonGroup = commonGroup;
        ZipEntries zip = new ZipEntries(archive);
        try {
            int left = MAX_BYTES;
            int count = 0;
            while (zip.hasNext()) {
                ZipEntries.Entry entry = zip.next(left);
                left -= entry.content().length;
                if (left < 0) {
                    throw invalid("more than " + MAX_BYTES + " bytes after decompression", "several smaller archives");
                } else if (++count > 2 * ConfigArchive.MAX_ENTRIES || entries.size() == ConfigArchive.MAX_ENTRIES) {
                    throw invalid("too many entries", "at most " + ConfigArchive.MAX_ENTRIES);
                }
                add(entry.name(), entry.content());
            }
        } catch (IOException damaged) {
            throw invalid(String.valueOf(damaged.getMessage()), "a zip file");
        }
    }

    private void add(String path, byte[] content) {
        String slashed = path.replace('\\', '/');
        String name = slashed.startsWith("./") ? slashed.substring(2) : slashed;
        if (name.length() > MAX_NAME) {
            leaveOut(name, "a name that is too long");
        } else if (name.isEmpty() || name.endsWith("/")) {
            return;
        } else if (JUNK.matcher(name).matches()) {
            leaveOut(name, "a file of the system that has packed it");
        } else if (entries.put(name, content) != null) {
            throw invalid("two entries " + name, "different names");
        }
    }

    private void leaveOut(String name, String reason) {
        leftOut.add(new ConfigArchive.LeftOut(Text.shown(name), reason));
    }

    ConfigArchive.Content content() {
        removeOuterFolder();
        byte[] metadata = entries.remove(ConfigArchive.METADATA);
        Map<String, String> apps = apps(entries.remove(ConfigArchive.APPS));
        Map<String, ConfigAttributes.Patch> listed =
                metadata == null ? null : ArchiveMetadata.read(text(ConfigArchive.METADATA, metadata));
        List<ConfigArchive.Item> items = new ArrayList<>();
        entries.forEach((name, content) -> {
            String[] parts = name.split("/", -1);
            ConfigAttributes.Patch attributes = listed == null ? ConfigAttributes.Patch.NONE : listed.remove(name);
            if (parts.length != 2 && commonGroup.isEmpty()) {
                leaveOut(name, "not group/dataId");
            } else if (listed == null
                    && !commonGroup.isEmpty()
                    && HIDDEN_OR_README.matcher(name).find()) {
                leaveOut(name, "not a configuration");
            } else if (attributes == null) {
                leaveOut(name, ConfigArchive.LeftOut.NOT_LISTED);
            } else {
                items.add(item(name, parts[0], parts[parts.length - 1], content, attributes, apps));
            }
        });
        if (listed != null) {
            listed.keySet().forEach(name -> leaveOut(name, ConfigArchive.LeftOut.ONLY_LISTED));
        }
        if (items.isEmpty()) {
            throw invalid(
                    leftOut.isEmpty() ? "no configurations" : "only " + leftOut.get(0),
                    "a zip file with entries group/dataId, or an import with a group for all files");
        }
        return new ConfigArchive.Content(items, leftOut);
    }

    /** People pack the folder of an export, not what it contains. */
    private void removeOuterFolder() {
        String first = entries.keySet().stream().findFirst().orElse("");
        String folder = first.substring(0, first.indexOf('/') + 1);
        boolean isOuter = !folder.isEmpty()
                && entries.keySet().stream().allMatch(name -> name.startsWith(folder))
                && (entries.containsKey(folder + ConfigArchive.METADATA)
                        || entries.containsKey(folder + ConfigArchive.APPS)
                        || entries.keySet().stream().allMatch(name -> name.indexOf('/', folder.length()) > 0));
        if (isOuter) {
            Map<String, byte[]> inner = new LinkedHashMap<>(entries);
            entries.clear();
            inner.forEach((name, content) -> entries.put(name.substring(folder.length()), content));
        }
    }

    private ConfigArchive.Item item(
            String name,
            String group,
            String dataId,
            byte[] content,
            ConfigAttributes.Patch given,
            Map<String, String> apps) {
        if (text(name, content).isBlank()) {
            throw invalid(name + " is blank", "a content");
        }
        String type = given.type() == null ? ConfigRules.typeOf(dataId) : ConfigRules.usualType(given.type());
        String app = apps.getOrDefault(ConfigArchive.appKey(group, dataId), given.app());
        return new ConfigArchive.Item(
                commonGroup.isEmpty() ? group : commonGroup,
                dataId,
                content,
                new ConfigAttributes.Patch(
                        type, app, given.tags(), given.description(), null, null, null, given.encryptedDataKey()));
    }

    /** Clients cannot read other bytes: they would ask again without a pause. Without a byte order mark. */
    private static String text(String name, byte[] content) {
        String text = new String(content, StandardCharsets.UTF_8);
        if (!Utf8.isWellFormed(content) || text.indexOf('\0') >= 0) {
            throw invalid(name + " is no text in UTF-8", "this file saved as UTF-8");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** The applications by their keys; see {@link ConfigArchive#APPS}. */
    private static Map<String, String> apps(byte @Nullable [] lines) {
        Map<String, String> apps = new HashMap<>();
        if (lines != null) {
            text(ConfigArchive.APPS, lines)
                    .lines()
                    .map(line -> line.split("=", 2))
                    .filter(pair -> pair.length == 2)
                    .limit(ConfigArchive.MAX_ENTRIES)
                    .forEach(pair -> apps.put(pair[0].strip(), pair[1].strip()));
        }
        return apps;
    }
}
