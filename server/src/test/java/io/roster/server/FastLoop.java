// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.loop.EventLoop;

/** A loop whose monotonic clock runs ten times as fast, so that a migration's waits are short. Timers keep their pace. */
record FastLoop(EventLoop real) implements EventLoop {
    @Override
    public long nowMs() {
        return 10 * real.nowMs();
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
        return real.after(delayMs, task);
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
