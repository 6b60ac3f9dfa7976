// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import com.google.protobuf.ByteString;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.config.archive.FileFilter;
import io.roster.server.config.archive.FileFilter.Verdict;
import io.roster.server.core.model.ServiceName;
import io.roster.server.files.TextBytes;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configurations in a directory, one for each file. A file that cannot be read is an error and is never skipped: a
 * missing file can delete its configuration. Immutable once read.
 */
final class ConfigDirectory {

    /** As in an archive. Directories and skipped files count too, which bounds the walk. */
    private static final int MAX_ENTRIES = 10_000;

    /** Also ends a cycle of symbolic links. */
    private static final int MAX_DEPTH = 16;

    /** Kubernetes replaces this link to change all files of a mounted ConfigMap or Secret at once. */
    private static final String MOUNTED_DATA = "..data";

    private final Path directory;
    private final Path root;
    private final String group;
    private final UsualFiles usualFiles;
    private final Map<String, Entry> entries = new TreeMap<>();
    private final List<ConfigArchive.LeftOut> leftOut = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final Map<String, Path> skippedUsual = new TreeMap<>();

    /** The path below the directory for each real path. */
    private final Map<Path, String> directories = new LinkedHashMap<>();

    private FileFilter filter = new FileFilter("");
    private @Nullable ByteString metadata;
    private int visited;
    private int bytes;

    /**
     * One file.
     *
     * @param file its path, for messages
     */
    record Entry(Path file, String group, String dataId, ByteString bytes) {

        String content() {
            return bytes.toStringUtf8();
        }
    }

    /** What becomes of the usual files of a repository, such as LICENSE. */
    enum UsualFiles {
        SKIP,
        READ
    }

    private ConfigDirectory(Path directory, Path root, String group, UsualFiles usualFiles) {
        this.directory = directory;
        this.root = root;
        this.group = group;
        this.usualFiles = usualFiles;
    }

    /**
     * Reads a directory without the files that {@link FileFilter} skips.
     *
     * @param group the group of all files, at any depth. If it is empty, each subdirectory is a group, and the other
     *     files are in the default group.
     * @throws CommandException if there are no configurations, or if a file cannot be read
     */
    static ConfigDirectory read(Path directory, String group, UsualFiles usualFiles) throws IOException {
        Path root = directory.toRealPath();
        if (directory.toString().isEmpty() || !Files.isDirectory(root)) {
            throw new CommandException("'" + directory + "' is not a directory");
        }
        ConfigDirectory read = new ConfigDirectory(directory, root, group, usualFiles);
        Path mounted = root.resolve(MOUNTED_DATA);
        Path top = Files.isSymbolicLink(mounted) ? read.target(mounted, directory.resolve(MOUNTED_DATA)) : root;
        if (Files.exists(top.resolve(FileFilter.IGNORE_FILE), LinkOption.NOFOLLOW_LINKS)) {
            Path shown = directory.resolve(FileFilter.IGNORE_FILE);
            read.filter = filter(shown, read.content(read.target(top.resolve(FileFilter.IGNORE_FILE), shown), shown));
        }
        read.addAll(top, directory, "", 0);
        if (!top.equals(root) && !top.equals(mounted.toRealPath())) {
            throw new CommandException(directory + " changed while it was read; try again");
        }
        if (read.entries.isEmpty()) {
            throw new CommandException(directory + " has no configurations. Add one file for each configuration");
        }
        return read;
    }

    /**
     * At least one, sorted by group and name. Each has a valid group and name, and text that is not blank.
     *
     * @throws CommandException with all files that cannot be configurations
     */
    List<Entry> entries() {
        if (!problems.isEmpty()) {
            throw new CommandException(String.join("; ", problems));
        }
        return uncheckedEntries();
    }

    /** The same with the files that cannot be configurations, for a server that judges them. */
    List<Entry> uncheckedEntries() {
        return List.copyOf(entries.values());
    }

    /** The skipped files, except hidden ones. */
    List<ConfigArchive.LeftOut> leftOut() {
        return List.copyOf(leftOut);
    }

    /** The usual files that were skipped, by the GROUP/NAME that they would have. */
    Map<String, Path> skippedUsual() {
        return Collections.unmodifiableMap(skippedUsual);
    }

    /** The file {@link ConfigArchive#METADATA} of an unpacked export, or null. */
    @Nullable
    ByteString metadata() {
        return metadata;
    }

    /** The real paths of the directories that were read. */
    Set<Path> directories() {
        return Collections.unmodifiableSet(directories.keySet());
    }

    /** Whether a real path could be or contain a configuration of this directory, if it existed. */
    boolean wouldRead(Path path, boolean isDirectory) {
        for (Path above = path; above != null; above = above.getParent()) {
            String prefix = directories.get(above);
            if (prefix != null) {
                String rest = above.relativize(path).toString().replace('\\', '/');
                Verdict verdict = rest.isEmpty() ? Verdict.CONFIGURATION : verdict(prefix + rest, isDirectory);
                return verdict == Verdict.CONFIGURATION || verdict == Verdict.USUAL;
            }
        }
        return isDirectory && root.startsWith(path);
    }

