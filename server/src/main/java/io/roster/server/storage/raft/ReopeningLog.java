// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.loop.Threads;
import io.roster.server.outcome.Problem;
import io.roster.server.storage.format.NewerVersionException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.SentenceException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the log when it is first needed, and again after it has failed. Commands that come meanwhile are written when it is open,
 * in their order. Thread: any; only {@link #awaitOpen} and {@link #close} block.
 */
final class ReopeningLog implements AutoCloseable {

    private final Opener opener;

    /** Opens the log, and does what must not happen meanwhile. */
    private final ExecutorService opening;

    /** Passes commands to the log, which may wait: for the disk, for Ratis, or until it is open. */
    private final ExecutorService writing;

    /** The commands that {@link #writing} has not passed on yet. No later one may overtake them. */
    private final AtomicInteger queued = new AtomicInteger();

    /** Guarded by this, like the next field. */
    private @Nullable CompletableFuture<CommandLog> opened;

    private boolean isClosed;

    /** Why the log could not be opened the last time; empty if it could. Written by the thread that opens it. */
    private volatile String problem = "";

    /** What is wrong until the log is open again. Written by the thread that opens it. */
    private volatile List<Problem> whileClosed = List.of();

    /** Opens the log and restores what it contains. Runs on a thread of its own. */
    @FunctionalInterface
    interface Opener {
        CommandLog open() throws IOException;
    }

    /** @param threads creates an executor that runs one task after the other; gets the name of its thread */
    ReopeningLog(Opener opener, Function<String, ExecutorService> threads) {
        this.opener = opener;
        this.opening = threads.apply("roster-durable");
        this.writing = threads.apply("roster-durable-write");
    }

    /** A thread that starts with its first task. Tasks that come after its end are dropped. */
    static ExecutorService thread(String name) {
        return Threads.pool(name, 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
    }

    /** The log, which is opened if it is not open. */
    synchronized CompletableFuture<CommandLog> open() {
        CompletableFuture<CommandLog> present = opened;
        if (isClosed) {
            return CompletableFuture.failedFuture(new IOException("the server is stopping"));
        }
        if (present != null && !mayReopen(present)) {
            return present;
        }
        CompletableFuture<CommandLog> next = CompletableFuture.supplyAsync(() -> openAfter(present), opening);
        opened = next;
        return next;
    }

    /** Opens the log again if it has failed. An attempt that found too few members is left to the cluster. */
    synchronized void reopenIfFailed() {
        if (opened != null && (!opened.isCompletedExceptionally() || !problem.isEmpty())) {
            var unused = open();
        }
    }

    private static boolean mayReopen(CompletableFuture<CommandLog> log) {
        return log.isDone()
                && (log.isCompletedExceptionally()
                        ? !isNewer(log)
                        : !log.join().isUsable() && !log.join().awaitsRepair());
    }

    private static boolean isUsable(CompletableFuture<CommandLog> log) {
        return !log.isCompletedExceptionally() && log.join().isUsable();
    }

    /** Whether a newer server has written the log: opening it again does not help. */
    private static boolean isNewer(CompletableFuture<CommandLog> log) {
        return log.isCompletedExceptionally()
                && log.handle((open, failure) -> failure.getCause()).join() instanceof NewerVersionException;
    }

    private CommandLog openAfter(@Nullable CompletableFuture<CommandLog> earlier) {
        try {
            if (earlier != null && !earlier.isCompletedExceptionally()) {
                whileClosed = earlier.join().problems().toList();
                earlier.join().close();
            }
            CommandLog next = opener.open();
            problem = "";
            whileClosed = List.of();
            return next;
        } catch (IOException unusable) {
            // Without the other servers there may be no log yet, and nobody may need one.
            problem = unusable instanceof CommandLog.UnreachableException ? "" : String.valueOf(unusable.getMessage());
            if (!problem.isEmpty()) {
                whileClosed = Problem.Kind.LOG_NOT_APPLIED.because(problem).toList();
            }
            throw new CompletionException(unusable);
        }
    }

    /** Runs a task while the log is not being opened; never if the server is stopping. */
    void runWhileOpen(Runnable task) {
        opening.execute(task);
    }

    synchronized LocalLog.State state() {
        if (opened != null && !opened.isDone()) {
            return LocalLog.State.OPENING;
        }
        return opened != null && isUsable(opened) ? LocalLog.State.OPEN : LocalLog.State.CLOSED;
    }

    private synchronized @Nullable CompletableFuture<CommandLog> present() {
        return opened;
    }

    /**
     * Waits until the log is open, if it is being opened.
     *
     * @throws IOException if it cannot be used
     */
    void awaitOpen() throws IOException {
        CompletableFuture<CommandLog> log = present();
        if (log != null) {
            Threads.await(log, "restoring durable data");
        }
    }

    /** The state of the log. */
    DurableLogView view() {
        CommandLog log = lastOpened();
        return log == null ? DurableLogView.CLOSED.with(problem, 0) : log.view();
    }

    /** See {@link CommandLog#clusterVersion}; 0 while the log is not open. */
    int clusterVersion() {
        CommandLog log = lastOpened();
        return log == null ? 0 : log.clusterVersion();
    }

    /** See {@link CommandLog#problems}. */
    Stream<Problem> problems() {
        CommandLog log = lastOpened();
        return log == null ? whileClosed.stream() : log.problems();
    }

    /** See {@link CommandLog#confirmCurrent}. */
    CompletableFuture<Void> confirmCurrent() {
        CommandLog log = lastOpened();
        return log == null
                ? CompletableFuture.failedFuture(new SentenceException(ErrorText.LOG_NOT_OPEN.of()))
                : log.confirmCurrent();
    }

    /** Null while the log is being opened, and if that has failed. */
    @Nullable
    CommandLog lastOpened() {
        CompletableFuture<CommandLog> log = present();
        return log == null || !log.isDone() || log.isCompletedExceptionally() ? null : log.join();
    }

    /** Writes a command after all earlier ones; see {@link CommandLog#append}. */
    CompletableFuture<Void> append(byte[] command) {
        CompletableFuture<CommandLog> log = open();
        boolean isOpened = log.isDone();
        if (log.isCompletedExceptionally()) {
            return log.thenRun(() -> {});
        }
        // Waking the writing thread for each command would take a tenth of the time of a write.
        CompletableFuture<Void> joined =
                isOpened && queued.get() == 0 ? log.join().tryAppend(command) : null;
        if (joined != null) {
            return joined;
        }
        queued.incrementAndGet();
        // Not chained to the log's future: that would not keep the order of the commands.
        return CompletableFuture.completedFuture(command).thenComposeAsync(bytes -> appendQueued(log, bytes), writing);
    }

    private CompletableFuture<Void> appendQueued(CompletableFuture<CommandLog> log, byte[] command) {
        try {
            return log.join().append(command);
        } finally {
            queued.decrementAndGet();
        }
    }

    /** Closes the log for good. */
    @Override
    public void close() throws IOException {
        CompletableFuture<CommandLog> log;

        synchronized (this) {
            isClosed = true;
            log = opened;
        }
        try {
            CommandLog open =
                    log == null ? null : log.handle((value, failure) -> value).join();
            if (open != null) {
                open.close();
            }
        } finally {
            opening.shutdownNow();
            writing.shutdownNow();
        }
    }
}
