// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.loop.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The clock of real servers, which a test can turn by hours. Timers of ten minutes or more run only then. Shorter ones
 * and the monotonic clock keep the real time, so that no connection times out. Thread: any.
 */
public final class TurnedClock {
    public static final long HOUR_MS = 3_600_000;
    private static final long LONG_MS = 600_000;

    private final AtomicLong aheadMs = new AtomicLong();
    private final AtomicLong skippedMs = new AtomicLong();
    private final Set<Alarm> alarms = ConcurrentHashMap.newKeySet();

    private record Alarm(EventLoop loop, AtomicLong dueMs, long periodMs, Runnable task) {}

    public RosterServer start(RosterServer.Builder server) throws IOException {
        return server.start(TurnedLoop::new);
    }

    public long wallClockMs() {
        return System.currentTimeMillis() + aheadMs.get();
    }

    /** Turns the monotonic clock too, which ages leases and caches. No timer runs earlier for it. */
    public void skip(Duration time) {
        aheadMs.addAndGet(time.toMillis());
        skippedMs.addAndGet(time.toMillis());
    }

    /** Returns when the timers of this hour have run. */
    public void passHour() {
        aheadMs.addAndGet(HOUR_MS);
        for (Alarm alarm : List.copyOf(alarms)) {
            try {
                CompletableFuture.runAsync(() -> ringIfDue(alarm), alarm.loop()::execute)
                        .join();
            } catch (RejectedExecutionException serverHasStopped) {
                alarms.remove(alarm);
            }
        }
    }

    private void ringIfDue(Alarm alarm) {
        // A timer may be set a moment after its delay was computed.
        if (alarms.contains(alarm) && alarm.dueMs().get() < wallClockMs() + LONG_MS) {
            if (alarm.periodMs() == 0) {
                alarms.remove(alarm);
            }
            alarm.dueMs().addAndGet(alarm.periodMs());
            alarm.task().run();
        }
    }

    private final class TurnedLoop implements EventLoop {
        private final EventLoop real;

        TurnedLoop(EventLoop real) {
            this.real = real;
        }

        @Override
        public long wallClockMs() {
            return TurnedClock.this.wallClockMs();
        }

        @Override
        public Timer after(long delayMs, Runnable task) {
            return delayMs < LONG_MS ? real.after(delayMs, task) : alarm(delayMs, 0, task);
        }

        @Override
        public Timer every(long periodMs, Runnable task) {
            return periodMs < LONG_MS ? real.every(periodMs, task) : alarm(periodMs, periodMs, task);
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
        public long nowMs() {
            return real.nowMs() + skippedMs.get();
        }

        @Override
        public long failedTasks() {
            return real.failedTasks();
        }

        private Timer alarm(long delayMs, long periodMs, Runnable task) {
            Alarm alarm = new Alarm(real, new AtomicLong(wallClockMs() + delayMs), periodMs, task);
            alarms.add(alarm);
            return () -> alarms.remove(alarm);
        }
    }
}
