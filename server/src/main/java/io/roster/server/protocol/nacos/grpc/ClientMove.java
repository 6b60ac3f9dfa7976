// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves a Java client to its next connection, so that it repeats all its registrations, subscriptions and listeners
 * there.
 *
 * <p>When the client has switched, it marks all of them as missing. A thread that then handles a response of the former
 * connection marks its entry as present again, and the client never repeats it ({@code NamingGrpcRedoService} and
 * {@code ClientWorker} in Nacos 2.5.1). So such responses are withheld, and the client gets time for the earlier ones:
 *
 * <pre>
 *     0 ms  a registration is confirmed
 *   100 ms  the move begins
 *   150 ms  another registration takes effect, but gets no response
 *   300 ms  the client is asked to reconnect
 *   350 ms  it closes this connection, and retries the open call on its next one
 * </pre>
 *
 * <p>An error in place of the response would reach the application, or cause a second reconnect. If the client needs
 * longer than its timeout of 3 s to move, the application gets an exception, but the client still repeats the entry.
 *
 * <p>Thread: the session's loop, except where a method says otherwise. The monitor guards the fields.
 */
final class ClientMove {

    /** The time that a client gets to handle a response. */
    private static final long QUIET_MS = 300;

    /** The longest wait for the callbacks of an application's listeners. */
    private static final long CALLBACKS_MS = 10_000;

    /** Each thread of a client waits for one call. Further ones fail. */
    private static final int MAX_WITHHELD = 1_000;

    private static final Status UNANSWERED =
            Status.UNAVAILABLE.withDescription("the client was asked to reconnect; repeat the request there");

    /** What a response means to the client. */
    enum Response {
        /** Nothing that it must repeat on its next connection. That includes deregistrations. */
        ORDINARY,
        /** This connection has a registration, a subscription or a fuzzy watch. */
        CONFIRMATION,
        /** This connection has some listeners. The client sends one such request at a time. */
        LISTEN
    }

    private final EventLoop loop;

    /** Replaced when the stream ends, because it refers to the session, which this object outlasts. */
    private volatile BooleanSupplier isListenDue;

    private final List<StreamObserver<?>> withheld = new ArrayList<>(0);

    /** The handshake counts as the first one, because a client ignores the request until it uses the connection. */
    private long lastConfirmationMs;

    /** Sends the request to reconnect; null before the move, and once it has run. */
    private @Nullable Runnable request;

    private boolean hasBegun;
    private boolean hasWithheldListen;
    private boolean hasStreamEnded;
    private boolean isOver;

    /**
     * @param isListenDue whether the client may be running callbacks. It handles the rest of its last listen response
     *     only after them, and then listens again.
     */
    ClientMove(EventLoop loop, BooleanSupplier isListenDue) {
        this.loop = loop;
        this.isListenDue = isListenDue;
        this.lastConfirmationMs = loop.nowMs();
    }

    /** Withholds confirmations from now on, and sends the request as soon as that is safe. Called at most once. */
    void begin(Runnable reconnectRequest) {
        assert loop.inLoop();
        synchronized (this) {
            hasBegun = true;
            request = reconnectRequest;
        }
        loop.after(CALLBACKS_MS, this::ask);
        askWhenQuiet();
    }

    /** Whether a response may be sent. If not, the call now belongs to this move. Any thread. */
    boolean admits(Response response, StreamObserver<?> call) {
        boolean isKept;
        synchronized (this) {
            if (response == Response.ORDINARY && (!hasBegun || !hasStreamEnded || isOver)) {
                return true;
            }
            if (!hasBegun) {
                lastConfirmationMs = loop.nowMs();
                return true;
            }
            hasWithheldListen |= response == Response.LISTEN;
            isKept = !isOver && withheld.size() < MAX_WITHHELD && withheld.add(call);
        }
        if (!isKept) {
            call.onError(UNANSWERED.asRuntimeException());
        } else if (response == Response.LISTEN) {
            loop.execute(this::askWhenQuiet);
        }
        return false;
    }

    /**
     * A moving client closes its stream a moment before its connection. Requests in between get no response at all,
     * because "Connection is unregistered" would make it leave its next connection too. Any thread.
     */
    synchronized void onStreamEnded() {
        hasStreamEnded = true;
        isListenDue = () -> false;
    }

    /** The server cannot wait any longer: sends the request if it is still due, and lets the open calls fail. */
    void finish() {
        ask();
        List<StreamObserver<?>> open;
        synchronized (this) {
            isOver = true;
            open = List.copyOf(withheld);
            withheld.clear();
        }
        open.forEach(call -> call.onError(UNANSWERED.asRuntimeException()));
    }

    private void askWhenQuiet() {
        long waitMs;
        boolean isWaitingForResponse;
        synchronized (this) {
            waitMs = lastConfirmationMs + QUIET_MS - loop.nowMs();
            isWaitingForResponse = hasWithheldListen;
        }
        if (waitMs > 0) {
            loop.after(waitMs, this::askWhenQuiet);
        } else if (isWaitingForResponse || !isListenDue.getAsBoolean()) {
            ask();
        }
    }

    private void ask() {
        assert loop.inLoop();
        Runnable due;
        synchronized (this) {
            due = request;
            request = null;
        }
        if (due != null) {
            due.run();
        }
    }
}
