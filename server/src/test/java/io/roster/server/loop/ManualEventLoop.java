// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that runs only when a test calls it, on a clock that only the test advances. Created by {@link
 * ManualLoops}. A command that throws fails the test. One thread runs it; others may post commands.
 */
public final class ManualEventLoop implements EventLoop {

    private final LongSupplier clock;
    private final LongSupplier wallClock;
    private final Queue<Runnable> mailbox = new LinkedBlockingQueue<>();
    private final List<Due> timers = new ArrayList<>();
    private int mailboxLimit = Integer.MAX_VALUE;
    private volatile @Nullable Thread running;

    ManualEventLoop(LongSupplier clock, LongSupplier wallClock) {
        this.clock = clock;
        this.wallClock = wallClock;
    }

    /** Refuses offers while this number of commands waits. */
    public void mailboxLimit(int max) {
        mailboxLimit = max;
    }

    /** The number of waiting commands. */
    public int waiting() {
        return mailbox.size();
    }

    /** The number of pending timers. */
    public int timers() {
        return timers.size();
    }

    /** Runs the command that has waited longest; false if none waits. */
    public boolean step() {
        Runnable command = mailbox.poll();
        if (command == null) {
            return false;
        }
        running = Thread.currentThread();
        try {
            command.run();
        } finally {
            running = null;
        }
        return true;
    }

    /** Runs a command as if it had arrived on this loop, and all commands that follow from it. */
    public void runHere(Runnable command) {
        execute(command);
        runUntilIdle();
    }

    public void runUntilIdle() {
        boolean more = true;
        while (more) {
            more = step();
        }
    }

    /** The time of the next timer, or {@code Long.MAX_VALUE}. */
    long nextDueMs() {
        long next = Long.MAX_VALUE;
        for (Due due : timers) {
            next = Math.min(next, due.atMs);
        }
        return next;
    }

    /** Posts the timers that are due now. */
    void fire() {
        List<Due> due = timers.stream()
                .filter(each -> each.atMs <= nowMs())
                .sorted(Comparator.comparingLong(each -> each.atMs))
                .toList();
        timers.removeAll(due);
        due.forEach(each -> execute(each::run));
    }

    @Override
    public boolean inLoop() {
        return Thread.currentThread().equals(running);
    }

    @Override
    public void execute(Runnable command) {
        mailbox.add(command);
    }

    @Override
    public boolean offer(Runnable command) {
        return mailbox.size() < mailboxLimit && mailbox.add(command);
    }

    @Override
    public long nowMs() {
        return clock.getAsLong();
    }

    @Override
    public long wallClockMs() {
        return wallClock.getAsLong();
    }

    @Override
    public Timer after(long delayMs, Runnable command) {
        return start(new Due(nowMs() + delayMs, 0, command));
    }

    @Override
    public Timer every(long periodMs, Runnable command) {
        return start(new Due(nowMs() + periodMs, periodMs, command));
    }

    @Override
    public long failedTasks() {
        return 0;
    }

    private Timer start(Due due) {
        timers.add(due);
        return due;
    }

    /** A pending timer; a period of 0 means that it runs once. */
    private final class Due implements Timer {

        private final long periodMs;
        private final Runnable command;
        private long atMs;
        private boolean cancelled;

        Due(long atMs, long periodMs, Runnable command) {
            this.atMs = atMs;
            this.periodMs = periodMs;
            this.command = command;
        }

        void run() {
            if (cancelled) {
                return;
            }
            command.run();
            if (periodMs > 0 && !cancelled) {
                atMs = nowMs() + periodMs;
                timers.add(this);
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
            timers.remove(this);
        }
    }
}
