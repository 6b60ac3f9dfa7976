// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.cache;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A directory of files that only its owner can use. Files are replaced atomically and begin with a checksum, so several
 * processes can share it. It blocks; confined to the thread of its {@link LocalCache}.
 */
final class CacheDirectory {
    /** Beyond this, the oldest files are deleted: an application may look up ever new names. */
    static final int MAX_FILES = 10_000;

    private final Path directory;
    private final int maxFiles;

    /** The names that this client has written last. Pruning spares them: with a clock that was set back, they look oldest. */
    private final Set<String> written = new LinkedHashSet<>();

    private long writes;

    CacheDirectory(Path directory) {
        this(directory, MAX_FILES);
    }

    CacheDirectory(Path directory, int maxFiles) {
        this.maxFiles = maxFiles;
        this.directory = directory;
    }

    /** Null if there is no such file. */
    @Nullable
    Saved<byte[]> read(String name) throws IOException {
        Path file = directory.resolve(name);
        if (!Files.exists(file)) {
            return null;
        }
        requirePrivate();
        byte[] all = Files.readAllBytes(file);
        byte[] content = Arrays.copyOfRange(all, Math.min(Long.BYTES, all.length), all.length);
        if (all.length < Long.BYTES || ByteBuffer.wrap(all).getLong() != checksum(name, content)) {
            throw new IOException(file + " is damaged");
        }
        return new Saved<>(content, Files.getLastModifiedTime(file).toInstant());
    }

    void write(String name, Saved<byte[]> saved) throws IOException {
        create();
        requirePrivate();
        byte[] all = ByteBuffer.allocate(Long.BYTES + saved.value().length)
                .putLong(checksum(name, saved.value()))
                .put(saved.value())
                .array();
        // The JDK creates temporary files for their owner only.
        Path next = Files.createTempFile(directory, name, ".tmp");
        try {
            Files.write(next, all, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
            Files.setLastModifiedTime(next, FileTime.from(saved.at()));
            Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
        written.remove(name);
        written.add(name);
        if (written.size() > maxFiles) {
            written.remove(written.iterator().next());
        }
        if (writes++ % Math.max(1, maxFiles / 10) == 0) {
            prune();
        }
    }

    /** Deletes the files whose names begin with a prefix. */
    void delete(String prefix) throws IOException {
        if (Files.isDirectory(directory)) {
            requirePrivate();
            for (Path file : files()) {
                if (file.getFileName().toString().startsWith(prefix)) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    private void create() throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        if (isPosix()) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            return;
        }
        AclFileAttributeView acl =
                Files.getFileAttributeView(Files.createDirectories(directory), AclFileAttributeView.class);
        if (acl != null) {
            acl.setAcl(List.of(AclEntry.newBuilder()
                    .setType(AclEntryType.ALLOW)
                    .setPrincipal(acl.getOwner())
                    .setPermissions(AclEntryPermission.values())
                    .setFlags(AclEntryFlag.FILE_INHERIT)
                    .build()));
        }
    }

    /** Another user could plant a configuration. The group may write: Kubernetes sets that on volumes with fsGroup. */
    private void requirePrivate() throws IOException {
        if (Files.isSymbolicLink(directory)) {
            throw new IOException(directory + " is a symbolic link");
        }
        if (isPosix()) {
            var ownerOnly = PosixFilePermissions.fromString("rwx------");
            var present = Files.getPosixFilePermissions(directory);
            if (present.contains(PosixFilePermission.OTHERS_WRITE)) {
                throw new IOException(directory + " is writable by all users");
            }
            if (!ownerOnly.containsAll(present)) {
                // This fails if the directory belongs to another user.
                Files.setPosixFilePermissions(directory, ownerOnly);
            }
        }
    }

    private boolean isPosix() {
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private void prune() throws IOException {
        List<Path> files = files();
        if (files.size() > maxFiles) {
            Map<Path, Long> times = files.stream()
                    .filter(file -> !written.contains(file.getFileName().toString()))
                    .collect(
                            Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
            for (var oldest : times.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .limit(files.size() - maxFiles)
                    .toList()) {
                Files.deleteIfExists(oldest.getKey());
            }
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static long checksum(String name, byte[] content) {
        CRC32 sum = new CRC32();
        sum.update(name.getBytes(StandardCharsets.UTF_8));
        sum.update(content);
        return sum.getValue();
    }
}
