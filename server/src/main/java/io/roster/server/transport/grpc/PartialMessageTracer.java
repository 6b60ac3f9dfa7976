// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.PartialMessageBudget;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of requests on all calls of a port. The only request of a call counts until the call has ended,
 * because gRPC keeps it until the client half-closes. Those of a stream count until a message is complete, because
 * streams handle their messages at once. Ends a call that exceeds the budget.
 */
final class PartialMessageTracer extends ServerStreamTracer.Factory {

    /** The time for a long message of an unknown caller: all of these share little memory. */
    private static final long UNKNOWN_MS = 30_000;

    private static final Context.Key<Tracer> OF_CALL = Context.key("partial-message");

    private final PartialMessageBudget budget;

    PartialMessageTracer(PartialMessageBudget budget) {
        this.budget = budget;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new Tracer(budget);
    }

    /**
     * Reserves memory for the elements of the message that a marshaller is parsing on this thread.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there is not enough
     */
    static void reserve(long bytes) {
        Tracer call = bytes == 0 ? null : OF_CALL.get();
        if (call != null) {
            call.reserveDecoded(bytes);
        }
    }

    /** Counts the bytes of one call. Confined to the loop of its connection. */
    private static final class Tracer extends ServerStreamTracer {

        private final PartialMessageBudget budget;
        private final PartialMessageBudget.Reservation memory;

        /** Null until the call has started. */
        private @Nullable GrpcConnection connection;

        private Attributes attributes = Attributes.EMPTY;
        private boolean hasOneRequest;
        private boolean isClosed;

        /** How much of the present message has arrived. */
        private long arrived;

        /** Closes the connection if a long message of an unknown caller does not arrive; null if there is none. */
        private @Nullable Future<?> timeLimit;

        /** Whether the present message is compressed. */
        private boolean isCompressed;

        /** How much of the present message was decoded. */
        private long decoded;

        Tracer(PartialMessageBudget budget) {
            this.budget = budget;
            this.memory = budget.newReservation();
        }

        @Override
        public Context filterContext(Context context) {
            return context.withValue(OF_CALL, this);
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            attributes = call.getAttributes();
            connection = GrpcConnection.of(attributes);
            hasOneRequest = call.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        /** Nacos clients send their credentials within each message, so the first one on a connection is of an unknown caller. */
        private boolean isKnown() {
            return connection != null && connection.isUsed();
        }

        /** Names the caller before a message is counted. */
        private void chargeCaller() {
            if (connection != null && connection.isUsed()) {
                memory.chargeAccount(connection.account());
            } else {
                memory.chargeAddress(PeerAddress.of(attributes).host());
            }
        }

        /** An exception from here ends the call; the client receives its status. */
        @Override
        public void inboundWireSize(long bytes) {
            boolean isKnown = isKnown();
            arrived += bytes;
            if (arrived > PartialMessageBudget.SMALL_BYTES) {
                chargeCaller();
            }
            try {
                memory.onArrival(bytes);
            } catch (RegistryException rejection) {
                throw GrpcErrors.status(rejection);
            }
            if (!isKnown && arrived > PartialMessageBudget.SMALL_BYTES && timeLimit == null && connection != null) {
                timeLimit = connection.closeUnlessUsed(UNKNOWN_MS);
            }
        }

        private void endTimeLimit() {
            if (timeLimit != null) {
                timeLimit.cancel(false);
                timeLimit = null;
            }
        }

        /**
         * A message is complete.
         *
         * @param bytes its size after decompression; -1 if it is compressed
         */
        @Override
        public void inboundMessageRead(int number, long wireBytes, long bytes) {
            endTimeLimit();
            isCompressed = bytes < 0;
            decoded = 0;
            if (!hasOneRequest) {
                release();
            }
        }

        /**
         * A part of a message is decoded.
         *
         * @throws RegistryException if it is compressed; its marshaller, which reads it, refuses the message
         */
        @Override
        public void inboundUncompressedSize(long bytes) {
            decoded += bytes;
            if (isCompressed && decoded > PartialMessageBudget.PUBLIC_BYTES && !isKnown()) {
                throw RegistryException.exhausted(
                        "bytes of a compressed request without known credentials",
                        PartialMessageBudget.PUBLIC_BYTES,
                        "do not compress it");
            }
            try {
                reserveDecoded(0);
            } catch (RegistryException rejection) {
                throw isCompressed ? rejection : GrpcErrors.status(rejection);
            }
        }

        private void reserveDecoded(long elementBytes) {
            if (hasOneRequest && !isClosed) {
                if (decoded + elementBytes > PartialMessageBudget.SMALL_BYTES) {
                    chargeCaller();
                }
                memory.onDecoding(decoded, elementBytes);
            } else {
                budget.checkFits(decoded, elementBytes);
            }
        }

        @Override
        public void streamClosed(Status status) {
            isClosed = true;
            endTimeLimit();
            release();
        }

        private void release() {
            memory.release();
            arrived = 0;
        }
    }
}
