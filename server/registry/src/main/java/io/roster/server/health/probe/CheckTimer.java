// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.loop.EventLoop;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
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

    /** The ticks that have tasks. */
    private final Map<Long, Tick> ticks = new HashMap<>();

    private record Tick(EventLoop.Timer timer, Set<Task> tasks) {}

    private final class Task implements EventLoop.Timer {
        private final long tick;
        private final Runnable action;
        private boolean isCancelled;

        private Task(long tick, Runnable action) {
            this.tick = tick;
            this.action = action;
        }

        /** Leaves nothing behind, because the tick may be an hour away. */
        @Override
        public void cancel() {
            isCancelled = true;
            Tick planned = ticks.get(tick);
            if (planned != null
                    && planned.tasks().remove(this)
                    && planned.tasks().isEmpty()) {
                planned.timer().cancel();
                ticks.remove(tick);
            }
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
        Task task = new Task(tick, action);
        Tick planned = ticks.computeIfAbsent(
                tick, first -> new Tick(loop.after(tick * TICK_MS - nowMs, () -> run(tick)), new LinkedHashSet<>(2)));
        planned.tasks().add(task);
        return task;
    }

    private void run(long tick) {
        Tick due = ticks.remove(tick);
        if (due != null) {
            due.tasks().forEach(Task::run);
        }
    }
}
