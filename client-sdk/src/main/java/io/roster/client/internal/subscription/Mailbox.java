// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.internal.loop.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers values to one listener, one at a time, on the executor. It holds only the newest value: a slow listener misses earlier
 * ones. The loop calls {@link #put} and {@link #close}; the executor calls {@link #run}.
 */
public abstract class Mailbox<T> implements Runnable {
    /** The client logs a warning when one call of a listener takes longer. */
    static final long SLOW_CALL_MS = 5_000;

    /** The delay after an executor has rejected the task. It doubles up to {@link #LAST_RETRY_MS}. */
    static final long FIRST_RETRY_MS = 25;

    static final long LAST_RETRY_MS = 1_000;
    /** An executor may discard a task in silence. One that has not started by then is submitted again. */
    static final long DISCARDED_MS = 5_000;
    /** That time doubles up to this one, because a blocked executor collects the tasks. */
    private static final long LAST_DISCARDED_MS = 60_000;

    /** The mailbox whose listener a thread is running, of any client. */
    private static final ThreadLocal<Mailbox<?>> RUNNING = new ThreadLocal<>();

    private enum State {
        IDLE,
        /** The next task that the executor starts calls the listener. Others do nothing, so values keep their order. */
        DUE,
        RUNNING
    }

    private final Logger log = LoggerFactory.getLogger(getClass());
    private final Object subject;
    private final Object listener;
    private final Executor executor;
    private final EventLoop loop;
    /** Guarded by this. */
    private @Nullable T latest;
    /** Guarded by this. */
    private State state = State.IDLE;
    /** Guarded by this. Submits the task again while it is due. */
    private EventLoop.@Nullable Timer retry;
    /** Guarded by this. The submissions since the listener was last called. */
    private int submissions;
    /** Guarded by this. */
    private boolean isClosed;

    /** Guarded by this. Completes when the listener has returned with {@link #latest}, or with a newer value. */
    private CompletableFuture<Void> ofLatest = new CompletableFuture<>();

    /** Guarded by this. The same for the last value that was taken. */
    private CompletableFuture<Void> ofTaken = CompletableFuture.allOf();

    /** Guarded by this. */
    private int excuses;

    /**
     * @param subject what the listener listens to, for logs
     */
    protected Mailbox(Object subject, Object listener, Executor executor, EventLoop loop) {
        this.subject = subject;
        this.listener = listener instanceof WrappedListener<?> wrapped ? wrapped.listener() : listener;
        this.executor = executor;
        this.loop = loop;
    }

    /** Calls the listener. Runs on the executor, one call at a time. */
    protected abstract void deliver(T value);

    public final void put(T value) {
        synchronized (this) {
            latest = value;
            if (state != State.IDLE || isClosed) {
                return;
            }
            state = State.DUE;
        }
        submit();
    }

    public final synchronized void close() {
        isClosed = true;
        latest = null;
        cancelRetry();
        ofLatest.complete(null);
        ofTaken.complete(null);
    }

    /** The mailbox whose listener has called this method; null outside a listener. */
    static @Nullable Mailbox<?> calling() {
        return RUNNING.get();
    }

    /** Completes when the listener has returned with the newest value so far, or is closed or {@link #excuse}d. */
    final synchronized CompletableFuture<Void> whenDelivered() {
        if (isClosed || excuses > 0) {
            return CompletableFuture.allOf();
        }
        return latest == null ? ofTaken : ofLatest;
    }

    /** Lets all values count as delivered until a deregistration ends, which the listener may be waiting for. */
    final synchronized void excuse(CompletableFuture<?> deregistration) {
        excuses++;
        ofTaken.complete(null);
        ofLatest.complete(null);
        var unused = deregistration.whenComplete((done, failure) -> endExcuse());
    }

    private synchronized void endExcuse() {
        if (--excuses == 0) {
            ofLatest = new CompletableFuture<>();
        }
    }

    @Override
    public final void run() {
        T value = take();
        if (value == null) {
            return;
        }
        deliverMeasured(value);
        synchronized (this) {
            ofTaken.complete(null);
            if (latest == null) {
                state = State.IDLE;
                return;
            }
            state = State.DUE;
        }
        submit();
    }

    private synchronized @Nullable T take() {
        if (state != State.DUE || isClosed) {
            return null;
        }
        state = State.RUNNING;
        submissions = 0;
        cancelRetry();
        T value = latest;
        latest = null;
        ofTaken = ofLatest;
        ofLatest = new CompletableFuture<>();
        return value;
    }

    @SuppressWarnings("CatchThrowable") // A failure of the listener must not stop its later events.
    private void deliverMeasured(T value) {
        EventLoop.Timer warning = loop.schedule(SLOW_CALL_MS, this::warnOfSlowCall);
        RUNNING.set(this);
        try {
            deliver(value);
        } catch (Throwable e) {
            log.error("a listener of {} failed", subject, e);
        } finally {
            RUNNING.remove();
            warning.cancel();
        }
    }

    /** Runs during the call, because a blocked listener may never return. */
    private void warnOfSlowCall() {
        log.warn(
                "the listener {} of {} has not returned for {} ms; it receives no more events until it returns",
                listener.getClass().getName(),
                subject,
                SLOW_CALL_MS);
    }

    private void submit() {
        int earlier;
        synchronized (this) {
            if (state != State.DUE || isClosed) {
                return;
            }
            earlier = submissions++;
            if (!(executor instanceof ListenerThreads)) {
                submitAgain(DISCARDED_MS, LAST_DISCARDED_MS);
            }
        }
        try {
            executor.execute(this);
        } catch (RuntimeException rejection) {
            if (earlier == 0) {
                log.warn(
                        "the listener executor rejected an event of {}; trying again: {}",
                        subject,
                        rejection.toString());
            }
            submitAgain(FIRST_RETRY_MS, LAST_RETRY_MS);
        }
    }

    private synchronized void submitAgain(long firstMs, long lastMs) {
        if (state == State.DUE && !isClosed) {
            cancelRetry();
            int doublings = Math.min(Math.max(0, submissions - 1), 10);
            retry = loop.schedule(Math.min(firstMs << doublings, lastMs), this::submit);
        }
    }

    private synchronized void cancelRetry() {
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
    }
}
