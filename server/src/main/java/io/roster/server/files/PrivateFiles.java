// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files and directories that only their owner can use (modes 0600 and 0700). On file systems without POSIX permissions, they are
 * like all others. Thread: any.
 */
public final class PrivateFiles {

    private static final Logger log = LoggerFactory.getLogger(PrivateFiles.class);

    private static final Set<PosixFilePermission> OWNER =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    private static final Set<PosixFilePermission> OWNER_OF_DIRECTORY =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);

    private PrivateFiles() {}

    /** The attributes with which a private file is created. They have no effect on an existing file. */
    public static FileAttribute<?>[] attributes() {
        return attributes(OWNER);
    }

    private static FileAttribute<?>[] attributes(Set<PosixFilePermission> permissions) {
        return isPosix()
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
                : new FileAttribute<?>[0];
    }

    /** Creates a directory and its missing parents. Existing ones stay as they are. */
    public static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, attributes(OWNER_OF_DIRECTORY));
    }

    /** Opens a file for writing and creates it if it does not exist. */
    public static FileChannel open(Path file, OpenOption... more) throws IOException {
        Set<OpenOption> options = new HashSet<>(Set.of(more));
        options.add(StandardOpenOption.CREATE);
        options.add(StandardOpenOption.WRITE);
        return FileChannel.open(file, options, attributes());
    }

    /** Creates a file or replaces its content. */
    public static void write(Path file, byte[] content, OpenOption... more) throws IOException {
        try (FileChannel channel = open(file, more)) {
            channel.truncate(0);
            FileSlices.write(channel, content, 0, content.length);
        }
    }

    /** Takes the permissions of everybody but the owner away. The file or directory may vanish meanwhile. */
    public static void restrict(Path file) throws IOException {
        if (!isPosix()) {
            return;
        }
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.retainAll(OWNER_OF_DIRECTORY)) {
                Files.setPosixFilePermissions(file, permissions);
            }
        } catch (NoSuchFileException vanished) {
            log.debug("{} does not exist any more", file);
        }
    }

    /**
     * Restricts a directory with everything in it. The directory is the last one, so an interrupted call can be noticed and repeated.
     * If the file system refuses it, this is only logged.
     */
    public static void restrictAll(Path directory) {
        try {
            // It may be a link to another disk; links in it are not followed.
            Files.walkFileTree(directory.toRealPath(), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    if (!attributes.isSymbolicLink()) {
                        restrict(file);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    if (failure instanceof NoSuchFileException) {
                        return FileVisitResult.CONTINUE;
                    }
                    throw failure;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure)
                        throws IOException {
                    restrict(visited);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException refused) {
            log.warn("other users of this machine may be able to read {}: {}", directory, refused.toString());
        }
    }

    /** Whether only the owner can use a file or directory. */
    public static boolean isPrivate(Path file) throws IOException {
        return !isPosix() || OWNER_OF_DIRECTORY.containsAll(Files.getPosixFilePermissions(file));
    }

    private static boolean isPosix() {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    }

    /**
     * Gives a complete file its name, also on the disk. The caller deletes the former name.
     *
     * @throws FileAlreadyExistsException if another file has the name
     */
    public static void publish(Path complete, Path name) throws IOException {
        try {
            // An atomic move would replace another file.
            Files.createLink(name, complete);
        } catch (UnsupportedOperationException | FileSystemException noLink) {
            Files.move(complete, name);
        }
        forceDirectoryOf(name);
    }

    /** Forces the names in the directory of a file to the disk. Windows cannot do that. */
    public static void forceDirectoryOf(Path file) throws IOException {
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
                directory.force(true);
            }
        }
    }

    /** Why a file cannot be used, in words. The messages of the JDK often have only its name. */
    public static String problem(IOException failure) {
        String reason = failure instanceof NoSuchFileException
                ? ": no such file or directory"
                : failure instanceof AccessDeniedException
                        ? ": permission denied"
                        : failure instanceof FileAlreadyExistsException ? ": already exists" : "";
        return failure.getMessage() + reason;
    }
}
