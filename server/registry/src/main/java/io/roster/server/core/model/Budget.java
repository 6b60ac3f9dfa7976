// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits what callers make the server hold, usually in bytes: in all, and for each caller. A caller can use a share of
 * what the others leave, so that a few callers never use up everything. Thread: any.
 *
 * <p>With 800 bytes and a share of {@link #MOST}, a lone caller gets 700. A second one then gets 87 of the other 100.
 * Nothing is taken back from a caller whose share shrinks because the others grow.
 *
 * <p>What stays in memory counts toward {@link #ofHeap one budget}, directly or through a {@link #part} that has a
 * further cap. {@code BUDGETS.md} in this module lists everything that requests can make grow, with its bound.
 */
public final class Budget {

    /** A share that hardly limits a lone caller, and still leaves room for others. */
    public static final double MOST = 0.875;

    private static final long RETRY_AFTER_MS = 1_000;

    /** The memory of an object with a few fields, and of its entry in a map, by estimate. */
    private static final long OBJECT = 100;

    /** The memory of a text without its characters, by estimate. */
    private static final long TEXT = 40;

    /** The memory of a text's entry in a set, and of the padding of a short one, by estimate. */
    private static final long ENTRY = 48;

    private final String name;
    private final long max;
    private final double share;
    private final CharSequence remedy;

    /** The budget that counts the use of this one too, or null. */
    private final @Nullable Budget whole;

    /** Whether callers without a name share like one caller. Otherwise only {@link #max} limits them. */
    private final boolean sharesUnnamed;

    private final AtomicLong used = new AtomicLong();

    /** The sum of {@link #byCaller}. */
    private final AtomicLong named = new AtomicLong();

    private final ConcurrentMap<String, Long> byCaller = new ConcurrentHashMap<>();

    /**
     * @param name what is limited, such as "bytes of long polls"; for people
     * @param max for all callers
     * @param share the part that one caller can use of what the others leave
     * @param remedy what to do when the limit is reached
     */
    public Budget(String name, long max, double share, CharSequence remedy) {
        this(name, max, share, remedy, null, false);
    }

    private Budget(
            String name, long max, double share, CharSequence remedy, @Nullable Budget whole, boolean sharesUnnamed) {
        this.name = name;
        this.max = max;
        this.share = share;
        this.remedy = remedy;
        this.whole = whole;
        this.sharesUnnamed = sharesUnnamed;
    }

    /** The budget of a server's heap. Anonymous clients count as one caller, so they cannot keep accounts out. */
    public static Budget ofHeap(long maxBytes) {
        return new Budget("bytes of memory", maxBytes, MOST, "try another server, or raise the heap", null, true);
    }

    /** A budget that only counts. */
    public static Budget unlimited() {
        return new Budget("", Long.MAX_VALUE, 1, "");
    }

    /** A budget with limits of its own, whose use also counts toward this one. */
    public Budget part(String partName, long partMax, double partShare, CharSequence partRemedy) {
        return new Budget(partName, partMax, partShare, partRemedy, this, false);
    }

    /** A budget with the same limits of which nothing is used. */
    public Budget unused() {
        return new Budget(name, max, share, remedy, whole, sharesUnnamed);
    }

    /** The caller that is charged for data without an owner. */
    public static String namespace(String namespace) {
        return "namespace " + namespace;
    }

    /** The memory of an object with these texts, by estimate: rather too high than too low. */
    public static long bytes(String... texts) {
        long bytes = OBJECT;
        for (String text : texts) {
            bytes += TEXT + 2L * text.length();
        }
        return bytes;
    }

    /** The memory of a collection of texts, by estimate. */
    public static long bytes(Collection<String> texts) {
        return bytes(texts.toArray(String[]::new)) + ENTRY * texts.size();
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

    /** What one caller uses; with an empty name, all that no named caller uses. */
    public long used(String caller) {
        return caller.isEmpty() ? used.get() - named.get() : byCaller.getOrDefault(caller, 0L);
    }

    public long max() {
        return max;
    }

    /** The most that a caller may use while the others keep what they have. */
    public long maxOf(String caller) {
        long left = leftFor(used(caller));
        return hasShare(caller) ? (long) (share * left) : left;
    }

    /** The most that several named callers may use together, if they have one share among them. */
    public long maxOfGroup(long usedByGroup) {
        return (long) (share * leftFor(usedByGroup));
    }

    private long leftFor(long own) {
        // A caller can be charged a moment before the total includes its data.
        long ofOthers = Math.max(0, used.get() - own);
        return Math.max(0, max - ofOthers);
    }

    /**
     * Counts more or, if the number is negative, less, whatever the limits are: for data that exists already.
     *
     * @param caller the name of the caller's principal or {@link #namespace}, or empty
     */
    public void count(String caller, long more) {
        if (more == 0) {
            return;
        }
        used.addAndGet(more);
        attribute(caller, more);
        if (whole != null) {
            whole.count(caller, more);
        }
    }

    /** Charges one caller for what was counted for another one, whatever the limits are. */
    public void move(String from, String to, long amount) {
        attribute(from, -amount);
        attribute(to, amount);
        if (whole != null) {
            whole.move(from, to, amount);
        }
    }

    private void attribute(String caller, long more) {
        if (!caller.isEmpty() && more != 0) {
            named.addAndGet(more);
            byCaller.merge(caller, more, (before, change) -> before + change == 0 ? null : before + change);
        }
    }

    /** Whether the limits allow a caller more at this moment. Nothing is always allowed. */
    public boolean fits(String caller, long more) {
        return more <= 0 || exceeded(caller, more) == null;
    }

    /**
     * Checks that more {@link #fits}, and counts nothing.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED, with the limit and a time to try again
     */
    public void check(String caller, long more) {
        Budget full = more <= 0 ? null : exceeded(caller, more);
        if (full != null) {
            throw full.rejection(caller);
        }
    }

    /**
     * Counts more if it {@link #fits}. Concurrent callers cannot exceed the limits together.
     *
     * @throws RegistryException as {@link #check}; then nothing was counted
     */
    public void reserve(String caller, long more) {
        count(caller, more);
        Budget full = more <= 0 ? null : exceeded(caller, 0);
        if (full != null) {
            count(caller, -more);
            throw full.rejection(caller);
        }
    }

    private @Nullable Budget exceeded(String caller, long more) {
        if (more > maxOf(caller) - used(caller)) {
            return this;
        }
        return whole == null ? null : whole.exceeded(caller, more);
    }

    private boolean hasShare(String caller) {
        return share < 1 && (sharesUnnamed || !caller.isEmpty());
    }

    /** The error for a caller that has reached its limit of this budget. */
    public RegistryException rejection(String caller) {
        String limit = hasShare(caller) && !caller.isEmpty() ? name + " of " + caller : name;
        return RegistryException.exhausted(limit, hasShare(caller) ? maxOf(caller) : max, remedy)
                .retryAfter(RETRY_AFTER_MS);
    }

    /** Starts to count what one request or stream of a caller holds. */
    public Reservation reservation(String caller) {
        return new Reservation(caller);
    }

    /** What one request or stream holds. Thread: any. */
    public final class Reservation {

        private String caller;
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

        /** Charges another caller from now on, whatever the limits are. */
        public synchronized void moveTo(String next) {
            if (!hasEnded) {
                move(caller, next, held);
            }
            caller = next;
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
