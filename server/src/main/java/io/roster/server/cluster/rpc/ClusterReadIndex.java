// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.server.config.ReadIndex;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.SentenceException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Has a quorum confirm that this member is current: once a second, and at once for callers that wait. One round runs at
 * a time, and serves all callers that came before it began. Thread: any; the rounds are started on the loop.
 */
final class ClusterReadIndex implements ReadIndex {

    private static final long PERIOD_MS = 1_000;
    private static final long RETRY_MS = 100;

    /** Two rounds are missing then. */
    private static final long STALE_MS = 3_000;

    /** Long enough for an election, as for writes. */
    private static final long TIMEOUT_MS = 5_000;

    /** Reads are promised a delay of at most 200 ms, and a timer is never early. */
    private static final long READ_TIMEOUT_MS = 180;

    /** A busy machine needs long to open the Raft log. */
    private static final long OPENING_TIMEOUT_MS = 30_000;

    private final EventLoop loop;
    private final Supplier<CompletableFuture<Void>> round;
    private final BooleanSupplier isOpening;

    /** The oldest first. Guarded by this. */
    private final Deque<Callers> waiting = new ArrayDeque<>();

    /** The number of rounds that have begun. Written under the monitor. */
    private volatile long rounds;

    /** The number of the last successful round; 0 before the first. Written by the loop, like the fields below. */
    private volatile long confirmedRound;

    /** When that round began. */
    private volatile long confirmedAtMs;

    /** Null while a round runs. */
    private EventLoop.@Nullable Timer pause;

    /** Why the last round has failed, or why the present one is late. */
    private volatile Sentence lastFailure = ErrorText.NO_QUORUM.of();

    private volatile boolean isClosed;

    /** Those that came between the starts of two rounds. */
    private record Callers(long mark, long sinceMs, CompletableFuture<Void> confirmed) {}

    /**
     * @param round tries once to confirm that this member is current; fails with the reason, and always ends
     * @param isOpening whether the Raft log is being opened
     */
    ClusterReadIndex(EventLoop loop, Supplier<CompletableFuture<Void>> round, BooleanSupplier isOpening) {
        this.loop = loop;
        this.round = round;
        this.isOpening = isOpening;
        this.confirmedAtMs = loop.nowMs() - STALE_MS;
    }

    void start() {
        loop.execute(this::beginRound);
    }

    @Override
    public synchronized CompletableFuture<Void> whenCurrent() {
        if (isClosed) {
            return CompletableFuture.failedFuture(stopping());
        }
        Callers callers = waiting.peekLast();
        if (callers == null || callers.mark() != rounds) {
            callers = new Callers(rounds, loop.nowMs(), new CompletableFuture<>());
            waiting.add(callers);
            loop.execute(this::hurry);
        }
        return callers.confirmed().copy();
    }

    @Override
    public CompletableFuture<Boolean> beforeRead() {
        if (mayBeStale()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> isStale = new CompletableFuture<>();
        EventLoop.Timer timeout = loop.after(READ_TIMEOUT_MS, () -> isStale.complete(true));
        var unused = whenCurrent().whenComplete((confirmed, failure) -> {
            timeout.cancel();
            isStale.complete(failure != null);
        });
        return isStale;
    }

    @Override
    public long mark() {
        return rounds;
    }

    @Override
    public boolean isCurrentAt(long mark) {
        return confirmedRound > mark;
    }

    @Override
    public long staleMs() {
        long ageMs = loop.nowMs() - confirmedAtMs;
        return ageMs < STALE_MS ? 0 : ageMs;
    }

    /** Empty if this member is current. */
    String whyStale() {
        return mayBeStale() ? lastFailure.text() : "";
    }

    /** The pause after a failure stays, or callers would keep a member without a quorum busy. */
    private void hurry() {
        if (pause != null && confirmedRound == rounds) {
            pause.cancel();
            beginRound();
        }
    }

    private synchronized long nextRound() {
        rounds = rounds + 1;
        return rounds;
    }

    private void beginRound() {
        pause = null;
        if (isClosed) {
            return;
        }
        long startMs = loop.nowMs();
        long number = nextRound();
        var unused = CompletableFuture.completedFuture(round)
                .thenCompose(Supplier::get)
                .whenComplete((done, failure) -> loop.execute(() -> {
                    if (failure == null) {
                        onConfirmed(number, startMs);
                    } else {
                        onFailed(SentenceException.messageOf(Futures.cause(failure)));
                    }
                }));
    }

    private void onConfirmed(long number, long startMs) {
        confirmedAtMs = startMs;
        confirmedRound = number;
        lastFailure = ErrorText.NO_QUORUM.of();
        List<Callers> served = take(callers -> callers.mark() < number);
        pause = loop.after(hasCallers() ? 0 : PERIOD_MS, this::beginRound);
        served.forEach(callers -> callers.confirmed().complete(null));
    }

    private void onFailed(Sentence reason) {
        lastFailure = reason;
        pause = loop.after(RETRY_MS, this::beginRound);
        long lateMs = loop.nowMs() - (isOpening.getAsBoolean() ? OPENING_TIMEOUT_MS : TIMEOUT_MS);
        for (Callers late : take(callers -> callers.sinceMs() <= lateMs)) {
            late.confirmed()
                    .completeExceptionally(RegistryException.unavailable(ErrorText.NOT_CURRENT.of(reason))
                            .retryAfter(PERIOD_MS));
        }
    }

    private synchronized boolean hasCallers() {
        return !waiting.isEmpty();
    }

    private synchronized List<Callers> take(Predicate<Callers> isDue) {
        List<Callers> due = new ArrayList<>();
        while (!waiting.isEmpty() && isDue.test(waiting.element())) {
            due.add(waiting.remove());
        }
        return due;
    }

    void close() {
        isClosed = true;
        take(any -> true).forEach(callers -> callers.confirmed().completeExceptionally(stopping()));
    }

    private static RegistryException stopping() {
        return RegistryException.unavailable("the server is stopping");
    }
}
