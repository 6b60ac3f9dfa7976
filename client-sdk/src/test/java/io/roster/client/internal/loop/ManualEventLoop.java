// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.loop;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** An event loop that runs only when the test calls it. Only the test advances its clock. */
public final class ManualEventLoop implements EventLoop {
    private record Due(long atMs, long number, Runnable task) {}

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final PriorityQueue<Due> timers =
            new PriorityQueue<>(Comparator.comparingLong(Due::atMs).thenComparingLong(Due::number));
    private long nowMs;
    private long number;
    private volatile @Nullable Thread running;

    @Override
    public boolean execute(Runnable task) {
        tasks.add(task);
        return true;
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        Due due = new Due(nowMs + delayMs, number++, task);
        timers.add(due);
        return () -> timers.remove(due);
    }

    @Override
    public boolean inLoop() {
        return Thread.currentThread().equals(running);
    }

    /** Runs all tasks that are due now. */
    public void run() {
        running = Thread.currentThread();
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        running = null;
    }

    /** Advances the clock and runs each timer at its time. */
    public void advance(long ms) {
        long endMs = nowMs + ms;
        run();
        for (@Nullable Due due = timers.peek(); due != null && due.atMs() <= endMs; due = timers.peek()) {
            timers.remove(due);
            nowMs = due.atMs();
            execute(due.task());
            run();
        }
        nowMs = endMs;
    }

    /** Advances the clock while the loop is busy: timers become due, but nothing runs before the next call. */
    public void stall(long ms) {
        nowMs += ms;
        for (@Nullable Due due = timers.peek(); due != null && due.atMs() <= nowMs; due = timers.peek()) {
            timers.remove(due);
            execute(due.task());
        }
    }

    public int timers() {
        return timers.size();
    }
}
