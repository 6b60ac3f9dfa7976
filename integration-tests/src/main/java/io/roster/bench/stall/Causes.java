// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.stall;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the cause of a delay: the activity that took the largest part of it.
 *
 * @param threads the pauses of both processes, and the runs and waits of their loops
 * @param tasks what the server's loops did while they ran
 */
record Causes(List<Timeline> threads, Timeline tasks) {
    static final String SERVER_BUSY = "server: loop busy";
    static final String UNKNOWN = "neither process was busy";

    String of(long dueNs, long seenNs) {
        String cause = longest(threads.stream(), dueNs, seenNs)
                .filter(activity -> activity.getValue() >= (seenNs - dueNs) / 4)
                .map(Map.Entry::getKey)
                .orElse(UNKNOWN);
        return cause.equals(SERVER_BUSY)
                ? longest(Stream.of(tasks), dueNs, seenNs)
                        .map(task -> "server: " + task.getKey())
                        .orElse(cause)
                : cause;
    }

    private static Optional<Map.Entry<String, Long>> longest(Stream<Timeline> timelines, long fromNs, long untilNs) {
        return timelines
                .flatMap(each -> each.between(fromNs, untilNs).entrySet().stream())
                .max(Map.Entry.comparingByValue());
    }
}
