// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits what callers make the server hold for one purpose, usually in bytes: in all, and for each caller. A caller can use a
 * share of what the others leave, so that a few callers never use up everything. Thread: any.
 */
public final class Budget {

    private static final long RETRY_AFTER_MS = 1_000;

    /** The memory of an object with a few fields, and of its entry in a map, by estimate. */
    private static final long OBJECT = 100;

    /** The memory of a text without its characters, by estimate. */
    private static final long TEXT = 40;

    private final String name;
    private final long max;
    private final double share;
    private final String remedy;
    private final AtomicLong used = new AtomicLong();
    private final ConcurrentMap<String, Long> byCaller = new ConcurrentHashMap<>();

    /**
     * @param name what is limited, such as "bytes of long polls"; for people
     * @param max for all callers
     * @param share the part that one caller can use of what the others leave
     * @param remedy what to do when the limit is reached
     */
    public Budget(String name, long max, double share, String remedy) {
        this.name = name;
        this.max = max;
        this.share = share;
        this.remedy = remedy;
    }

    /** A budget that only counts. */
    public static Budget unlimited() {
        return new Budget("", Long.MAX_VALUE, 1, "");
    }

    /** A budget with the same limits of which nothing is used. */
    public Budget unused() {
        return new Budget(name, max, share, remedy);
    }

    /** The memory of an object with these texts, by estimate: rather too high than too low. */
    public static long bytes(String... texts) {
        long bytes = OBJECT;
        for (String text : texts) {
            bytes += TEXT + 2L * text.length();
        }
        return bytes;
    }

    /** The memory of an object with these names and values, by estimate. */
    public static long bytes(Map<String, String> texts) {
        long bytes = OBJECT;
        for (Map.Entry<String, String> each : texts.entrySet()) {
            bytes += bytes(each.getKey(), each.getValue());
        }
        return bytes;
    }

    /** What is used in all. */
    public long used() {
        return used.get();
    }

    /** What each caller uses, by the name of its principal. */
    public Map<String, Long> byCaller() {
        return Collections.unmodifiableMap(byCaller);
    }

    /** What one caller uses. */
    public long used(String caller) {
        return byCaller.getOrDefault(caller, 0L);
    }

    public long max() {
        return max;
    }

    /**
     * Counts more or, if the number is negative, less, whatever the limits are: for data that exists already.
     *
     * @param caller the name of the caller's principal; if it is empty, only the limit of all callers counts
     */
    public void count(String caller, long more) {
        used.addAndGet(more);
        if (!caller.isEmpty() && more != 0) {
            byCaller.merge(caller, more, (before, change) -> before + change == 0 ? null : before + change);
        }
    }

    /**
     * Counts more if the limits allow it; see {@link #count}. Nothing is always allowed.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED otherwise; then nothing was counted
     */
    public void reserve(String caller, long more) {
        if (more == 0) {
            return;
        }
        count(caller, more);
        long all = used.get();
        long own = used(caller);
        long most = (long) (share * Math.max(0, max - (all - own)));
        boolean hasMoreThanItsShare = share < 1 && !caller.isEmpty() && own > most;
        if (all <= max && !hasMoreThanItsShare) {
            return;
        }
        count(caller, -more);
        throw (hasMoreThanItsShare
                        ? RegistryException.exhausted(name + " of " + caller, most, remedy)
                        : RegistryException.exhausted(name, max, remedy))
                .retryAfter(RETRY_AFTER_MS);
    }

    /** Starts to count what one request or stream of a caller holds. */
    public Reservation reservation(String caller) {
        return new Reservation(caller);
    }

    /** What one request or stream holds. Thread: any. */
    public final class Reservation {

        private final String caller;
        private long held;
        private boolean hasEnded;

        private Reservation(String caller) {
            this.caller = caller;
        }

        /**
         * Holds more.
         *
         * @throws RegistryException RESOURCE_EXHAUSTED if the limits do not allow it
         */
        public synchronized void add(long more) {
            if (!hasEnded) {
                reserve(caller, more);
                held += more;
            }
        }

        /** Holds less. */
        public synchronized void remove(long fewer) {
            if (!hasEnded) {
                count(caller, -fewer);
                held -= fewer;
            }
        }

        /** Holds nothing any more. Calling it again has no effect. */
        public synchronized void end() {
            if (!hasEnded) {
                hasEnded = true;
                count(caller, -held);
            }
        }
    }
}
