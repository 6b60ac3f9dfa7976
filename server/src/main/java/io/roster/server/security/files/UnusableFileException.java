// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.files;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** An invalid or unreadable file with users, keys or certificates. The message is one line without secrets. */
public final class UnusableFileException extends IOException {

    private static final long serialVersionUID = 1L;

    public UnusableFileException(String setting, Path file, String problem, String expected) {
        super(setting + ": " + file + " " + problem + " (expected: " + expected + ")");
    }

    /** For an error that names the file already. */
    public UnusableFileException(String setting, IOException invalid) {
        super(setting + ": " + invalid.getMessage(), invalid);
    }

    /** An error for a file that cannot be read. */
    public static UnusableFileException unreadable(String setting, Path file, IOException failure, String expected) {
        String reason = failure instanceof NoSuchFileException
                ? "does not exist"
                : failure instanceof AccessDeniedException
                        ? "cannot be read: permission denied"
                        : "cannot be read: " + PrivateFiles.problem(failure);
        return new UnusableFileException(setting, file, reason, expected);
    }

    private UnusableFileException(String message) {
        super(message);
    }

    /** The same problem with the place in the file. */
    public UnusableFileException with(String place) {
        return new UnusableFileException(getMessage() + place);
    }
}
