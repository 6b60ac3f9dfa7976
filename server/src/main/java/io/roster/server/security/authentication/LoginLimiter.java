// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.budget.TokenBucket;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits failed logins with a token bucket for each source. A login takes an attempt when it begins and returns it when
 * it succeeds, so parallel logins cannot exceed the limit. A full bucket is removed. The number of buckets is also
 * bounded; beyond it, the least recently used one is dropped. Thread: any.
 */
final class LoginLimiter {

    private final int burst;
    private final long refillMs;
    private final LongSupplier nowMs;
    private final Map<String, TokenBucket> buckets;

    /**
     * @param burst the number of failures that a source may have at once
     * @param refillMs the time after which one more attempt is allowed
     * @param maxSources the maximum number of buckets
     */
    LoginLimiter(int burst, long refillMs, int maxSources, LongSupplier nowMs) {
        this.burst = burst;
        this.refillMs = refillMs;
        this.nowMs = nowMs;
        this.buckets = new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, TokenBucket> eldest) {
                return size() > maxSources;
            }
        };
    }

    /**
     * Takes an attempt of a source.
     *
     * @param source a text of limited length
     * @return 0 if the source had an attempt left; else the time until it has one, in milliseconds
     */
    synchronized long take(String source) {
        long now = nowMs.getAsLong();
        removeFull(now);
        return buckets.computeIfAbsent(source, unused -> new TokenBucket(burst, refillMs))
                .take(now);
    }

    /** Returns an attempt of a source that did not fail. */
    synchronized void giveBack(String source) {
        buckets.computeIfPresent(source, (unused, bucket) -> {
            bucket.giveBack();
            return bucket.isFull(nowMs.getAsLong()) ? null : bucket;
        });
    }

    /** Removes full buckets, beginning with the least recently used one: the others are seldom full before it. */
    private void removeFull(long now) {
        Iterator<TokenBucket> eldestFirst = buckets.values().iterator();
        while (eldestFirst.hasNext() && eldestFirst.next().isFull(now)) {
            eldestFirst.remove();
        }
    }

    synchronized int size() {
        return buckets.size();
    }
}
