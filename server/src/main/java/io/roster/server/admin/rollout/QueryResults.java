// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.text.RolloutText;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the query of one rollout on this member, one at a time, and says what the results mean now. Never waits. Times
 * are on a monotonic clock. Owned by the thread of {@link RolloutChecks}.
 */
final class QueryResults {

    static final Analysis AWAITED = new Analysis(Analysis.State.PENDING, RolloutText.QUERY_AWAITED.of());

    /** Between a result and the next query. */
    static final long PAUSE_MS = 3_000;

    /** An older result passes no step. It counts from the sending, so it is longer than the timeout. */
    static final long MAX_AGE_MS = 15_000;

    private static final long NOT_DUE = Long.MAX_VALUE;

    private final Function<Query, CompletableFuture<Analysis>> prometheus;
    private @Nullable Sent inFlight;
    private @Nullable Sent last;
    private long nextMs = Long.MIN_VALUE;

    /** Since when the step has had its time, without an interruption. */
    private long dueSinceMs = NOT_DUE;

    private record Sent(Query query, int step, long atMs, CompletableFuture<Analysis> result) {

        boolean hasFailed() {
            return result.join().state() == Analysis.State.FAILED && !query.isBlind();
        }
    }

    /** @param prometheus its futures never fail */
    QueryResults(Function<Query, CompletableFuture<Analysis>> prometheus) {
        this.prometheus = prometheus;
    }

    /**
     * The evidence for a check. A failure is final, and an error lasts until the next result.
     *
     * @param query for the clients that are chosen now
     * @param checkMs the time between two checks, for which a result may have waited
     */
    Analysis analysis(Query query, int step, long nowMs, long checkMs) {
        if (inFlight != null && inFlight.result().isDone()) {
            last = inFlight;
            inFlight = null;
            nextMs = last.hasFailed() ? Long.MAX_VALUE : nowMs + PAUSE_MS;
        }
        if (last != null && (last.hasFailed() || last.result().join().state() == Analysis.State.ERROR)) {
            return last.result().join();
        }
        if (query.isBlind()) {
            return new Analysis(Analysis.State.PENDING, RolloutText.QUERY_NAMES_NONE.of());
        }
        boolean coversStep = last != null
                && last.query().equals(query)
                && last.step() == step
                && last.atMs() >= dueSinceMs
                && nowMs - last.atMs() <= MAX_AGE_MS + checkMs;
        return coversStep ? Analysis.PASSED : AWAITED;
    }

    /**
     * Sends the next query if it is time. A blind one is sent too: it shows whether Prometheus responds.
     *
     * @param isDue whether the check has found that the step has had its time
     */
    void onChecked(Query query, int step, boolean isDue, long nowMs) {
        dueSinceMs = isDue ? Math.min(dueSinceMs, nowMs) : NOT_DUE;
        if (inFlight == null && nowMs >= nextMs) {
            inFlight = new Sent(query, step, nowMs, prometheus.apply(query));
        }
    }
}
