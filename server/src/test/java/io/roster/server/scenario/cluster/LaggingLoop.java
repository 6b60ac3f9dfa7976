// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import io.roster.server.loop.EventLoop;

/**
 * Makes a member replicate late. A member holds a change back for a millisecond or two if it has just sent another one.
 * With this loop's coarse clock that is nearly always so, and that timer takes much longer.
 */
record LaggingLoop(EventLoop real) implements EventLoop {

    private static final long TICK_MS = 500;
    private static final long LAG_MS = 1_000;

    @Override
    public long nowMs() {
        return Math.floorDiv(real.nowMs(), TICK_MS) * TICK_MS;
    }

    @Override
    public boolean inLoop() {
        return real.inLoop();
    }

    @Override
    public void execute(Runnable task) {
        real.execute(task);
    }

    @Override
    public boolean offer(Runnable task) {
        return real.offer(task);
    }

    @Override
    public EventLoop.Timer after(long delayMs, Runnable task) {
        boolean sendsChanges = task.getClass().getNestHost().getSimpleName().equals("Feed");
        return real.after(sendsChanges ? LAG_MS : delayMs, task);
    }

    @Override
    public EventLoop.Timer every(long periodMs, Runnable task) {
        return real.every(periodMs, task);
    }

    @Override
    public long failedTasks() {
        return real.failedTasks();
    }
}
