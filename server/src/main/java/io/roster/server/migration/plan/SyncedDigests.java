// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the side that no longer has the last value of a durable item that both had. Values are digests. Without such a value
 * nothing is removed. This side may also have lost the value, so {@code ValueMerge} decides. Thread: any; one at a time for each item.
 */
public final class SyncedDigests {
    public static final long ABSENT = 0;

    /** How long a source may take to show a change. After that, it is written again. */
    public static final long SHOWN_WITHIN_MS = 10_000;

    private final Map<String, Long> values;

    /** What was written to the source lately, the newest last. */
    private final Map<String, List<Sent>> sent = new ConcurrentHashMap<>();

    private record Sent(long value, long atMs) {}

    /** What must be done. */
    public enum Step {
        NOTHING,
        /** The source has got the value of this side, and does not show it yet. */
        WAIT,
        WRITE_HERE,
        WRITE_THERE,
        /** Both sides have changed it. */
        CONFLICT
    }

    SyncedDigests(Map<String, Long> saved) {
        values = new ConcurrentHashMap<>(saved);
    }

    /** The same on every server and in every run; never {@link #ABSENT}. Maps must be sorted. */
    public static long digest(Object... parts) {
        Hasher hasher = Hashing.sha256().newHasher();
        for (Object part : parts) {
            String text = part.toString();
            hasher.putInt(text.length()).putUnencodedChars(text);
        }
        return hasher.hash().asLong() | 1;
    }

    public Step decide(String item, long here, long there, long nowMs) {
        List<Sent> recent = sent.getOrDefault(item, List.of()).stream()
                .filter(each -> nowMs - each.atMs() < SHOWN_WITHIN_MS || (each.value() == there && there != get(item)))
                .toList();
        // The former value may be among them again; that it is still shown says nothing.
        int shown = there == get(item) ? -1 : Iterables.indexOf(recent, each -> each.value() == there);
        if (here == there || shown >= 0) {
            set(item, there);
        }
        List<Sent> open = recent.subList(shown + 1, recent.size());
        sent.compute(item, (same, before) -> open.isEmpty() ? null : open);
        long agreed = get(item);
        if (here == there) {
            return Step.NOTHING;
        } else if (there == agreed) {
            return !open.isEmpty() && open.get(open.size() - 1).value() == here ? Step.WAIT : Step.WRITE_THERE;
        } else if (here == agreed || here == ABSENT) {
            return Step.WRITE_HERE;
        }
        // A change counts for more than a removal.
        return there == ABSENT ? Step.WRITE_THERE : Step.CONFLICT;
    }

    /** The source has accepted a value in place of another one. Its reads may return the former one for a moment. */
    public void onSent(String item, long value, long replaced, long nowMs) {
        set(item, replaced);
        sent.merge(
                item,
                List.of(new Sent(value, nowMs)),
                (before, more) -> Stream.concat(before.stream(), more.stream()).toList());
    }

    /** Both sides have this value. */
    public void set(String item, long value) {
        values.compute(item, (same, before) -> value == ABSENT ? null : value);
    }

    public long get(String item) {
        return values.getOrDefault(item, ABSENT);
    }

    /** Whether a value is on its way to the source. */
    public boolean isSent(String item) {
        return sent.containsKey(item);
    }

    Map<String, Long> all() {
        return Map.copyOf(values);
    }
}
