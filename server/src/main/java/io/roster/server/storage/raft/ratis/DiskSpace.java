// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import com.google.common.io.Closer;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The room that the durable log needs. After a failed write the log must be opened again, so it is better not to try. */
final class DiskSpace {
    /** For the preallocated part of a new segment, and for the short entries that are on their way. */
    private static final long SPARE_BYTES = 2L << 20;

    /** Ratis's lock, the draft of a vote and a new segment, and one for the server's other files. */
    private static final int SPARE_FILES = 4;

    private DiskSpace() {}

    /** Whether the longest entry would not fit. */
    static boolean isLow(Path directory) {
        return directory.toFile().getUsableSpace() < SPARE_BYTES + 2L * LogSettings.MAX_ENTRY_BYTES;
    }

    /** Why not even a short entry fits; empty if it does. */
    static String shortage(Path directory) {
        return shortage(directory, 0);
    }

    /** Why a file does not fit; empty if it does. */
    static String shortage(Path directory, long fileBytes) {
        try {
            checkFile(directory, fileBytes);
            return "";
        } catch (IOException full) {
            return String.valueOf(full.getMessage());
        }
    }

    /**
     * Why a few small files cannot be created; empty if they can. It tries, because the free bytes show neither inodes
     * nor quotas. So it may wait for the disk.
     */
    static String whyNoNewFiles(Path directory) {
        try (Closer files = Closer.create()) {
            for (int i = 0; i < SPARE_FILES; i++) {
                files.register(PrivateFiles.open(directory.resolve("probe-" + i), StandardOpenOption.DELETE_ON_CLOSE))
                        .write(ByteBuffer.allocate(1));
            }
            return "";
        } catch (ClosedByInterruptException stopping) {
            return "";
        } catch (IOException failure) {
            return "the disk of " + directory + " is full or fails: no file can be created ("
                    + PrivateFiles.problem(failure) + ")";
        }
    }

    /** Checks that an entry fits. Twice: the content of a configuration is also written to a file of its own. */
    static void check(Path directory, int entryBytes) throws IOException {
        checkFile(directory, 2L * entryBytes);
    }

    /** Checks that a file fits, and leaves room for the log. */
    static void checkFile(Path directory, long fileBytes) throws IOException {
        long needed = SPARE_BYTES + fileBytes;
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
