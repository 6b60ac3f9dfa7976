// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the rate of new streams with a token bucket. Its state is the time at which the bucket is full again (the
 * generic cell rate algorithm, ITU-T I.371). Refused clients get different retry times at the same rate, so that they
 * do not all return at once. Thread: any.
 */
public final class ConnectRateLimiter {

    /** Size of the bucket: it accepts the burst when all clients of a server reconnect after a restart. */
    private static final int BURST_SECONDS = 5;

    /** Maximum retry time, for any number of refused clients. */
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The time that a client needs to connect. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final int perSecond;
    private final LongSupplier nanoTime;
    private final long interval;
    private final long burst;

    /** The time at which the bucket is full again. */
    private final AtomicLong fullAt;

    /** The latest retry time that a refused client got. */
    private final AtomicLong lastRetry;

    /** The time by which all refused clients have tried again. */
    private final AtomicLong retriedAt;

    /**
     * @param perSecond the rate, at least 1; a burst may have five times as many streams
     */
    public ConnectRateLimiter(int perSecond, LongSupplier nanoTime) {
        this.perSecond = perSecond;
        this.nanoTime = nanoTime;
        this.interval = Math.max(1, TimeUnit.SECONDS.toNanos(1) / perSecond);
        this.burst = TimeUnit.SECONDS.toNanos(BURST_SECONDS);
        this.fullAt = new AtomicLong(nanoTime.getAsLong());
        this.lastRetry = new AtomicLong(nanoTime.getAsLong());
        this.retriedAt = new AtomicLong(nanoTime.getAsLong());
    }

    long now() {
        return nanoTime.getAsLong();
    }

    int perSecond() {
        return perSecond;
    }

    /**
     * Takes a token.
     *
     * @return 0 if the stream may start, else the retry time in milliseconds
     */
    long tryEnter() {
        long now = nanoTime.getAsLong();
        while (true) {
            long before = fullAt.get();
            long after = later(before, now) + interval;
            if (after - now > burst) {
                return refused(now);
            }
            if (fullAt.compareAndSet(before, after)) {
                return 0;
            }
        }
    }

    boolean expectsRetries() {
        return retriedAt.get() - nanoTime.getAsLong() > 0;
    }

    private long refused(long now) {
        long at = lastRetry.updateAndGet(before -> {
            long next = later(before, now) + interval;
            return next - now > MAX_RETRY_NANOS ? now + MAX_RETRY_NANOS : next;
        });
        // The SDK adds up to half of the time as jitter.
        retriedAt.accumulateAndGet(at + (at - now) / 2 + CONNECT_NANOS, ConnectRateLimiter::later);
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(at - now));
    }

    /** The later of two times of a clock that may overflow. */
    private static long later(long a, long b) {
        return a - b > 0 ? a : b;
    }
}
