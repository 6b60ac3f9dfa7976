// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.loop;

/** Runs tasks one after another on one thread, which owns the state of a client. A task that throws is logged. */
public interface EventLoop {
    /**
     * Queues a task. Any thread.
     *
     * @return false if the loop has stopped and will not run the task
     */
    boolean execute(Runnable task);

    /** Runs a task once after a delay, unless it is cancelled or the loop stops before. Any thread. */
    Timer schedule(long delayMs, Runnable task);

    /** The same, but the time that the client needs to load its own classes at its start does not count. Loop only. */
    default Timer scheduleExcludingStart(long delayMs, Runnable task) {
        return schedule(delayMs, task);
    }

    /** Whether the caller runs on this loop. Any thread. */
    boolean inLoop();

    /** One of the two ways to schedule a task. */
    @FunctionalInterface
    interface Scheduler {

        /** See {@link EventLoop#schedule}. */
        Timer schedule(long delayMs, Runnable task);
    }

    /** A scheduled task. */
    interface Timer {
        /** Cancels the task; no effect if it has run. */
        void cancel();
    }
}
