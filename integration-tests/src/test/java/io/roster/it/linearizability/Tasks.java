// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.it.fixture.Timeouts;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Work in the background, whose exceptions fail the test. Thread: any. */
final class Tasks implements AutoCloseable {

    private final ExecutorService threads;
    private final List<Future<?>> started = new CopyOnWriteArrayList<>();

    interface Task {
        void run() throws Exception;
    }

    private Tasks(ExecutorService threads) {
        this.threads = threads;
    }

    static Tasks sideBySide() {
        return new Tasks(Executors.newCachedThreadPool());
    }

    static Tasks inTurn() {
        return new Tasks(Executors.newSingleThreadExecutor());
    }

    void start(Task task) {
        started.add(threads.submit(() -> {
            task.run();
            return null;
        }));
    }

    /** Waits for all tasks, also for those that they start, and throws the first exception. */
    void awaitAll() throws InterruptedException, ExecutionException, TimeoutException {
        while (!started.isEmpty()) {
            started.get(0).get(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS);
            started.remove(0);
        }
    }

    /** Throws the exception of a task that has ended. */
    void throwFailure() throws InterruptedException, ExecutionException {
        for (Future<?> task : started) {
            if (task.isDone()) {
                task.get();
            }
        }
    }

    /** Interrupts the tasks, and waits until they have ended. */
    @Override
    public void close() {
        threads.shutdownNow();
        var unused = Uninterruptibles.awaitTerminationUninterruptibly(threads, Timeouts.EVENT);
    }
}
