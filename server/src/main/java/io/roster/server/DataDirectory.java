// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.files.DirectoryLock;
import io.roster.server.files.OwnerHandover;
import io.roster.server.files.PrivateFiles;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.DurableStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A data directory that a server or a command has opened. Used by one thread. */
public final class DataDirectory implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);

    /** The names that servers give their files and directories there. */
    private static final Pattern OWN =
            Pattern.compile("(registry\\.|token\\.key|durable|configs|move\\.plan|member-).*|audit");

    /** A file or directory that only another product has in its data directory, and the name of that product. */
    private static final Map<String, String> OTHERS = Map.of(
            "derby-data", "Nacos",
            "protocol/raft", "Nacos",
            "raft/raft.db", "Consul",
            "member/wal", "etcd",
            "version-2", "ZooKeeper",
            "PG_VERSION", "PostgreSQL");

    private static final String LOCK = "registry.lock";

    private final Path path;
    private @Nullable DirectoryLock lock;
    private @Nullable OwnerHandover handover;
    private String problem = "";

    /** Why a directory is opened. */
    public enum Use {
        /** By a server that stores neither durable data nor its registry. Several of them may share a directory. */
        SERVE_FROM_MEMORY,
        SERVE,
        /** By a server in the default directory, which also starts if the disk has no room for it. */
        SERVE_BY_DEFAULT,
        /** Only reads the durable data, perhaps beside a server. */
        BACK_UP,
        RESTORE,
        RECOVER
    }

    private DataDirectory(Path path) {
        this.path = path;
    }

    /**
     * Checks a directory, and locks it if it will be written.
     *
     * @throws IOException if it cannot be used; the message says why, and what to do
     */
    public static DataDirectory open(Path path, Use use) throws IOException {
        DataDirectory directory = new DataDirectory(path.toAbsolutePath());
        try {
            directory.prepare(use);
        } catch (IOException unusable) {
            throw directory.explained(unusable);
        }
        return directory;
    }

    private void prepare(Use use) throws IOException {
        check(path);
        if (use == Use.SERVE_FROM_MEMORY) {
            return;
        }
        requireReadable(DurableStore.directoryIn(path), Integer.MAX_VALUE);
        requireReadable(path.resolve("configs"), 1);
        if (use == Use.RECOVER) {
            // The lock would create a mistyped directory.
            DurableFiles.existing(path);
        }
        if (use == Use.RESTORE || use == Use.RECOVER) {
            handover = OwnerHandover.prepare(path.resolve(LOCK));
        }
        try {
            lock = use == Use.BACK_UP ? null : DirectoryLock.take(path, LOCK);
        } catch (FileSystemException unwritable) {
            if (use != Use.SERVE_BY_DEFAULT || !lacksOnlyRoom(unwritable)) {
                throw unwritable;
            }
            problem = PrivateFiles.problem(unwritable);
        }
    }

    /**
     * Whether a file could not be created although this user may create it. The JDK has no exception of its own for a
     * full disk, and the free bytes show neither inodes nor quotas.
     */
    private boolean lacksOnlyRoom(FileSystemException failure) {
        Path existing = path;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return failure.getClass() == FileSystemException.class
                && Files.isDirectory(existing)
                && Files.isWritable(existing);
    }

    /** Later checks only ask whether a file exists, and would take an unreadable one for a lost one. */
    private static void requireReadable(Path root, int depth) throws IOException {
        Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), depth, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                return Files.isReadable(file) || Files.notExists(file)
                        ? FileVisitResult.CONTINUE
                        : visitFileFailed(file, new AccessDeniedException(file.toString()));
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                // A subdirectory may be the root of its own file system.
                if (failure instanceof AccessDeniedException && !file.endsWith("lost+found")) {
                    throw failure;
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** The same failure with advice. */
    IOException explained(IOException unusable) {
        String user = userName();
        String text = PrivateFiles.problem(unusable);
        if (Files.isRegularFile(path)) {
            text = path + " is a file (expected: a directory)";
        } else if (unusable instanceof FileSystemException) {
            text += " (expected: a directory that user " + user + " can write; in a container, mount a volume there)";
        }
        if (unusable instanceof AccessDeniedException denied && Files.exists(Path.of(denied.getFile()))) {
            text += ". Run this as the server's user. If that is " + user + ", give it the files: sudo chown -R " + user
                    + ' ' + path;
        }
        return new IOException("data-dir: " + text, unusable);
    }

    /** A container's user may have only a number. */
    private static String userName() {
        try {
            return Files.getOwner(Path.of("/proc/self")).getName();
        } catch (IOException notLinux) {
            return System.getProperty("user.name");
        }
    }

    public Path path() {
        return path;
    }

    /** Why the disk had no room for the default directory or its lock, or empty. */
    String problem() {
        return problem;
    }

    /** Gives what root has restored to the server's user, and releases the lock. */
    @Override
    public void close() throws IOException {
        DirectoryLock held = lock;
        try (held) {
            if (handover != null) {
                handover.complete("{durable*,configs," + LOCK + "}");
            }
        }
    }

    /** Refuses the directory of another product, whose data an operator would expect to see here, unless a server has used it. */
    private static void check(Path directory) throws IOException {
        for (Map.Entry<String, String> other : OTHERS.entrySet()) {
            if (Files.exists(directory.resolve(other.getKey())) && !hasOwnFiles(directory)) {
                throw new IOException(directory + " has the data of " + other.getValue()
                        + ", which Roster cannot read. Choose an empty directory, or one that Roster created");
            }
        }
    }

    private static boolean hasOwnFiles(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            // Other products may have a directory named audit, too.
            return entries.anyMatch(entry -> isOwn(entry) && !entry.endsWith("audit"));
        }
    }

    private static boolean isOwn(Path entry) {
        return OWN.matcher(entry.getFileName().toString()).matches();
    }

    /** Makes it private: earlier versions let every user of the machine read it. */
    void restrict() {
        if (!Files.isDirectory(path)) {
            return;
        }
        try (Stream<Path> entries = Files.list(path)) {
            List<Path> all = entries.toList();
            List<Path> own = all.stream().filter(DataDirectory::isOwn).toList();
            for (Path entry : own) {
                if (!PrivateFiles.isPrivate(entry)) {
                    PrivateFiles.restrictAll(entry);
                }
            }
            // Others may need a directory that also has other files, such as /tmp.
            if (own.size() == all.size()) {
                PrivateFiles.restrict(path);
            }
        } catch (IOException | UncheckedIOException refused) {
            // Everything in it is private nevertheless.
            log.debug("{} keeps its permissions: {}", path, refused.toString());
        }
    }
}
