// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.core.state.Registration;
import io.roster.server.text.Loggers;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes removals to the {@link RemovalFile} off the event loops, which a hung disk would otherwise stop. Those that
 * come during a write are written together. Thread: any; guarded by this object's monitor.
 */
final class RemovalWriter {

    private static final Logger log = Loggers.of(RemovalWriter.class);
    private static final Purpose WRITES = new Purpose("removals", "writes of removals", 1, 2);

    /** A write takes microseconds. After this time the disk hangs, and clients must not wait for it. */
    private static final long PATIENCE_MS = 500;

    private final RemovalFile file;
    private final Lane lane;

    /** The write that has not begun yet, or null. */
    private @Nullable CompletableFuture<?> next;

    RemovalWriter(RemovalFile file, Workers workers) {
        this.file = file;
        this.lane = workers.open(WRITES);
    }

    /** Completes when the removal would outlast a crash of the process, or when the disk has failed. Does not block. */
    synchronized CompletableFuture<?> add(Registration claim) {
        file.add(claim);
        if (next == null) {
            next = lane.submit(this::write).copy().completeOnTimeout(false, PATIENCE_MS, TimeUnit.MILLISECONDS);
        }
        return next;
    }

    private boolean write() {
        synchronized (this) {
            next = null;
        }
        try {
            file.flush();
            return true;
        } catch (IOException failure) {
            // The snapshot is on the same disk, and reports the problem.
            log.debug("a removal was not written: {}", failure.getMessage());
            return false;
        }
    }
}
