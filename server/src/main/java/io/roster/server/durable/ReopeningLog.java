// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import io.roster.server.operator.DurableLogView;
import io.roster.server.storage.NewerVersionException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Opens the log when it is first needed, and again after it has failed. Commands that come meanwhile are written when it is open,
 * in their order. Thread: any; only {@link #awaitOpen} and {@link #close} block.
 */
final class ReopeningLog implements AutoCloseable {

    private final Opener opener;

    /** Commands that came while the log was opened. Guarded by this, like the other fields. */
    private final Deque<Unwritten> unwritten = new ArrayDeque<>();

    private @Nullable CompletableFuture<CommandLog> opened;
    private @Nullable ExecutorService thread;
    private boolean isClosed;

    /** Why the log could not be opened the last time; empty if it could. Written by the thread that opens it. */
    private volatile String problem = "";

    /** Opens the log and restores what it contains. Runs on a thread of its own. */
    @FunctionalInterface
    interface Opener {
        CommandLog open() throws IOException;
    }

    ReopeningLog(Opener opener) {
        this.opener = opener;
    }

    /** The log, which is opened if it is not open. */
    synchronized CompletableFuture<CommandLog> open() {
        CompletableFuture<CommandLog> present = opened;
        if (isClosed) {
            return CompletableFuture.failedFuture(new IOException("the server is stopping"));
        }
        if (present != null && !(present.isDone() && !isUsable(present) && !isNewer(present))) {
            return present;
        }
        if (thread == null) {
            thread = Executors.newSingleThreadExecutor(task -> {
                Thread created = new Thread(task, "roster-durable");
                created.setDaemon(true);
                return created;
            });
        }
        CompletableFuture<CommandLog> next = CompletableFuture.supplyAsync(() -> openAfter(present), thread);
        opened = next;
        CompletableFuture<?> unused = next.whenComplete((log, failure) -> writeWaiting(next));
        return next;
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
                earlier.join().close();
            }
            CommandLog next = opener.open();
            problem = "";
            return next;
        } catch (IOException unusable) {
            // Without the other servers there may be no log yet, and nobody may need one.
            problem = unusable instanceof CommandLog.UnreachableException ? "" : String.valueOf(unusable.getMessage());
            throw new CompletionException(unusable);
        }
    }

    /** Runs a task while the log is not being opened; never if the server is stopping. */
    synchronized void runWhileOpen(Runnable task) {
        if (thread != null && !isClosed) {
            thread.execute(task);
        }
    }

    /** Whether the log is open. */
    synchronized boolean isOpen() {
        return opened != null && opened.isDone() && isUsable(opened);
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
        if (log == null) {
            return;
        }
        try {
            log.get();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while restoring durable data", interruption);
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException unusable ? unusable : new IOException(failure.getCause());
        }
    }

    /** The state of the log. */
    DurableLogView view() {
        CompletableFuture<CommandLog> log = present();
        return log == null || !log.isDone() || log.isCompletedExceptionally()
                ? DurableLogView.CLOSED.with(problem, 0)
                : log.join().view();
    }

    /** A command that waits until the log is open. */
    @SuppressWarnings("ArrayRecordComponent") // They are never compared.
    private record Unwritten(byte[] command, CompletableFuture<Void> result) {}

    /** Writes a command after all earlier ones; see {@link CommandLog#append}. */
    CompletableFuture<Void> append(byte[] command) {
        CompletableFuture<CommandLog> log = open();
        synchronized (this) {
            if (!log.isDone() || !unwritten.isEmpty()) {
                Unwritten waits = new Unwritten(command, new CompletableFuture<>());
                unwritten.add(waits);
                return waits.result();
            }
        }
        return log.thenCompose(open -> open.append(command));
    }

    /** The log is open, or could not be opened: writes or refuses the commands that have waited for it. */
    private synchronized void writeWaiting(CompletableFuture<CommandLog> log) {
        for (Unwritten next = unwritten.poll(); next != null; next = unwritten.poll()) {
            Unwritten waited = next;
            CompletableFuture<?> unused = log.thenCompose(open -> open.append(waited.command()))
                    .whenComplete((applied, failure) -> {
                        if (failure == null) {
                            waited.result().complete(null);
                        } else {
                            waited.result().completeExceptionally(failure);
                        }
                    });
        }
    }

    /** Closes the log for good. */
    @Override
    public void close() throws IOException {
        CompletableFuture<CommandLog> log;
        ExecutorService running;
        synchronized (this) {
            isClosed = true;
            log = opened;
            running = thread;
        }
        try {
            CommandLog open =
                    log == null ? null : log.handle((value, failure) -> value).join();
            if (open != null) {
                open.close();
            }
        } finally {
            if (running != null) {
                running.shutdownNow();
            }
        }
    }
}
