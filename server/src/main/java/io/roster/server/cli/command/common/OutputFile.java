// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A file or a stream that a command writes. A new file is private. Thread: any. */
public final class OutputFile extends FileArgument {

    private static final Pattern STANDARD = Pattern.compile("/dev/stdout|/(dev|proc/self)/fd/1");

    /** For an argument as it was typed. */
    public OutputFile(String typed) {
        super(typed, STANDARD);
    }

    /** Call it before the work for binary data: a terminal cannot show that. */
    public void checkTakesBinary() {
        if (isStandard() && Terminal.isPresent()) {
            throw new CommandException(
                    "Binary data cannot be written to a terminal. Name a file, or redirect the output.");
        }
    }

    /** Overwrites the content. */
    public void write(byte[] content) throws IOException {
        if (isStandard()) {
            System.out.write(content, 0, content.length);
            return;
        }
        try (OutputStream out = open()) {
            out.write(content);
        }
    }

    /**
     * Replaces a file that an application may be reading: it sees the old content or the new one. The same accounts
     * can read it as before, and it is not touched if it has the content.
     */
    public void replace(byte[] content, Consumer<String> warnings) throws IOException {
        if (isStream()) {
            write(content);
            return;
        }
        boolean exists = Files.exists(path(), LinkOption.NOFOLLOW_LINKS);
        if (exists && !Files.isRegularFile(path())) {
            throw notRegular();
        }
        Path target = exists ? path().toRealPath() : path();
        if (exists && Files.size(target) == content.length && Arrays.equals(Files.readAllBytes(target), content)) {
            return;
        }
        // Hidden, and without the file's extension: applications include conf.d/*.conf.
        Path hidden = target.resolveSibling(".roster-" + UUID.randomUUID());
        try {
            if (exists) {
                replaceExisting(target, hidden, content, warnings);
            } else {
                AtomicFiles.replace(
                        target,
                        hidden,
                        draft -> PrivateFiles.write(
                                draft, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC));
            }
        } catch (IOException failure) {
            throw new IOException("cannot write " + this + ": " + problem(failure), failure);
        }
    }

    /**
     * For an action that creates a regular file, and fails unless it is complete. A stream gets nothing before that, so
     * its reader cannot take a part for the whole.
     */
    public <T> T create(Action<T> action) throws IOException {
        if (isDirectory()) {
            throw notRegular();
        } else if (!isStream()) {
            return action.apply(path());
        }
        return withTemporaryFile(complete -> {
            T result = action.apply(complete);
            send(complete);
            return result;
        });
    }

    /** Deletes the file, if it is a regular one. */
    public void delete() throws IOException {
        if (!isStream() && Files.isRegularFile(path(), LinkOption.NOFOLLOW_LINKS)) {
            Files.delete(path());
        }
    }

    /** The content that {@link #replace} would replace; null if there is none. */
    public byte @Nullable [] presentContent() throws IOException {
        return !isStream() && Files.isRegularFile(path()) ? Files.readAllBytes(path()) : null;
    }

    /**
     * Makes a file private if everybody can read it, and returns whether it has. A mode such as 0640 was chosen for the
     * application, and stays.
     */
    public boolean hideFromOthers() throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(path(), PosixFileAttributeView.class);
        if (view == null
                || isStream()
                || !Files.isRegularFile(path())
                || !view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ)) {
            return false;
        }
        view.setPermissions(PosixFilePermissions.fromString("rw-------"));
        return true;
    }

    /** Why a file could not be replaced, with the cure, and without the temporary name that the user has never seen. */
    public static String problem(IOException failure) {
        if (!(failure instanceof FileSystemException system)) {
            return PrivateFiles.problem(failure);
        }
        String reason = system.getReason();
        if (failure instanceof AccessDeniedException || (reason != null && reason.contains("Read-only"))) {
            return "no access. Roster writes a new file and renames it, so the directory must be writable.";
        } else if (reason == null) {
            return PrivateFiles.problem(failure).replace(failure.getMessage() + ": ", "");
        }
        // Only a rename has another file.
        return system.getOtherFile() == null
                ? reason
                : reason + ". Roster writes a new file and renames it. That fails if the file itself is a mount point,"
                        + " as in a container: mount its directory instead.";
    }

    private static void replaceExisting(Path target, Path directory, byte[] content, Consumer<String> warnings)
            throws IOException {
        PrivateFiles.createDirectories(directory);
        try {
            AtomicFiles.replace(
                    target,
                    directory.resolve("draft"),
                    draft -> FileAccess.writeLike(target, draft, content, warnings));
        } finally {
            Files.deleteIfExists(directory);
        }
    }

    private void send(Path complete) throws IOException {
        if (!isStandard()) {
            try (OutputStream out = open()) {
                Files.copy(complete, out);
            }
            return;
        }
        Files.copy(complete, System.out);
        if (System.out.checkError()) {
            throw new IOException("the data could not be written completely to standard output");
        }
    }

    private OutputStream open() throws IOException {
        return isStream()
                ? Files.newOutputStream(path(), StandardOpenOption.TRUNCATE_EXISTING)
                : Channels.newOutputStream(PrivateFiles.open(path(), StandardOpenOption.TRUNCATE_EXISTING));
    }

    private CommandException notRegular() {
        return new CommandException(this + " is not a regular file");
    }

    @Override
    String standardName() {
        return "standard output";
    }
}
