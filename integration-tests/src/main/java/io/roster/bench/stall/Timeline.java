// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.stall;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** What one thread did when, on the clock of {@link System#nanoTime}. Its spans do not overlap. Not thread-safe. */
final class Timeline {
    private final NavigableMap<Long, Span> byStart = new TreeMap<>();

    private record Span(long endNs, String activity) {}

    void add(long startNs, long endNs, String activity) {
        if (endNs > startNs) {
            byStart.put(startNs, new Span(endNs, activity));
        }
    }

    /** The nanoseconds that each activity took of an interval. */
    Map<String, Long> between(long fromNs, long untilNs) {
        Map<String, Long> times = new HashMap<>();
        long firstNs = Objects.requireNonNullElse(byStart.floorKey(fromNs), fromNs);
        byStart.subMap(firstNs, untilNs).forEach((startNs, span) -> {
            long sharedNs = Math.min(span.endNs(), untilNs) - Math.max(startNs, fromNs);
            if (sharedNs > 0) {
                times.merge(span.activity(), sharedNs, Long::sum);
            }
        });
        return times;
    }
}
