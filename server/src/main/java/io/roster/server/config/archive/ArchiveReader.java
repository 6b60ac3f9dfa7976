// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static io.roster.server.config.archive.ConfigArchive.invalid;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigCheck;
import io.roster.server.config.ConfigRules;
import io.roster.server.core.model.ServiceName;
import io.roster.server.files.TextBytes;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads an archive as Nacos, people and their packers make it. Used once, by one thread. */
final class ArchiveReader {
    /** All contents take effect together, so they must fit into one change. */
    private static final int MAX_BYTES = ConfigRules.MAX_CONTENT_BYTES;

    private static final Pattern OF_GIT = Pattern.compile("(?s)(.*/)?\\.git(/.*|ignore|keep|attributes|modules)");

    /** Longer than the longest group and dataId in a folder. */
    private static final int MAX_NAME = 1_024;

    private final Map<String, byte[]> entries = new LinkedHashMap<>();
    private final List<ConfigArchive.LeftOut> leftOut = new ArrayList<>();
    private final List<String> gitFiles = new ArrayList<>();
    private final boolean isFromGit;
    private boolean hasFilesOfGit;

    ArchiveReader(byte[] archive) {
        isFromGit = ZipEntries.isFromGit(archive);
        try (ZipEntries zip = new ZipEntries(archive)) {
            addAll(zip);
        } catch (IOException damaged) {
            throw notAZipFile(damaged);
        }
    }

    private void addAll(ZipEntries zip) {
        int left = MAX_BYTES;
        for (int count = 1; zip.hasNext(); count++) {
            int maxBytes = left;
            ZipEntries.Entry entry = Work.run(() -> next(zip, maxBytes));
            Work.keep(entry.content().length + 2L * entry.name().length());
            Work.check();
            left -= entry.content().length;
            if (left < 0) {
                throw invalid("more than " + MAX_BYTES + " bytes after decompression", ConfigArchive.SMALLER);
            } else if (count > 2 * ConfigArchive.MAX_ENTRIES || entries.size() == ConfigArchive.MAX_ENTRIES) {
                throw invalid("too many entries", "at most " + ConfigArchive.MAX_ENTRIES);
            }
            Work.execute(() -> add(entry));
        }
    }

    private static ZipEntries.Entry next(ZipEntries zip, int maxBytes) {
        try {
            return zip.next(maxBytes);
        } catch (IOException damaged) {
            throw notAZipFile(damaged);
        }
    }

    private static RegistryException notAZipFile(IOException damaged) {
        return invalid(String.valueOf(damaged.getMessage()), "a zip file");
    }

    private void add(ZipEntries.Entry entry) {
        String slashed = entry.name().replace('\\', '/');
        String path = slashed.startsWith("./") ? slashed.substring(2) : slashed;
        String name = EntryPaths.decoded(path);
        if (name.length() > MAX_NAME) {
            leaveOut(name, "a name that is too long");
            return;
        } else if (name.isEmpty() || name.endsWith("/")) {
            return;
        }
        hasFilesOfGit |= OF_GIT.matcher(name).matches();
        if (EntryPaths.isJunk(path)) {
            leaveOut(name, "metadata of the operating system that created the archive");
            if (name.endsWith("/.git/HEAD")) {
                gitFiles.add(name);
            }
        } else if (entry.isLink()) {
            leaveOut(name, "a symbolic link");
        } else if (entries.put(name, entry.content()) != null) {
            throw invalid("two entries " + name, "different names");
        }
    }

    private void leaveOut(String name, String reason) {
        leftOut.add(new ConfigArchive.LeftOut(Text.shown(name), reason));
    }

    /** Reads it as Nacos does: each entry group/dataId is a configuration. */
    ConfigArchive.Content asExport() {
        remove(OuterFolder.ofExport(List.copyOf(entries.keySet())));
        // The store rejects a new name of dots.
        return content(items("", false, (group, dataId) -> true), ConfigCheck.Source.STORED, List.of());
    }

