// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives the files that root writes in another user's directory to that user. Used by one thread. */
public final class OwnerHandover {

    private static final int ROOT = 0;

    private final Path directory;

    /** The directory itself, or its nearest parent that existed before. */
    private final Path existing;

    private final int user;
    private final int group;

    private OwnerHandover(Path directory, Path existing, Path model) throws IOException {
        this.directory = directory;
        this.existing = existing;
        this.user = attribute(model, "uid");
        this.group = attribute(model, "gid");
    }

    /**
     * Finds the user before anything is written.
     *
     * @param marker an absolute path in the directory. If that file exists, it shows who uses the directory: the root of
     *     a volume may belong to root, and be writable by a group.
     * @return null unless this process runs as root, and the directory is another user's
     */
    public static @Nullable OwnerHandover prepare(Path marker) throws IOException {
        if (!"root".equals(System.getProperty("user.name"))
                || !marker.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return null;
        }
        Path directory = Objects.requireNonNull(marker.getParent());
        Path existing = directory;
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        Path model = Files.exists(marker) && attribute(marker, "uid") != ROOT ? marker : existing.toRealPath();
        return attribute(model, "uid") == ROOT ? null : new OwnerHandover(directory, existing, model);
    }

    /** Hands over the new directories, and the entries that match a glob, with everything in them. */
    public void complete(String glob) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            for (Path entry : entries) {
                try (Stream<Path> files = Files.walk(entry)) {
                    // Directories come last, so that the user cannot replace an entry meanwhile.
                    for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                        give(file);
                    }
                }
            }
        }
        for (Path created = directory;
                !created.equals(existing);
                created = Objects.requireNonNull(created.getParent())) {
            give(created);
        }
    }

    /** The user could have linked to any file of root, so neither kind of link is followed. */
    private void give(Path file) throws IOException {
        boolean isHardLink = !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS) && attribute(file, "nlink") > 1;
        if (attribute(file, "uid") == ROOT && !isHardLink) {
            Files.setAttribute(file, "unix:uid", user, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(file, "unix:gid", group, LinkOption.NOFOLLOW_LINKS);
        }
    }

    private static int attribute(Path file, String name) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
    }
}
