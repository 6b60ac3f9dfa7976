// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.files.Leftovers;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * A file on a command line. It may be a stream instead: {@code -} for standard input or output, a pipe or a device. A
 * stream can be used only once, from its start to its end, and has no directory for temporary files.
 */
public abstract sealed class FileArgument permits InputFile, OutputFile {

    /** These are links to what the shell has opened, which may be a regular file. A rename would replace the link. */
    private static final Pattern DESCRIPTOR = Pattern.compile("/dev/std(in|out|err)|/(dev|proc/[^/]+)/fd/[0-9]+");

    private final String typed;
    private final boolean isStandard;

    /** @param standard the names of the standard stream besides {@code -} */
    FileArgument(String typed, Pattern standard) {
        this.typed = typed;
        this.isStandard = typed.equals("-") || standard.matcher(typed).matches();
    }

    /** What a command does with a regular file. */
    @FunctionalInterface
    public interface Action<T> {
        T apply(Path file) throws IOException;
    }

    /** Whether it is standard input or standard output. */
    public final boolean isStandard() {
        return isStandard;
    }

    /** Whether it is anything but a regular file, a directory or a free name. */
    public final boolean isStream() {
        return isStandard
                || DESCRIPTOR.matcher(typed).matches()
                || (Files.exists(path()) && !Files.isRegularFile(path()) && !Files.isDirectory(path()));
    }

    /** Whether it is an existing directory. */
    public final boolean isDirectory() {
        return !isStandard && Files.isDirectory(path());
    }

    /** As it was typed. Outside this package, it is only for messages. */
    public final Path path() {
        return Path.of(typed);
    }

    /** Runs an action with a free name in a private temporary directory. Its errors get the name of this argument. */
    final <T> T withTemporaryFile(Action<T> action) throws IOException {
        Path directory = createTemporaryDirectory();
        Path file = directory.resolve("stream");
        // For an interrupted command. The last one is deleted first.
        directory.toFile().deleteOnExit();
        file.toFile().deleteOnExit();
        try {
            return action.apply(file);
        } catch (IOException failure) {
            throw new IOException(PrivateFiles.problem(failure).replace(file.toString(), toString()), failure);
        } finally {
            Leftovers.delete(directory);
        }
    }

    private Path createTemporaryDirectory() throws IOException {
        try {
            return Files.createTempDirectory("roster-");
        } catch (IOException failure) {
            throw new IOException(
                    this + " needs a temporary file, which cannot be created (" + PrivateFiles.problem(failure)
                            + "). Name a regular file, or set TMPDIR (with java -jar: java.io.tmpdir) to a writable directory.",
                    failure);
        }
    }

    abstract String standardName();

    /** Its name in messages. */
    @Override
    public final String toString() {
        return isStandard ? standardName() : typed;
    }
}
