// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.internal.loop.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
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

    /** The mailbox whose listener a thread is running, of any client. */
    private static final ThreadLocal<Mailbox<?>> RUNNING = new ThreadLocal<>();

    private final Logger log = LoggerFactory.getLogger(getClass());
    private final Object subject;
    private final Object listener;
    private final Executor executor;
    private final EventLoop loop;
    /** Guarded by this. */
    private @Nullable T latest;
    /** Guarded by this. Whether the executor has this mailbox; it never has it twice, so values keep their order. */
    private boolean isScheduled;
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
            if (isScheduled || isClosed) {
                return;
            }
            isScheduled = true;
        }
        schedule();
    }

    public final synchronized void close() {
        isClosed = true;
        latest = null;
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
        if (value != null) {
            deliverMeasured(value);
        }
        synchronized (this) {
            ofTaken.complete(null);
            if (latest == null) {
                isScheduled = false;
                return;
            }
        }
        schedule();
    }

    private synchronized @Nullable T take() {
        T value = latest;
        latest = null;
        ofTaken = ofLatest;
        ofLatest = new CompletableFuture<>();
        return isClosed ? null : value;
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

    private void schedule() {
        try {
            executor.execute(this);
        } catch (RejectedExecutionException e) {
            log.warn(
                    "the listener executor rejected an event of {}; the listener gets this change with the next event",
                    subject,
                    e);
            synchronized (this) {
                isScheduled = false;
            }
        }
    }
}
