// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.backup;

import io.roster.proto.v1.BackupSummary;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Takes one backup to its client. Writes wait while the client does not read. Used by one thread. */
abstract class Transfer extends OutputStream {

    /** A client that reads nothing for so long loses its transfer. */
    static final long TIMEOUT_MS = 60_000;

    private static final int PART_BYTES = 64 << 10;

    /** Why it must not continue; null until then. */
    private volatile @Nullable RegistryException revoked;

    /** Lets the next write fail. Any thread. */
    final void revoke(RegistryException reason) {
        revoked = reason;
    }

    /** Comes before the first write. */
    abstract void begin(BackupSummary summary) throws IOException;

    abstract void send(byte[] part) throws IOException;

    abstract void end();

    /** Ends the transfer at any point, so that the client sees an error. */
    abstract void fail(RegistryException failure);

    @Override
    public final void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public final void write(byte[] bytes, int offset, int length) throws IOException {
        for (int from = offset; from < offset + length; from += PART_BYTES) {
            Futures.rethrow(revoked);
            send(Arrays.copyOfRange(bytes, from, Math.min(from + PART_BYTES, offset + length)));
        }
    }
}
