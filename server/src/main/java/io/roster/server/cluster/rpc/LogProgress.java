// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.server.loop.EventLoop;
import io.roster.server.storage.raft.DurableLogView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** How much of the durable log this server has applied. Thread: any. */
public final class LogProgress {

    private static final long CHECK_MS = 10;

    private final EventLoop loop;
    private final Supplier<DurableLogView> log;

    public LogProgress(EventLoop loop, Supplier<DurableLogView> log) {
        this.loop = loop;
        this.log = log;
    }

    /** The last entry that a majority has. */
    long committed() {
        return log.get().committed();
    }

    /** Completes with true when this server has applied an entry, or with false when the time has passed. */
    CompletableFuture<Boolean> whenApplied(long index, long timeoutMs) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        loop.execute(() -> check(index, loop.nowMs() + timeoutMs, result));
        return result;
    }

    private void check(long index, long deadlineMs, CompletableFuture<Boolean> result) {
        if (log.get().applied() >= index) {
            result.complete(true);
        } else if (loop.nowMs() >= deadlineMs) {
            result.complete(false);
        } else {
            loop.after(CHECK_MS, () -> check(index, deadlineMs, result));
        }
    }
}
