// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.MethodDescriptor;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The streaming calls of one watch: one at a time, with a backoff between them. Loop only. */
public final class ReopenedStream {
    private final EventLoop loop;
    private final Backoff backoff;
    private @Nullable Runnable cancel;

    /** The number of the present call. Responses of earlier ones are ignored. */
    private int number;

    private int failures;
    private EventLoop.@Nullable Timer retry;

    /** Creates a stream that has no call yet. */
    public ReopenedStream(EventLoop loop, Backoff backoff) {
        this.loop = loop;
        this.backoff = backoff;
    }

    /** Replaces the present call. The callbacks are called only until this one is ended or muted. */
    public <Q, R> void open(
            Session session,
            MethodDescriptor<Q, R> method,
            Q request,
            Consumer<R> onResponse,
            Session.OnFailure onEnd) {
        end();
        BooleanSupplier isPresent = presence();
        cancel = session.stream(
                method,
                request,
                response -> {
                    if (isPresent.getAsBoolean()) {
                        onResponse.accept(response);
                    }
                },
                (status, retryAfterMs) -> {
                    if (isPresent.getAsBoolean()) {
                        onEnd.accept(status, retryAfterMs);
                    }
                });
    }

    /** Returns a test that is true until the present call is ended or muted. */
    public BooleanSupplier presence() {
        int opened = number;
        return () -> opened == number;
    }

    /** The call works, so the next failure has the shortest delay. */
    public void resetBackoff() {
        failures = 0;
    }

    /**
     * Runs a task after the backoff, unless the stream is opened, ended or muted before.
     *
     * @param retryAfterMs the delay that the server asks for, or 0
     */
    public void retryLater(long retryAfterMs, Runnable task) {
        retry = loop.schedule(backoff.delayMs(failures++, retryAfterMs), task);
    }

    /** Whether {@link #retryLater} was called for the present call. */
    public boolean isRetrying() {
        return retry != null;
    }

    /** Passes on no more responses, but leaves the call open. */
    public void mute() {
        number++;
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
    }

    /** Ends the present call at once. */
    public void end() {
        mute();
        if (cancel != null) {
            cancel.run();
            cancel = null;
        }
    }
}
