// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.config.ConfigRules;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import io.roster.server.worker.FairQueue;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs imports and applies one at a time, because each can take seconds and much memory. Users take turns; without a
 * user, hosts do. Thread: any; no method blocks. Its monitor guards the queue and the count of tasks.
 *
 * <p>When the queue is full, the user with the largest share loses their latest request.
 */
public final class ImportQueue {

    /** Each request counts as at least this part of the bytes that may wait. */
    private static final int MAX_REQUESTS = 1_000;

    private static final long MAX_BYTES = Math.max(
            2L * ConfigRules.MAX_CONTENT_BYTES,
            Math.min(100 << 20, Runtime.getRuntime().maxMemory() / 16));

    /** A command gives up after 40 s. Its request must not take effect long after that. */
    private static final long MAX_WAIT_S = 30;

    private static final Purpose IMPORTS = new Purpose("config-imports", "imports", 1, MAX_REQUESTS);

    private final Lane lane;
    private final LongSupplier nanoClock;
    private final FairQueue<Turn> waiting = new FairQueue<>(MAX_BYTES, Turn::bytes);

    /** The tasks that wait in the lane: at least one for each request. Each starts the request that is next by then. */
    private int tasks;

    private record Turn(long bytes, long queuedNs, CompletableFuture<Boolean> start) {}

    public ImportQueue(Workers workers, LongSupplier nanoClock) {
        this.lane = workers.open(IMPORTS);
        this.nanoClock = nanoClock;
    }

    /** Runs the work of a request in its turn. Fails with RESOURCE_EXHAUSTED if it finds no room or waits too long. */
    <R> CompletableFuture<R> run(Caller caller, int requestBytes, Supplier<CompletableFuture<R>> work) {
        Turn turn = new Turn(
                Math.max(MAX_BYTES / MAX_REQUESTS, requestBytes), nanoClock.getAsLong(), new CompletableFuture<>());
        CompletableFuture<R> result = turn.start().thenCompose(started -> work.get());
        String user = caller.authenticatedName();
        List<Turn> removed;
        boolean needsTask;
        synchronized (this) {
            removed = waiting.add(user.isEmpty() ? "host " + Text.host(caller.from()) : "user " + user, turn);
            needsTask = tasks < waiting.size();
            tasks += needsTask ? 1 : 0;
        }
        removed.forEach(each -> reject(each, "bytes of imports that wait", MAX_BYTES));
        if (needsTask) {
            var unused = lane.submit(() -> startNext(null)).exceptionally(this::startNext);
        }
        return result;
    }

    /** Returns whether a request has run. With a failure of the lane, the next request fails instead. */
    private boolean startNext(@Nullable Throwable laneFailure) {
        Turn next;
        synchronized (this) {
            tasks--;
            next = waiting.poll();
        }
        if (next == null) {
            return false;
        }
        if (laneFailure != null) {
            next.start().completeExceptionally(laneFailure);
        } else if (nanoClock.getAsLong() - next.queuedNs() > TimeUnit.SECONDS.toNanos(MAX_WAIT_S)) {
            reject(next, "seconds that an import waits", MAX_WAIT_S);
        }
        return next.start().complete(true);
    }

    private static void reject(Turn turn, String limited, long limit) {
        turn.start().completeExceptionally(RegistryException.exhausted(limited, limit, ErrorText.TRY_LATER.of()));
    }
}
