// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.config.ConfigRules;
import io.roster.server.files.FileSlices;
import io.roster.server.files.PrivateFiles;
import io.roster.server.security.files.UnusableFileException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A file, a directory or a stream that a command reads. Thread: any; what a stream has given is guarded by this. */
public final class InputFile extends FileArgument {

    private static final Pattern STANDARD = Pattern.compile("/dev/stdin|/(dev|proc/self)/fd/0");

    private byte @Nullable [] streamed;

    /** For an argument as it was typed. */
    public InputFile(String typed) {
        super(typed, STANDARD);
    }

    /** Copies as much of a stream as belongs to a file, so that an endless one cannot fill the disk. */
    @FunctionalInterface
    public interface Copier {
        void copy(InputStream from, OutputStream to) throws IOException;
    }

    /** The same as {@code -}. */
    public static InputFile standardInput() {
        return new InputFile("-");
    }

    /** The present content. A stream is read once, and then gives the same content again. */
    public byte[] read(int maxBytes) throws IOException {
        return read(maxBytes, "at most " + (maxBytes >= 1 << 20 ? (maxBytes >> 20) + " MiB" : maxBytes + " bytes"));
    }

    /** The same with what the error for a longer content shall expect. */
    public synchronized byte[] read(int maxBytes, String expected) throws IOException {
        if (streamed != null) {
            return streamed;
        }
        try (InputStream in = open()) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new CommandException(this + " is too large (expected: " + expected + ')');
            }
            streamed = isStream() ? bytes : null;
            return bytes;
        }
    }

    /** The same for an option that a server has too, with the server's message if it cannot be read. */
    public byte[] readSetting(String setting, int maxBytes, String expected) throws UnusableFileException {
        try {
            return read(maxBytes);
        } catch (CommandException unusable) {
            throw new UnusableFileException(setting, path(), "cannot be used: " + unusable.getMessage(), expected);
        } catch (IOException failure) {
            throw UnusableFileException.unreadable(setting, path(), failure, expected);
        }
    }

    /** The content of a configuration, with its byte order mark and its line ends. */
    public String readText() throws IOException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(read(ConfigRules.MAX_CONTENT_BYTES)))
                    .toString();
        } catch (CharacterCodingException other) {
            throw new CommandException(this + " is not valid UTF-8. Convert it to UTF-8 first.");
        }
    }

    /** For an action that reads a file several times. That of a stream is a temporary copy. */
    public <T> T asRegularFile(Copier copier, Action<T> action) throws IOException {
        if (!isStream()) {
            return action.apply(path());
        }
        return withTemporaryFile(copy -> {
            try (InputStream in = open();
                    OutputStream out =
                            Channels.newOutputStream(PrivateFiles.open(copy, StandardOpenOption.CREATE_NEW))) {
                copier.copy(in, out);
            }
            return action.apply(copy);
        });
    }

    /** The path for a command that reads a directory. It may not exist. */
    public Path directory() {
        if (isStream()) {
            throw new CommandException(this + " is not a directory");
        }
        return path();
    }

    /** The name under which a later command finds the file. */
    String nameToSave(String option) {
        if (isStream()) {
            throw new CommandException("The login was not saved: later commands cannot read " + option
                    + " from a pipe or standard input. Give a file.");
        }
        return path().toAbsolutePath().toString();
    }

    /** Whether {@link #nameToSave} has given this name. */
    boolean isSavedAs(String name) {
        return !isStream() && path().toAbsolutePath().toString().equals(name);
    }

    /** The caller closes the result. So a second reader of standard input fails, and does not take it for empty. */
    InputStream open() throws IOException {
        if (isDirectory()) {
            throw new CommandException(this + " is a directory (expected: a file)");
        } else if (!isStandard()) {
            // Unlike the JDK's own stream, it never asks a pipe for its size or position.
            return FileSlices.open(path());
        }
        try {
            var unused = System.in.read(new byte[0]);
            return System.in;
        } catch (IOException closed) {
            throw new CommandException("Two arguments would read standard input. Give a file for one of them.");
        }
    }

    @Override
    String standardName() {
        return "standard input";
    }
}
