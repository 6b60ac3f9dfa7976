// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs the compactions of the registry's journal on a lane of their own, so that appends go on meanwhile. It paces them
 * and reports their failures. Used by one thread, except where a method says otherwise.
 */
final class Compactions implements AutoCloseable {
    /** The pause is this many times as long as the last write, so a large state takes at most a tenth of the time. */
    private static final int PAUSE_FACTOR = 10;

    /** The shortest pause after a failed write. */
    private static final long FAILURE_PAUSE_MS = 5_000;

    private static final Purpose WRITES = new Purpose("snapshot", "writes of the state", 1, 1);

    private final Task task;
    private final WriteFailureLog failures;
    private final Lane lane;

    /** The latest compaction, whose result is the earliest time for the next one. */
    private CompletableFuture<Long> latest = CompletableFuture.completedFuture(Long.MIN_VALUE);

    @FunctionalInterface
    interface Task {
        void compact() throws IOException;
    }

    Compactions(Path snapshot, Task task, Workers workers) {
        this.task = task;
        this.failures = new WriteFailureLog(snapshot, Compactions::nowMs);
        this.lane = workers.open(WRITES);
    }

    boolean isRunning() {
        return !latest.isDone();
    }

    /** Starts one if the last one and the pause after it have ended. */
    void startIfDue() {
        if (nowMs() >= latest.getNow(Long.MAX_VALUE)) {
            start();
        }
    }

    void start() {
        latest = lane.submit(this::run).exceptionally(notRun -> nowMs() + FAILURE_PAUSE_MS);
    }

    void await() throws InterruptedException, ExecutionException {
        latest.get();
    }

    /** Why the last one has failed, or empty. Any thread. */
    String problem() {
        return failures.problem();
    }

    /** Any thread. */
    @Override
    public void close() {
        lane.close();
    }

    private long run() {
        long startMs = nowMs();
        try {
            task.compact();
            failures.succeeded();
        } catch (IOException | RuntimeException | Error failure) {
            failures.failed(failure);
        }
        return nowMs() + pauseMs(nowMs() - startMs, problem().isEmpty());
    }

    /** The pause after a write that took some time. */
    static long pauseMs(long writeMs, boolean isSaved) {
        return Math.max(isSaved ? 0 : FAILURE_PAUSE_MS, PAUSE_FACTOR * writeMs);
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
