// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Repeats a task on a thread of its own until it is closed. */
final class Polling implements Client {

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    Polling(Runnable task) {
        this(POLL_MS, task);
    }

    Polling(long pauseMs, Runnable task) {
        var unused = thread.scheduleWithFixedDelay(task, 0, pauseMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
