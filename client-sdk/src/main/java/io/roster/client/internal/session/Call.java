// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.RosterException;
import io.roster.client.internal.loop.Backoff;
import io.roster.proto.v1.Reply;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One operation that waits for the server's answer. It is sent on the session in use and, if that ends without an answer, again
 * on the next one; so sending it twice must have the effect of sending it once. All methods run on the loop.
 */
public abstract class Call<T> {
    protected static final Backoff RETRIES = new Backoff(100, 2_000, new Random());

    private final String operation;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private long requestKey;
    private long revision;
    private String lastError = "";
    private long timeoutMs;
    private @Nullable Session sentOn;
    /** The rejection after which the call is being retried on the same session. */
    private @Nullable RosterException rejection;

    /**
     * @param operation the operation and its subject, for error messages
     */
    protected Call(String operation) {
        this.operation = operation;
    }

    /** Called once before the call is first sent. May complete the call already. */
    protected void begin() {}

    protected abstract void sendOn(Session session);

    /** Whether the call changes no data, so that it is retried if a busy server asks for that. */
    protected boolean isRead() {
        return false;
    }

    /**
     * Handles a successful reply and returns the call's result. It is also called if the call has failed meanwhile, because it
     * has timed out or was withdrawn; then {@link #answer} is done, and the result is not used.
     */
    protected abstract @Nullable T accepted(Reply reply);

    /**
     * Undoes what the call has done so far in the client. Called once at most: when the call fails, or when it has succeeded but
     * its caller has not received the result.
     */
    protected void undo() {}

    /**
     * The call is about to fail because there is no answer in time.
     *
     * @return what the client goes on doing, for the message of the exception; empty if nothing
     */
    protected String onTimeout() {
        return "";
    }

    /** No server can respond now. Completes the call at once if the client has its result in memory. */
    protected void answerFromMemory() {}

    /**
     * No server responds. Completes the call from the local cache, if that has its result.
     *
     * @param then must be called afterwards on the loop, also without a result
     */
    protected void answerFromCache(Runnable then) {
        then.run();
    }

    /** Neither a server nor the cache has a result. A subscription completes normally and stays in effect. */
    protected void continueOffline() {}

    /** The server has denied access. It is also called if the call has ended before. */
    protected void onDenied() {}

    /** Whether the server's state is as the caller wants it after this reply. */
    protected boolean isSuccess(Reply reply) {
        return reply.getCode() == Reply.Code.CODE_OK;
    }

    /** The same random number each time: a change of durable data with it takes effect once, however often it is sent. */
    protected final long requestKey() {
        if (requestKey == 0) {
            UUID random = UUID.randomUUID();
            requestKey = random.getMostSignificantBits() ^ random.getLeastSignificantBits();
        }
        return requestKey;
    }

    /** Why the last attempt has failed, as the end of a message; empty if that is not known. */
    protected final String lastError() {
        return lastError;
    }

    final void lastError(String reason) {
        lastError = "; the last attempt failed: " + reason;
    }

    public final String operation() {
        return operation;
    }

    /** Completes on the loop. For use within the client only; callers get a copy that completes elsewhere. */
    public final CompletableFuture<T> answer() {
        return answer;
    }

    /** The revision of the service that has the effect of this call; 0 if the server has named none. */
    public final long revision() {
        return revision;
    }

    protected final void onReply(Reply reply) {
        if (isSuccess(reply)) {
            revision = reply.getRevision();
            answer.complete(accepted(reply));
        } else if (reply.getCode() == Reply.Code.CODE_UNAVAILABLE) {
            // As from a server that is stopping. The call is sent again on the next session.
            lastError(reply.getMessage());
            answerFromMemory();
        } else {
            failOrRetry(new Rejection(ProtoMapper.exception(operation, reply), reply.getRetryAfterMs()));
        }
    }

    /** Sends the call for the first time on a session. */
    final void send(Session session, long ownTimeoutMs) {
        timeoutMs = ownTimeoutMs;
        sentOn = session;
        rejection = null;
        sendOn(session);
    }

    /** Sends a read again after the delay that the server asks for. At the timeout, it fails with this rejection. */
    protected final void failOrRetry(Rejection rejected) {
        Session session = sentOn;
        if (session == null || !isRead() || !rejected.asksForRetry() || rejected.retryAfterMs() >= timeoutMs) {
            fail(rejected.exception());
            return;
        }
        rejection = rejected.exception();
        session.ifInUseAfter(RETRIES.delayMs(0, rejected.retryAfterMs()), () -> {
            if (!answer.isDone()) {
                sendOn(session);
            }
        });
    }

    /** The time is over. A server that has rejected the call has responded, so this is no outage. */
    final void failIfRejected() {
        if (rejection != null && sentOn != null && sentOn.isInUse()) {
            fail(rejection);
        }
    }

    protected final void fail(RosterException failure) {
        if (ProtoMapper.isDenial(failure.code().name())) {
            onDenied();
        }
        if (!answer.isDone()) {
            undo();
            answer.completeExceptionally(failure);
        }
    }

    /** The caller does not wait for the answer any more. */
    final void withdraw() {
        if (!answer.isDone()) {
            fail(new RosterException(RosterException.Code.INTERRUPTED, operation + ": cancelled by the application"));
        } else if (!answer.isCompletedExceptionally()) {
            undo();
        }
    }
}
