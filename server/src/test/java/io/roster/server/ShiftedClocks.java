// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.loop.EventLoop;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The clocks of a real server, which a test can shift. Timers keep their pace. Thread: any. */
final class ShiftedClocks {

    private final AtomicLong skippedMs = new AtomicLong();
    private final AtomicLong jumpedMs = new AtomicLong();

    /** Time passes on both clocks. */
    void skip(Duration time) {
        skippedMs.addAndGet(time.toMillis());
    }

    /** Only the wall clock changes. */
    void jump(Duration step) {
        jumpedMs.addAndGet(step.toMillis());
    }

    EventLoop of(EventLoop real) {
        return new EventLoop() {
            @Override
            public long nowMs() {
                return real.nowMs() + skippedMs.get();
            }

            @Override
            public long wallClockMs() {
                return real.wallClockMs() + skippedMs.get() + jumpedMs.get();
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
            public Timer after(long delayMs, Runnable task) {
                return real.after(delayMs, task);
            }

            @Override
            public Timer every(long periodMs, Runnable task) {
                return real.every(periodMs, task);
            }

            @Override
            public long failedTasks() {
                return real.failedTasks();
            }
        };
    }
}
