// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The time that a server has seen pass on its monotonic clock, with what the wall clock showed meanwhile. It says which
 * timestamps are really old. Neither a jump nor a downtime counts, because a starting server cannot tell them apart.
 *
 * <p>Thread: any; its lock guards its state.
 */
public final class ObservedTime {

    /** Each restart and each jump adds a span. Merging them only delays an expiry. */
    public static final int MAX_SPANS = 64;

    /** A jump is seen only at the next reading, so timestamps may have been given shortly before a span's start. */
    private static final long UNOBSERVED_MS = 60_000;

    /** The oldest first; never empty. The last one grows. */
    private final List<Span> spans = new ArrayList<>();

    /** The monotonic clock at the end of the last span. */
    private long observedAtMs;

    /** A time without a jump: the wall clock showed {@code startMs} or more at its start, and advanced with it. */
    public record Span(long startMs, long lengthMs) {

        public long endMs() {
            return startMs + lengthMs;
        }
    }

    ObservedTime(long monotonicMs, long wallClockMs) {
        observedAtMs = monotonicMs;
        spans.add(new Span(wallClockMs, 0));
    }

    synchronized void observe(long monotonicMs, long wallClockMs) {
        long elapsedMs = Math.max(0, monotonicMs - observedAtMs);
        observedAtMs += elapsedMs;
        Span last = spans.get(spans.size() - 1);
        if (Math.abs(wallClockMs - last.endMs() - elapsedMs) < ServerClock.JUMP_MS) {
            spans.set(spans.size() - 1, new Span(last.startMs(), last.lengthMs() + elapsedMs));
        } else {
            // The moment of the jump is unknown, so the time since the last reading does not count.
            spans.add(new Span(wallClockMs, 0));
            mergeSurplus();
        }
    }

    /** Adds the spans of earlier runs. */
    synchronized void restore(List<Span> earlier) {
        spans.addAll(0, earlier);
        mergeSurplus();
    }

    public synchronized List<Span> spans() {
        return List.copyOf(spans);
    }

    /** The lowest time that the wall clock has shown in the last {@code ageMs}; 0 if less time was observed. */
    synchronized long lowestWithin(long ageMs) {
        long lowestMs = Long.MAX_VALUE;
        long leftMs = ageMs;
        for (int i = spans.size() - 1; i >= 0; i--) {
            Span span = spans.get(i);
            if (span.lengthMs() >= leftMs) {
                return Math.min(lowestMs, span.endMs() - leftMs);
            }
            lowestMs = Math.min(lowestMs, span.startMs() - UNOBSERVED_MS);
            leftMs -= span.lengthMs();
        }
        return 0;
    }

    /** Closes the smallest gaps by moving the higher span down. The last span stays, because readings continue it. */
    private void mergeSurplus() {
        while (spans.size() > MAX_SPANS) {
            int first = IntStream.range(0, spans.size() - 2)
                    .boxed()
                    .min(Comparator.comparingLong(i ->
                            Math.abs(spans.get(i + 1).startMs() - spans.get(i).endMs())))
                    .orElseThrow();
            Span earlier = spans.get(first);
            Span later = spans.remove(first + 1);
            long startMs = Math.min(earlier.startMs(), later.startMs() - earlier.lengthMs());
            spans.set(first, new Span(startMs, earlier.lengthMs() + later.lengthMs()));
        }
    }
}