    private static FileFilter filter(Path file, ByteString patterns) {
        try {
            return new FileFilter(TextBytes.decode(patterns.toByteArray()));
        } catch (IOException malformed) {
            throw new CommandException(file + " has another encoding (expected: UTF-8)");
        } catch (RegistryException unsupported) {
            throw new CommandException(unsupported.text());
        }
    }

    private Verdict verdict(String path, boolean isDirectory) {
        try {
            return filter.of(path, isDirectory);
        } catch (RegistryException tooCostly) {
            throw new CommandException(tooCostly.text());
        }
    }

    /** @param prefix the path of the parent below the directory: empty, or with a slash at its end */
    private void addAll(Path parent, Path shownParent, String prefix, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new CommandException(
                    shownParent + " is too deep (expected: at most " + MAX_DEPTH + " levels, and no cycle of links)");
        }
        directories.putIfAbsent(parent, prefix);
        for (Path child : children(parent)) {
            String name = child.getFileName().toString();
            Path shown = shownParent.resolve(child.getFileName());
            boolean isDirectory = Files.isDirectory(child);
            Verdict verdict = verdict(prefix + name, isDirectory);
            if (depth == 0 && name.equals(ConfigArchive.METADATA)) {
                metadata = content(target(child, shown), shown);
            } else if (verdict == Verdict.CONFIGURATION && isDirectory) {
                addAll(target(child, shown), shown, prefix + name + '/', depth + 1);
            } else if (verdict == Verdict.CONFIGURATION) {
                add(target(child, shown), shown, group(shown, depth), name);
            } else if (verdict == Verdict.USUAL && (depth <= 1 || !group.isEmpty())) {
                addUsual(child, shown, group(shown, depth), name);
            } else if (verdict != Verdict.HIDDEN) {
                leftOut.add(new ConfigArchive.LeftOut(shown.toString(), verdict.reason()));
            }
        }
    }

    private void addUsual(Path file, Path shown, String ofFile, String name) throws IOException {
        if (usualFiles == UsualFiles.READ) {
            add(target(file, shown), shown, ofFile, name);
        } else {
            skippedUsual.put(ofFile + '/' + name, shown);
            leftOut.add(new ConfigArchive.LeftOut(shown.toString(), Verdict.USUAL.reason()));
        }
    }

    private List<Path> children(Path parent) throws IOException {
        try (Stream<Path> all = Files.list(parent)) {
            List<Path> children = all.limit(MAX_ENTRIES + 1).sorted().toList();
            visited += children.size();
            if (visited > MAX_ENTRIES) {
                throw new CommandException(directory + " has too many files (expected: at most " + MAX_ENTRIES + ')');
            }
            return children;
        } catch (UncheckedIOException unreadable) {
            throw new IOException(parent + " cannot be listed", unreadable);
        }
    }

    /** Follows links. One in a pull request must not publish or print other files of the machine that checks it. */
    private Path target(Path path, Path shown) throws IOException {
        if (Files.isSymbolicLink(path) && !Files.exists(path)) {
            throw new CommandException(shown + " is a broken symbolic link");
        }
        Path target = path.toRealPath();
        if (!target.startsWith(root) || target.startsWith(root.resolve(".git"))) {
            throw new CommandException(
                    shown + " links to " + target + " (expected: a file within " + directory + ", outside .git)");
        }
        return target;
    }

    private String group(Path shown, int depth) {
        if (!group.isEmpty()) {
            return group;
        }
        if (depth > 1) {
            throw new CommandException(
                    shown + " is too deep (expected: NAME or GROUP/NAME, or --group to put all files in one group)");
        }
        return depth == 0
                ? ServiceName.DEFAULT_GROUP
                : shown.getName(shown.getNameCount() - 2).toString();
    }

    private void add(Path file, Path shown, String ofFile, String name) throws IOException {
        Entry entry = new Entry(shown, ofFile, name, content(file, shown));
        check(entry);
        Entry other = entries.put(ofFile + '/' + name, entry);
        if (other != null) {
            throw new CommandException(other.file() + " and " + shown + " are both " + ofFile + '/' + name);
        }
    }

    private void check(Entry entry) {
        try {
            ConfigRules.key("", entry.group(), entry.dataId());
        } catch (RegistryException invalid) {
            problems.add(entry.file() + ": " + invalid.getMessage());
            return;
        }
        String text = entry.content();
        // UTF-16 without a byte order mark is valid UTF-8 with zeros.
        if (!entry.bytes().isValidUtf8() || text.indexOf('\0') >= 0) {
            problems.add(entry.file() + " has another encoding (expected: UTF-8)");
        } else if (text.replace('\uFEFF', ' ').isBlank()) {
            problems.add(entry.file() + " is blank (expected: at least a comment)");
        }
    }

    private ByteString content(Path file, Path shown) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new CommandException(shown + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(ConfigRules.MAX_CONTENT_BYTES - bytes + 1);
            bytes += content.length;
            if (bytes > ConfigRules.MAX_CONTENT_BYTES) {
                throw new CommandException(directory + " is too large (expected: at most 10 MiB in all files)");
            }
            return ByteString.copyFrom(content);
        }
    }
}
