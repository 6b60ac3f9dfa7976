// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.roster.server.core.model.LargeValue;
import io.roster.server.transport.ResponseSize;
import io.roster.server.transport.UnreadResponses;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the responses of unary calls until the client has read them, and refuses a long response if there is no memory
 * for it. Streams count their messages themselves; see {@link GrpcOutboundStream}. Thread: any.
 *
 * @param callsPerSecond the maximum number of unary calls per second of one connection
 * @param isAuthorized whether a call shows that its client is authorized.
 * @param running counts the unary calls that have not ended
 */
record UnaryCallLimiter(boolean isAuthorized, int callsPerSecond, LongAdder running) implements ServerInterceptor {

    private static final long RETRY_AFTER_MS = 1_000;

    /** Unread responses of one connection up to this size are not counted: clients that read have fewer. */
    private static final int UNCOUNTED_BYTES = 32 << 10;

    /** The memory of an answered call besides its response. */
    private static final int CALL_BYTES = 2_048;

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        GrpcConnection connection = GrpcConnection.of(call.getAttributes());
        if (isAuthorized) {
            connection.use();
        } else {
            connection.onCall();
        }
        if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
            return next.startCall(call, headers);
        }
        if (!connection.countCall(callsPerSecond, System.nanoTime())) {
            call.close(
                    Status.RESOURCE_EXHAUSTED.withDescription("requests-per-second: limit of " + callsPerSecond
                            + " reached (use more connections, or raise the limit)"),
                    RetryPushback.of(RETRY_AFTER_MS));
            return new ServerCall.Listener<>() {};
        }
        Counted<Q, R> counted = new Counted<>(call, connection);
        ServerCall.Listener<Q> started = next.startCall(counted, headers);
        running.increment();
        return new SimpleForwardingServerCallListener<>(started) {
            @Override
            public void onComplete() {
                running.decrement();
                counted.release();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                running.decrement();
                counted.release();
                super.onCancel();
            }
        };
    }

    /** The size of a response, encoded or not. */
    static int size(Object message) {
        if (message instanceof LargeValue encoded) {
            return encoded.bytes();
        }
        return message instanceof MessageLite plain ? plain.getSerializedSize() : 0;
    }

    /** A call whose response is counted. */
    private static final class Counted<Q, R> extends SimpleForwardingServerCall<Q, R> {

        private final GrpcConnection connection;

        /** The memory of the response until the client has read it. */
        private int unread;

        /** Whether {@link UnreadResponses} counts it, too. */
        private boolean isCounted;

        /** Another thread may send the response when the call is over already. */
        private boolean isOver;

        private volatile boolean isRefused;

        Counted(ServerCall<Q, R> call, GrpcConnection connection) {
            super(call);
            this.connection = connection;
        }

        @Override
        public void sendMessage(R message) {
            int bytes = size(message);
            // The size of a protobuf message overflows above 2 GiB.
            boolean isTooLarge = bytes < 0 || bytes > ResponseSize.MAX_BYTES;
            if (!isTooLarge && hold(bytes + CALL_BYTES)) {
                super.sendMessage(message);
            } else {
                isRefused = true;
                GrpcErrors.close(
                        delegate(),
                        isTooLarge
                                ? ResponseSize.tooLarge()
                                : connection.responses().refusal());
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isRefused) {
                super.close(status, trailers);
            }
        }

        /** Counts the response; returns false if there is no memory for it. */
        private synchronized boolean hold(int bytes) {
            if (isOver) {
                return true;
            }
            if (connection.countUnread(bytes) > UNCOUNTED_BYTES) {
                UnreadResponses.Connection responses = connection.responses();
                if (!responses.hasRoom()) {
                    connection.countUnread(-bytes);
                    return false;
                }
                responses.add(bytes);
                isCounted = true;
            }
            unread = bytes;
            return true;
        }

        /** The client has read the response, or the call is over. */
        synchronized void release() {
            isOver = true;
            if (unread > 0) {
                connection.countUnread(-unread);
                if (isCounted) {
                    connection.responses().remove(unread);
                }
                unread = 0;
            }
        }
    }
}
