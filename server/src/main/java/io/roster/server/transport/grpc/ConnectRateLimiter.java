// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.roster.server.core.model.Budget;
import io.roster.server.security.principal.Principal;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the rate of new streams with a token bucket, of which each account gets a share. Tokens return at the rate, in
 * the order in which they were taken. Rejected clients get different retry times at the same rate, so that they do not
 * all return at once. Thread: any.
 */
public final class ConnectRateLimiter {
    /** A lone account's part of the bucket: it accepts the burst when all clients reconnect after a restart. */
    private static final int BURST_SECONDS = 5;

    /** Maximum retry time, for any number of refused clients. */
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The time that a client needs to connect. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final int perSecond;
    private final LongSupplier nanoTime;
    private final long interval;

    // This object guards all fields below.
    private final Budget tokens;
    private final Queue<Token> taken = new ArrayDeque<>();

    /** The time at which the bucket is full again. */
    private long fullAt;

    /** The latest retry time that a refused client got. */
    private long lastRetry;

    /** The time by which all refused clients have tried again. */
    private long retriedAt;

    private record Token(String account, long returnsAt) {}

    /**
     * @param perSecond the rate, at least 1; a burst of one account may have five times as many streams
     */
    public ConnectRateLimiter(int perSecond, LongSupplier nanoTime) {
        this.perSecond = perSecond;
        this.nanoTime = nanoTime;
        this.interval = Math.max(1, TimeUnit.SECONDS.toNanos(1) / perSecond);
        long size = (long) Math.ceil(perSecond / Budget.MOST * BURST_SECONDS);
        this.tokens = new Budget("max-connects-per-second", size, Budget.MOST, "");
        this.fullAt = nanoTime.getAsLong();
        this.lastRetry = fullAt;
        this.retriedAt = fullAt;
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
     * @param account empty for the streams without one, which have one share together
     * @return 0 if the stream may start, else the retry time in milliseconds
     */
    synchronized long tryEnter(String account) {
        long now = nanoTime.getAsLong();
        while (!taken.isEmpty() && taken.element().returnsAt() - now <= 0) {
            tokens.count(taken.remove().account(), -1);
        }
        String charged = account.isEmpty() ? Principal.ANONYMOUS_LABEL : account;
        if (!tokens.fits(charged, 1)) {
            return refused(now);
        }
        fullAt = later(fullAt, now) + interval;
        tokens.count(charged, 1);
        taken.add(new Token(charged, fullAt));
        return 0;
    }

    synchronized boolean expectsRetries() {
        return retriedAt - nanoTime.getAsLong() > 0;
    }

    private long refused(long now) {
        long wait = Math.min(MAX_RETRY_NANOS, later(lastRetry, now) + interval - now);
        lastRetry = now + wait;
        // The SDK adds up to half of the time as jitter.
        retriedAt = later(retriedAt, lastRetry + wait / 2 + CONNECT_NANOS);
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(wait));
    }

    /** The later of two times of a clock that may overflow. */
    private static long later(long a, long b) {
        return a - b > 0 ? a : b;
    }
}
