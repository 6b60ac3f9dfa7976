// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Those who wait until all followers have applied everything before a mark. Confined to the loop of a feed. */
final class Confirmations {

    /** A member that has not applied a change by then is too slow to wait for. One that does not answer is lost earlier. */
    private static final long TIMEOUT_MS = Link.SILENCE_MS + 2_000;

    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private record Waiting(long mark, long deadlineMs, Consumer<@Nullable String> done) {}

    /**
     * @param mark at least the mark of all earlier calls
     * @param done receives null, or why the followers have not applied everything
     */
    void add(long mark, long nowMs, Consumer<@Nullable String> done) {
        waiting.add(new Waiting(mark, nowMs + TIMEOUT_MS, done));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** All followers have applied everything before this mark. */
    void end(long mark) {
        while (!waiting.isEmpty() && waiting.element().mark() <= mark) {
            waiting.remove().done().accept(null);
        }
    }

    /**
     * Ends the waiting that has lasted too long.
     *
     * @param late the names of the members that have not applied everything before a mark
     */
    void endLate(long nowMs, LongFunction<String> late) {
        while (!waiting.isEmpty() && nowMs >= waiting.element().deadlineMs()) {
            Waiting first = waiting.remove();
            first.done().accept(late.apply(first.mark()) + " did not apply it within " + TIMEOUT_MS + " ms");
        }
    }
}
