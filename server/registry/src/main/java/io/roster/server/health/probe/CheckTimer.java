// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts tasks after a delay, all that are due within {@value #TICK_MS} ms together. The loop then wakes up once for many health
 * checks, and the system reports their connections together. Confined to the loop.
 */
final class CheckTimer {

    private static final Logger log = LoggerFactory.getLogger(CheckTimer.class);

    private static final long TICK_MS = 10;

    private final EventLoop loop;

    /** The tasks of each tick that has some. */
    private final Map<Long, List<Task>> ticks = new HashMap<>();

    private static final class Task implements EventLoop.Timer {

        private final Runnable action;
        private boolean isCancelled;

        private Task(Runnable action) {
            this.action = action;
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }

        /** The failure of one task must not keep the others from running. */
        private void run() {
            try {
                if (!isCancelled) {
                    action.run();
                }
            } catch (RuntimeException failure) {
                log.error("a health check failed", failure);
            }
        }
    }

    CheckTimer(EventLoop loop) {
        this.loop = loop;
    }

    /** Runs a task once, {@code delayMs} to {@code delayMs + }{@value #TICK_MS} ms from now. */
    EventLoop.Timer after(long delayMs, Runnable action) {
        long nowMs = loop.nowMs();
        long tick = (nowMs + delayMs) / TICK_MS + 1;
        Task task = new Task(action);
        ticks.computeIfAbsent(tick, first -> {
                    loop.after(tick * TICK_MS - nowMs, () -> run(tick));
                    return new ArrayList<>();
                })
                .add(task);
        return task;
    }

    private void run(long tick) {
        List<Task> tasks = ticks.remove(tick);
        if (tasks != null) {
            tasks.forEach(Task::run);
        }
    }
}
