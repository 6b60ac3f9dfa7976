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
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.ConnectionMemory;
import io.roster.server.transport.ResponseSize;
import io.roster.server.transport.UnreadResponses;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts unary calls until they have ended, and their responses until the client has read them. It refuses a call or a long
 * response if there is no memory for it. A {@link StreamCall} counts itself and its messages. Thread: any.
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

    /** The memory of an open call with a small request, by estimate. */
    static final int OPEN_CALL_BYTES = 4_096;

    /** The start of the names of gRPC's own services, such as health and reflection. They use no {@link StreamCall}. */
    private static final String OF_LIBRARY = "grpc.";

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        GrpcConnection connection = GrpcConnection.of(call.getAttributes());
        if (isAuthorized) {
            connection.use(CallerAttributes.account(call.getAttributes()));
        } else {
            connection.onCall();
        }
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        boolean isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
        if (!isUnary && !method.getFullMethodName().startsWith(OF_LIBRARY)) {
            return next.startCall(call, headers);
        }
        if (isUnary && !connection.countCall(callsPerSecond, System.nanoTime())) {
            call.close(
                    Status.RESOURCE_EXHAUSTED.withDescription("requests-per-second: limit of " + callsPerSecond
                            + " reached (use more connections, or raise the limit)"),
                    RetryPushback.of(RETRY_AFTER_MS));
            return new ServerCall.Listener<>() {};
        }
        ConnectionMemory.Charge charge = connection.charge();
        try {
            charge.add(OPEN_CALL_BYTES);
        } catch (RegistryException full) {
            GrpcErrors.close(call, full);
            return new ServerCall.Listener<>() {};
        }
        return isUnary
                ? startUnary(new Counted<>(call, connection), headers, next)
                : whenOver(next.startCall(call, headers), () -> charge.remove(OPEN_CALL_BYTES));
    }

    private <Q, R> ServerCall.Listener<Q> startUnary(
            Counted<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ConnectionMemory.Charge charge = call.connection.charge();
        int authorized = isAuthorized ? 1 : 0;
        ServerCall.Listener<Q> started = next.startCall(call, headers);
        running.increment();
        charge.countRunning(authorized);
        return whenOver(started, () -> {
            running.decrement();
            charge.countRunning(-authorized);
            charge.remove(OPEN_CALL_BYTES);
            call.release();
        });
    }

    private static <Q> ServerCall.Listener<Q> whenOver(ServerCall.Listener<Q> listener, Runnable task) {
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onComplete() {
                task.run();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                task.run();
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
                if (!responses.hasRoom(bytes)) {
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
