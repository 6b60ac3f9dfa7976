// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.loop;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Timers that stand still while the client is busy with its own start. Loading gRPC takes over 2 s of CPU time, which
 * is longer than a timeout in a container with a fraction of a core.
 *
 * <p>They count ticks instead of time. A busy loop delays its tick, and a tick does not count while gRPC's threads
 * work. The start is over once no timer is left, because the first calls have ended. Loop only.
 */
final class StartupTimers {

    static final long TICK_MS = 50;

    /** The start also ends after this time of waiting, if calls always overlap. */
    private static final long MAX_WAITED_MS = 10_000;
    /** The application's own traffic may keep gRPC's threads busy for good. */
    static final long MAX_BUSY_MS = 60_000;

    private static final class Countdown {
        private final Runnable task;
        private long leftMs;

        Countdown(long leftMs, Runnable task) {
            this.leftMs = leftMs;
            this.task = task;
        }
    }

    private final EventLoop.Scheduler loop;
    private final BooleanSupplier isBusy;
    private final Set<Countdown> running = new LinkedHashSet<>();
    private boolean hasBegun;
    private boolean isOver;
    private long waitedMs;
    private long busyMs;

    StartupTimers(EventLoop.Scheduler loop, BooleanSupplier isBusy) {
        this.loop = loop;
        this.isBusy = isBusy;
    }

    EventLoop.Timer schedule(long delayMs, Runnable task) {
        if (isOver) {
            return loop.schedule(delayMs, task);
        }
        if (!hasBegun) {
            hasBegun = true;
            loop.schedule(TICK_MS, this::tick);
        }
        // A part of the present tick has passed already.
        Countdown countdown = new Countdown(delayMs + TICK_MS, task);
        running.add(countdown);
        return () -> running.remove(countdown);
    }

    private void tick() {
        isOver |= running.isEmpty() || waitedMs >= MAX_WAITED_MS || busyMs >= MAX_BUSY_MS;
        if (!isOver && isBusy.getAsBoolean()) {
            busyMs += TICK_MS;
        } else {
            waitedMs += TICK_MS;
            List.copyOf(running).forEach(this::countDown);
        }
        if (!isOver || !running.isEmpty()) {
            loop.schedule(TICK_MS, this::tick);
        }
    }

    private void countDown(Countdown countdown) {
        countdown.leftMs -= TICK_MS;
        // An earlier task of this tick may have cancelled it.
        if (countdown.leftMs <= 0 && running.remove(countdown)) {
            countdown.task.run();
        }
    }
}
