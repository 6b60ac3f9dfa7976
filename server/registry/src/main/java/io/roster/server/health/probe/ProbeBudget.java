// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the connections to instances: how many begin in each second, and how many are open at once. Thread: any. */
final class ProbeBudget {

    /** Connections that may begin at once after a quiet time, as the time in which they would begin one by one. */
    private static final long BURST_MICROS = 50_000;

    private final long stepMicros;
    private final int mostOpen;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong nextMicros = new AtomicLong(Long.MIN_VALUE);

    /**
     * @param perSecond how many may begin in each second
     * @param mostOpen how many may be open at once
     */
    ProbeBudget(int perSecond, int mostOpen) {
        this.stepMicros = 1_000_000 / perSecond;
        this.mostOpen = mostOpen;
    }

    /** Reserves the next free moment for one connection; returns how long to wait for it. */
    long reserve(long nowMs) {
        long nowMicros = nowMs * 1_000;
        long reserved = nextMicros.accumulateAndGet(
                nowMicros - BURST_MICROS, (next, earliest) -> Math.max(next, earliest) + stepMicros);
        return Math.max(0, (reserved - stepMicros - nowMicros + 999) / 1_000);
    }

    /** Reserves one connection that begins at once; false if it would have to wait. */
    boolean reserveNow(long nowMs) {
        long nowMicros = nowMs * 1_000;
        long earliest = nowMicros - BURST_MICROS;
        long next = nextMicros.get();
        while (next <= nowMicros) {
            if (nextMicros.compareAndSet(next, Math.max(next, earliest) + stepMicros)) {
                return true;
            }
            next = nextMicros.get();
        }
        return false;
    }

    /** Opens one connection; false if there are too many. */
    boolean open() {
        if (open.incrementAndGet() > mostOpen) {
            open.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Opens one connection, however many there are. */
    void openAnyway() {
        open.incrementAndGet();
    }

    void close() {
        open.decrementAndGet();
    }
}