    /** Unless it is an export, only some of its files are configurations. It may also hold a dump. */
    ConfigArchive.Content asFiles(ConfigArchive.Target target, BiPredicate<String, String> exists) {
        List<Sentence> warnings = new ArrayList<>();
        OuterFolder folder = outerFolder(target.group(), exists, warnings);
        remove(folder);
        boolean isExport = isExport();
        boolean isFiltered =
                !isExport && (folder.isRepository() || !target.group().isEmpty() || hasOtherFiles());
        List<byte[]> dumps = isFiltered ? removeOtherFiles(target.group(), exists) : List.of();
        UsableItems items = items(target.group(), folder.isRepository(), exists);
        if (items.isEmpty() && dumps.size() > 1) {
            throw invalid(dumps.size() + " database dumps", "one of them; unzip the file");
        } else if (items.isEmpty() && dumps.size() == 1) {
            return new DumpReader(target, exists).read(dumps.get(0));
        } else if (!target.sourceNamespace().isEmpty()) {
            throw RegistryException.invalid("source_namespace", target.sourceNamespace(), "none, except for a dump");
        }
        return content(items, isExport ? ConfigCheck.Source.STORED : ConfigCheck.Source.FILE, warnings);
    }

    private boolean isExport() {
        return entries.containsKey(ConfigArchive.METADATA) || entries.containsKey(ConfigArchive.APPS);
    }

    private OuterFolder outerFolder(String commonGroup, BiPredicate<String, String> exists, List<Sentence> warnings) {
        List<String> paths =
                Stream.concat(entries.keySet().stream(), gitFiles.stream()).toList();
        OuterFolder folder = OuterFolder.of(paths, isFromGit);
        String name = OuterFolder.common(paths);
        if (!commonGroup.isEmpty()) {
            return folder;
        } else if (!folder.isRepository()) {
            if (folder.prefix().isEmpty() && (name.endsWith("-main/") || name.endsWith("-master/"))) {
                warnings.add(ConfigText.READ_AS_GROUP.of(Text.shown(name)));
            }
            return folder;
        }
        String group = name.substring(0, name.length() - 1);
        boolean isGroup = paths.stream().anyMatch(path -> exists.test(group, path.substring(name.length())));
        warnings.add((isGroup ? ConfigText.READ_AS_GROUP : ConfigText.READ_AS_REPOSITORY).of(Text.shown(name)));
        return isGroup ? OuterFolder.NONE : folder;
    }

    /** Without such a sign it may be an export: that of Nacos 1 has no attributes if it has no applications. */
    private boolean hasOtherFiles() {
        FileFilter filter = new FileFilter("");
        return isFromGit
                || hasFilesOfGit
                || entries.entrySet().stream()
                        .anyMatch(entry -> Work.run(() -> {
                            String[] parts = entry.getKey().split("/", 2);
                            return filter.of(parts[0], parts.length > 1) != FileFilter.Verdict.CONFIGURATION
                                    || ConfigArchive.isDump(entry.getKey(), entry.getValue());
                        }));
    }

    private void remove(OuterFolder folder) {
        Map<String, byte[]> all = new LinkedHashMap<>(entries);
        entries.clear();
        all.forEach(
                (name, content) -> entries.put(name.substring(folder.prefix().length()), content));
    }

    /** Returns the database dumps among them. */
    private List<byte[]> removeOtherFiles(String commonGroup, BiPredicate<String, String> exists) {
        byte[] patterns = entries.remove(FileFilter.IGNORE_FILE);
        FileFilter filter = new FileFilter(patterns == null ? "" : text(FileFilter.IGNORE_FILE, patterns));
        List<byte[]> dumps = new ArrayList<>();
        new LinkedHashMap<>(entries).forEach((name, content) -> {
            Work.check();
            FileFilter.Verdict verdict = Work.run(() -> filter.of(name, false));
            if (verdict != FileFilter.Verdict.CONFIGURATION
                    && !Work.run(() -> wasImported(name, verdict, commonGroup, exists))) {
                leaveOut(name, verdict.reason());
                entries.remove(name);
            } else if (Work.run(() -> ConfigArchive.isDump(name, content))) {
                leaveOut(name, "a database dump; import it on its own");
                entries.remove(name);
                dumps.add(content);
            }
        });
        return dumps;
    }

