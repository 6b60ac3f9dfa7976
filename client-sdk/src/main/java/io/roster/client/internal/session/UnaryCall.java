// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.roster.client.RosterException;
import io.roster.proto.v1.Reply;
import java.util.function.Consumer;

/** A call that uses requests of its own instead of the session's stream. */
public abstract class UnaryCall<T> extends Call<T> {
    private final long timeoutMs;
    private int failures;

    protected UnaryCall(String operation, long timeoutMs) {
        super(operation);
        this.timeoutMs = timeoutMs;
    }

    /** Sends a request. If the server cannot answer it now, or the session ends, the call is sent again. */
    protected final <Q, R> void request(
            Session session, MethodDescriptor<Q, R> method, Q request, Consumer<R> onResponse) {
        session.call(method, request, timeoutMs, onResponse, (status, retryAfterMs) -> {
            if (isTemporary(status)) {
                retry(session, status);
            } else {
                onRefusal(status, retryAfterMs);
            }
        });
    }

    private void retry(Session session, Status status) {
        if (status.getCode() != Status.Code.DEADLINE_EXCEEDED) {
            lastError(status.getDescription() + (status.getCause() == null ? "" : " (" + status.getCause() + ')'));
        }
        if (status.getCode() == Status.Code.UNAVAILABLE && session.isInUse()) {
            answerFromMemory();
        }
        session.ifInUseAfter(RETRIES.delayMs(failures++), () -> {
            if (!answer().isDone()) {
                sendOn(session);
            }
        });
    }

    /** Whether the same request may succeed later, or on another session. */
    public static boolean isTemporary(Status status) {
        return switch (status.getCode()) {
            case UNAVAILABLE, CANCELLED, DEADLINE_EXCEEDED -> true;
            default -> false;
        };
    }

    protected void onRefusal(Status status, long retryAfterMs) {
        failOrRetry(new Rejection(exception(operation(), status), retryAfterMs));
    }

    /** The exception for a refused request. */
    public static RosterException exception(String operation, Status status) {
        return new RosterException(
                ProtoMapper.code(status.getCode().name()), operation + ": " + status.getDescription());
    }

    @Override
    protected final T accepted(Reply reply) {
        throw new AssertionError("the request is not sent on the stream");
    }
}
