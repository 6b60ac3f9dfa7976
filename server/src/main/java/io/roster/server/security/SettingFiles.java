// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the files that settings name. Stateless; thread: any. */
public final class SettingFiles {

    private SettingFiles() {}

    /** Returns the content of a file; a longer one is refused. */
    public static byte[] read(String setting, Path file, int maxBytes, String expected) throws UnusableFileException {
        try {
            if (Files.size(file) <= maxBytes) {
                return Files.readAllBytes(file);
            }
        } catch (IOException failure) {
            throw UnusableFileException.unreadable(setting, file, failure, expected);
        }
        throw new UnusableFileException(setting, file, "is longer than " + maxBytes + " bytes", expected);
    }
}
