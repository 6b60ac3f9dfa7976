// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.budget;

/**
 * Allows a burst of events, and then one in each interval. All times come from one monotonic clock. The owner's lock
 * guards it.
 */
public final class TokenBucket {

    private final int burst;
    private final long refillMs;
    private int tokens;

    /** When the interval for the next token began. */
    private long sinceMs;

    /** Creates a full bucket. */
    public TokenBucket(int burst, long refillMs) {
        this.burst = burst;
        this.refillMs = refillMs;
        this.tokens = burst;
    }

    /** Takes a token and returns 0. If there is none, it returns the time until the next one, in milliseconds. */
    public long take(long nowMs) {
        refill(nowMs);
        if (tokens == 0) {
            return refillMs - (nowMs - sinceMs);
        }
        tokens--;
        return 0;
    }

    /** Returns a token that was taken. */
    public void giveBack() {
        tokens = Math.min(burst, tokens + 1);
    }

    public boolean isFull(long nowMs) {
        refill(nowMs);
        return tokens == burst;
    }

    private void refill(long nowMs) {
        long refilled = tokens == burst ? 0 : (nowMs - sinceMs) / refillMs;
        tokens = (int) Math.min(burst, tokens + refilled);
        sinceMs = tokens == burst ? nowMs : sinceMs + refilled * refillMs;
    }
}
