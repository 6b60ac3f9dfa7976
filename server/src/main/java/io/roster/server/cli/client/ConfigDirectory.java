// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import com.google.protobuf.ByteString;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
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

    /** Documentation, and what editors, merges and file managers leave behind. */
    private static final Pattern SKIPPED = Pattern.compile(
            "(?i)readme(\\.(md|txt|adoc|rst))?|thumbs\\.db|desktop\\.ini|__MACOSX|lost\\+found|#.*#|.*~|.*\\.(orig|rej)");

    private final Path directory;
    private final Path root;
    private final String group;
    private final Map<String, Entry> entries = new TreeMap<>();
    private final List<ConfigArchive.LeftOut> leftOut = new ArrayList<>();
    private @Nullable ByteString metadata;
    private int visited;
    private int bytes;

    /**
     * One file, with a valid group and name.
     *
     * @param file its path, for messages
     * @param content not blank
     */
    record Entry(Path file, String group, String dataId, String content) {}

    private ConfigDirectory(Path directory, Path root, String group) {
        this.directory = directory;
        this.root = root;
        this.group = group;
    }

    /**
     * Reads a directory without its hidden files.
     *
     * @param group the group of all files, at any depth. If it is empty, each subdirectory is a group, and the other
     *     files are in the default group.
     * @throws CommandException if there are no configurations, or if a file cannot be one
     */
    static ConfigDirectory read(Path directory, String group) throws IOException {
        Path root = directory.toRealPath();
        if (directory.toString().isEmpty() || !Files.isDirectory(root)) {
            throw new CommandException("'" + directory + "' is not a directory");
        }
        ConfigDirectory read = new ConfigDirectory(directory, root, group);
        Path mounted = root.resolve(MOUNTED_DATA);
        Path top = Files.isSymbolicLink(mounted) ? read.target(mounted, directory.resolve(MOUNTED_DATA)) : root;
        read.addAll(top, directory, 0);
        if (!top.equals(root) && !top.equals(mounted.toRealPath())) {
            throw new CommandException(directory + " changed while it was read; try again");
        }
        if (read.entries.isEmpty()) {
            throw new CommandException(directory + " has no configurations (expected: a file for each)");
        }
        return read;
    }

    /** At least one, sorted by group and name. */
    List<Entry> entries() {
        return List.copyOf(entries.values());
    }

    /** The skipped files, except hidden ones. */
    List<ConfigArchive.LeftOut> leftOut() {
        return List.copyOf(leftOut);
    }

    /** The file {@link ConfigArchive#METADATA} of an unpacked export, or null. */
    @Nullable
    ByteString metadata() {
        return metadata;
    }

    private void addAll(Path parent, Path shownParent, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new CommandException(
                    shownParent + " is too deep (expected: at most " + MAX_DEPTH + " levels, and no cycle of links)");
        }
        for (Path child : children(parent)) {
            String name = child.getFileName().toString();
            Path shown = shownParent.resolve(child.getFileName());
            if (name.startsWith(".")) {
                if (depth == 0 && name.equals(ConfigArchive.METADATA)) {
                    metadata = content(target(child, shown), shown);
                }
            } else if (SKIPPED.matcher(name).matches()) {
                leftOut.add(new ConfigArchive.LeftOut(shown.toString(), "not a configuration"));
            } else if (Files.isDirectory(child)) {
                addAll(target(child, shown), shown, depth + 1);
            } else {
                add(target(child, shown), shown, group(shown, depth), name);
            }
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
        try {
            ConfigRules.key("", ofFile, name);
        } catch (RegistryException invalid) {
            throw new CommandException(shown + ": " + invalid.getMessage());
        }
        ByteString content = content(file, shown);
        String text = content.toStringUtf8();
        // UTF-16 without a byte order mark is valid UTF-8 with zeros.
        if (!content.isValidUtf8() || text.indexOf('\0') >= 0) {
            throw new CommandException(shown + " has another encoding (expected: UTF-8)");
        }
        if (text.replace('\uFEFF', ' ').isBlank()) {
            throw new CommandException(shown + " is blank (expected: a content, if only a comment)");
        }
        Entry other = entries.put(ofFile + '/' + name, new Entry(shown, ofFile, name, text));
        if (other != null) {
            throw new CommandException(other.file() + " and " + shown + " are both " + ofFile + '/' + name);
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
