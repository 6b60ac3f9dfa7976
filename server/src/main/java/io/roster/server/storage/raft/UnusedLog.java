// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.files.Leftovers;
import io.roster.server.storage.format.RecordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Recognizes a log that has never had users' data. Members create one when they first meet. It gives way to a restore
 * and to another member's log, as if it did not exist. Used by one thread.
 */
public final class UnusedLog implements CommandLog.Applier {

    private boolean isUnused = true;

    private UnusedLog() {}

    /** Whether a directory has such a log. Entries count even if they are not committed, and so does damage. */
    public static boolean isIn(Path directory, DurableFiles.Reader reader) {
        UnusedLog scan = new UnusedLog();
        try {
            reader.read(directory, scan, false);
            return scan.isUnused && Files.exists(directory.resolve(CommandLog.ID_FILE));
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Whether a directory has a log with users' data that can be read. It writes nothing, so a full disk is no matter. */
    static boolean hasDataIn(Path directory, DurableFiles.Reader reader) {
        UnusedLog scan = new UnusedLog();
        try {
            reader.read(directory, scan, false);
            return !scan.isUnused;
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Deletes a closed log if it is unused. It is renamed first, so that a crash leaves no part of it in place. */
    public static void discard(Path directory, DurableFiles.Reader reader) throws IOException {
        if (isIn(directory, reader)) {
            Path aside = directory.resolveSibling(directory.getFileName() + ".unused");
            Leftovers.delete(aside);
            Files.move(directory, aside);
            Leftovers.delete(aside);
        }
    }

    static boolean isOfUsers(StoredCommand command) {
        return !command.hasSetMembers();
    }

    static boolean isOfUsers(Record record) {
        return !record.hasMembers() && !record.hasRequests();
    }

    @Override
    public CompletableFuture<?> apply(long index, byte[] command) throws IOException {
        isUnused = isUnused && !isOfUsers(CommandBytes.parse(command));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void load(Path file) throws IOException {
        new RecordFile(file).read(kind -> kind != Record.CONTENT_FIELD_NUMBER, each -> isUnused &= !isOfUsers(each));
    }

    @Override
    public long digest() {
        throw new UnsupportedOperationException("the log is only read");
    }

    @Override
    public CommandLog.Snapshot snapshot() {
        throw new UnsupportedOperationException("the log is only read");
    }
}
