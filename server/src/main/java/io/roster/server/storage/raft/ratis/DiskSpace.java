// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The room that the durable log needs. After a failed write the log must be opened again, so it is better not to try. */
final class DiskSpace {
    /** For the preallocated part of a new segment, and for the short entries that are on their way. */
    private static final long SPARE_BYTES = 2L << 20;

    private DiskSpace() {}

    /** Whether the longest entry would not fit. */
    static boolean isLow(Path directory) {
        return directory.toFile().getUsableSpace() < SPARE_BYTES + 2L * LogSettings.MAX_ENTRY_BYTES;
    }

    /** Why not even a short entry fits; empty if it does. */
    static String shortage(Path directory) {
        try {
            check(directory, 0);
            return "";
        } catch (IOException full) {
            return String.valueOf(full.getMessage());
        }
    }

    /** Checks that an entry fits. Twice: the content of a configuration is also written to a file of its own. */
    static void check(Path directory, int entryBytes) throws IOException {
        long needed = SPARE_BYTES + 2L * entryBytes;
        // Path has no such method, and FileStore reads the list of all mounted file systems each time.
        long free = directory.toFile().getUsableSpace();
        if (free < needed) {
            throw new IOException(
                    Files.isDirectory(directory)
                            ? "the disk of " + directory + " is full: " + free + " bytes are free (expected: at least "
                                    + needed + ")"
                            : "the directory " + directory + " is missing: it was deleted or unmounted while"
                                    + " the server was running");
        }
    }
}
