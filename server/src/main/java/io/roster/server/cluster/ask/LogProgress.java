// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.ask;

import io.roster.server.loop.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** How much of the durable log this server has applied. Thread: any. */
public final class LogProgress {

    private static final long CHECK_MS = 10;

    private final EventLoop loop;

    /** Set before the cluster port is open, like {@link #committed}. */
    private volatile LongSupplier applied = () -> 0;

    private volatile LongSupplier committed = () -> 0;

    public LogProgress(EventLoop loop) {
        this.loop = loop;
    }

    /**
     * Sets the log.
     *
     * @param lastCommitted returns the last entry that a majority has
     * @param lastApplied returns the last entry that this server has applied
     */
    public void use(LongSupplier lastCommitted, LongSupplier lastApplied) {
        committed = lastCommitted;
        applied = lastApplied;
    }

    /** The last entry that a majority has. */
    long committed() {
        return committed.getAsLong();
    }

    /** Completes with true when this server has applied an entry, or with false when the time has passed. */
    CompletableFuture<Boolean> whenApplied(long index, long timeoutMs) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        loop.execute(() -> check(index, loop.nowMs() + timeoutMs, result));
        return result;
    }

    private void check(long index, long deadlineMs, CompletableFuture<Boolean> result) {
        if (applied.getAsLong() >= index) {
            result.complete(true);
        } else if (loop.nowMs() >= deadlineMs) {
            result.complete(false);
        } else {
            loop.after(CHECK_MS, () -> check(index, deadlineMs, result));
        }
    }
}
