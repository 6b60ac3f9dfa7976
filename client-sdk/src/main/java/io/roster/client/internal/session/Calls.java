// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.RosterException;
import io.roster.client.internal.loop.EventLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls that have no answer yet, in the order of submission. Any thread may {@link #submit} and {@link #withdraw}; all else
 * is loop only.
 */
public final class Calls implements ConnectionObserver {
    /** Limits the memory of calls while the server does not answer. */
    public static final int MAX_PENDING = 10_000;

    /** How long a call that has timed out waits for the disk. */
    private static final long CACHE_TIMEOUT_MS = 5_000;

    private final EventLoop loop;
    private final EventLoop.Scheduler timeouts;
    private final long timeoutMs;
    private final boolean subscribesOffline;
    private final Supplier<String> connectionState;
    /** Submitted calls without an answer. It is checked before a call is queued, so that it also limits the loop's queue. */
    private final AtomicInteger admitted = new AtomicInteger();

    private final Set<Call<?>> pending = new LinkedHashSet<>();
    private @Nullable Session session;
    private boolean isClosed;

    /** Whether a server has denied the client access, and none has accepted it since. */
    private boolean isDenied;

    /** Whether there was no session for a whole timeout. Then calls do not wait before they use the local cache. */
    private volatile boolean isOffline;

    private EventLoop.@Nullable Timer offlineTimer;

    /** The error for a call while gRPC cannot run; else null. */
    private @Nullable Function<Call<?>, RosterException> unusable;

    private final LongAdder timedOut = new LongAdder();

    /**
     * @param timeouts measures the timeout
     * @param subscribesOffline whether subscriptions stay in effect instead of timing out
     * @param connectionState the state of the connection for timeout messages; any thread
     */
    public Calls(
            EventLoop loop,
            EventLoop.Scheduler timeouts,
            long timeoutMs,
            boolean subscribesOffline,
            Supplier<String> connectionState) {
        this.loop = loop;
        this.timeouts = timeouts;
        this.timeoutMs = timeoutMs;
        this.subscribesOffline = subscribesOffline;
        this.connectionState = connectionState;
    }

    /** Starts a call and returns it. Its answer completes after the timeout at the latest. */
    public <T> Call<T> submit(Call<T> call) {
        if (admitted.incrementAndGet() > MAX_PENDING) {
            admitted.decrementAndGet();
            call.answer()
                    .completeExceptionally(new RosterException(
                            RosterException.Code.RESOURCE_EXHAUSTED,
                            call.operation() + ": too many pending calls; " + MAX_PENDING
                                    + " are already waiting for a response"));
        } else if (!loop.execute(() -> start(call))) {
            admitted.decrementAndGet();
            call.answer().completeExceptionally(closed(call));
        }
        return call;
    }

    /**
     * Takes back a call whose caller has stopped waiting, even if the answer has arrived meanwhile. No effect if the call has
     * failed.
     */
    public void withdraw(Call<?> call) {
        loop.execute(call::withdraw);
    }

    /** Fails all pending calls and those submitted from now on. */
    public void close() {
        isClosed = true;
        cancelOfflineTimer();
        List.copyOf(pending).forEach(call -> call.fail(closed(call)));
    }

    /** Sends all pending calls on a new session. */
    public void resend(Session ready) {
        session = ready;
        isDenied = false;
        unusable = null;
        isOffline = false;
        cancelOfflineTimer();
        List.copyOf(pending).forEach(call -> call.send(ready, timeoutMs));
    }

    /** Any thread, before the client connects. */
    public void startOffline() {
        isOffline = true;
    }

    /** Any thread. */
    public boolean isOffline() {
        return isOffline;
    }

    /** There is no session, or none yet. */
    public void onLost() {
        session = null;
        if (!isClosed) {
            List.copyOf(pending).forEach(Call::answerFromMemory);
            offlineTimer = timeouts.schedule(timeoutMs, () -> {
                isOffline = true;
                List.copyOf(pending).forEach(call -> call.answerFromCache(() -> continueOffline(call)));
            });
        }
    }

    /** A server has denied the client access. */
    public void onDenied() {
        isDenied = true;
    }

    /** Calls fail at once, because a timeout would point to the network. */
    @Override
    public void onIncompatibleGrpc(LinkageError cause, String explanation) {
        Function<Call<?>, RosterException> error = call -> new RosterException(
                RosterException.Code.FAILED_PRECONDITION, call.operation() + ": " + explanation, null, cause);
        unusable = error;
        List.copyOf(pending).forEach(call -> call.fail(error.apply(call)));
    }

    /** How many calls have failed with a timeout. Any thread. */
    public long timeouts() {
        return timedOut.sum();
    }

    private void cancelOfflineTimer() {
        if (offlineTimer != null) {
            offlineTimer.cancel();
        }
    }

    private void start(Call<?> call) {
        // If the loop was busy, the answer may have arrived meanwhile: what waits in the queue comes first.
        EventLoop.Timer timer = timeouts.schedule(timeoutMs, () -> loop.execute(() -> timeOut(call)));
        pending.add(call);
        var unused = call.answer().whenComplete((answer, failure) -> {
            timer.cancel();
            pending.remove(call);
            admitted.decrementAndGet();
        });
        if (isClosed) {
            call.fail(closed(call));
            return;
        }
        try {
            call.begin();
            if (session == null) {
                call.answerFromMemory();
            }
            if (session != null && !call.answer().isDone()) {
                call.send(session, timeoutMs);
            } else if (unusable != null && !call.answer().isDone()) {
                call.fail(unusable.apply(call));
            } else if (isOffline && !call.answer().isDone()) {
                call.answerFromCache(() -> continueOffline(call));
            }
        } catch (RuntimeException e) {
            call.fail(new RosterException(RosterException.Code.INTERNAL, call.operation() + ": " + e, null, e));
        }
    }

    private void timeOut(Call<?> call) {
        call.failIfRejected();
        call.answerFromMemory();
        if (!call.answer().isDone()) {
            EventLoop.Timer slowDisk = loop.schedule(CACHE_TIMEOUT_MS, () -> failUnanswered(call));
            call.answerFromCache(() -> {
                slowDisk.cancel();
                continueOffline(call);
                failUnanswered(call);
            });
        }
    }

    private void continueOffline(Call<?> call) {
        if (subscribesOffline && !isDenied && !call.answer().isDone()) {
            call.continueOffline();
        }
    }

    private void failUnanswered(Call<?> call) {
        if (!call.answer().isDone()) {
            timedOut.increment();
            call.fail(new RosterException(
                    RosterException.Code.TIMEOUT,
                    call.operation() + ": no response within " + timeoutMs + " ms; " + connectionState.get()
                            + call.lastError() + call.onTimeout()));
        }
    }

    /** The failure of a call on a closed client. */
    public static RosterException closed(Call<?> call) {
        return new RosterException(RosterException.Code.CLOSED, call.operation() + ": the client is closed");
    }
}
