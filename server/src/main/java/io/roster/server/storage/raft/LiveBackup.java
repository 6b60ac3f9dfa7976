// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.Record;
import io.roster.server.storage.format.RecordFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The durable data of a running server at one moment, as the bytes of a backup file. The header has the size and the
 * checksum, so the data is encoded twice. A temporary file would fail on a full disk, when a backup is needed most.
 * Used by one thread that may wait.
 */
public final class LiveBackup implements AutoCloseable {

    private final Iterator<Record> measured;
    private final Iterator<Record> written;
    private final boolean isStale;
    private final Runnable release;
    private byte @Nullable [] header;

    /**
     * @param state must not change during this call
     * @param release lets the server remove contents that only this backup needs
     */
    LiveBackup(DurableState state, boolean isStale, Runnable release) {
        this.measured = state.records();
        this.written = state.records();
        this.isStale = isStale;
        this.release = release;
    }

    /** Whether it may lack writes that were acknowledged before it was taken. */
    public boolean isStale() {
        return isStale;
    }

    /** The size of the file. The first call reads all data. */
    public long bytes() throws IOException {
        return RecordFile.sizeOf(header());
    }

    /** Writes the file. Called once. */
    public void writeTo(OutputStream target) throws IOException {
        target.write(header());
        if (!Arrays.equals(writeBody(written, target), header())) {
            throw new IOException("the data has changed while it was sent");
        }
    }

    @Override
    public void close() {
        release.run();
    }

    private byte[] header() throws IOException {
        if (header == null) {
            header = writeBody(measured, OutputStream.nullOutputStream());
        }
        return header;
    }

    private static byte[] writeBody(Iterator<Record> records, OutputStream target) throws IOException {
        try {
            return RecordFile.writeBody(records, target);
        } catch (UncheckedIOException unreadable) {
            throw new IOException(unreadable.getMessage(), unreadable);
        }
    }
}