    /** With a common group, no release has imported hidden files and READMEs. */
    private static boolean wasImported(
            String path, FileFilter.Verdict verdict, String commonGroup, BiPredicate<String, String> exists) {
        String[] parts = path.split("/", -1);
        return commonGroup.isEmpty()
                ? verdict != FileFilter.Verdict.EXCLUDED && parts.length == 2 && exists.test(parts[0], parts[1])
                : verdict == FileFilter.Verdict.USUAL && exists.test(commonGroup, parts[parts.length - 1]);
    }

    /** @param commonGroup the group of all entries, at any depth; empty if their directories are the groups */
    private UsableItems items(String commonGroup, boolean hasDefaultGroup, BiPredicate<String, String> exists) {
        boolean isExport = isExport();
        byte[] metadata = entries.remove(ConfigArchive.METADATA);
        Map<String, String> apps = apps(entries.remove(ConfigArchive.APPS));
        Map<String, ConfigAttributes.Patch> listed =
                metadata == null ? null : ArchiveMetadata.read(text(ConfigArchive.METADATA, metadata));
        UsableItems items = new UsableItems(exists, leftOut);
        entries.forEach((name, content) -> {
            String[] parts = Work.run(() -> name.split("/", -1));
            ConfigAttributes.Patch attributes = listed == null ? ConfigAttributes.Patch.NONE : listed.remove(name);
            if (commonGroup.isEmpty() && parts.length != 2 && !(parts.length == 1 && hasDefaultGroup)) {
                leaveOut(name, "not group/dataId");
            } else if (attributes == null) {
                leaveOut(name, ConfigArchive.LeftOut.NOT_LISTED);
            } else {
                String group = parts.length == 1 ? ServiceName.DEFAULT_GROUP : parts[0];
                String dataId = parts[parts.length - 1];
                String app = apps.getOrDefault(ConfigArchive.appKey(group, dataId), attributes.app());
                items.add(
                        name,
                        item(commonGroup.isEmpty() ? group : commonGroup, dataId, content, attributes, app),
                        isText(content, isExport));
            }
        });
        if (listed != null) {
            listed.keySet().forEach(name -> leaveOut(name, ConfigArchive.LeftOut.ONLY_LISTED));
        }
        return items;
    }

    private ConfigArchive.Content content(UsableItems items, ConfigCheck.Source source, List<Sentence> warnings) {
        if (items.isEmpty() && !leftOut.isEmpty() && leftOut.stream().allMatch(ConfigArchive.LeftOut::isBlank)) {
            throw invalid(leftOut.get(0).name() + " is blank", "at least a comment");
        } else if (items.isEmpty()) {
            throw invalid(
                    leftOut.isEmpty() ? "no configurations" : "only " + leftOut.get(0),
                    "a zip file with entries group/dataId, or an import with a group for all files");
        }
        return items.content(source, warnings, Sentence.EMPTY);
    }

    private static ConfigArchive.Item item(
            String group, String dataId, byte[] content, ConfigAttributes.Patch given, @Nullable String app) {
        String type = given.type() == null ? ConfigRules.typeOf(dataId) : ConfigRules.usualType(given.type());
        return new ConfigArchive.Item(
                group, dataId, content, given.with(ConfigAttribute.TYPE, type).with(ConfigAttribute.APP, app));
    }

    /**
     * Clients cannot read other bytes: they would ask again without a pause. A file with zeros is probably in UTF-16, but
     * an export has them only if they were published.
     */
    private static boolean isText(byte[] content, boolean isExport) {
        return Utf8.isWellFormed(content) && (isExport || !Bytes.contains(content, (byte) 0));
    }

    private static String text(String name, byte[] content) {
        // The buffer takes up to three bytes for each character, and the string takes two.
        Work.checkRoomFor(5L * content.length);
        String text = Work.run(() -> decode(name, content));
        Work.keep(text);
        return text;
    }

    private static String decode(String name, byte[] content) {
        try {
            return TextBytes.decode(content);
        } catch (IOException malformed) {
            throw invalid(name + " is not UTF-8 text", "this file saved as UTF-8");
        }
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
