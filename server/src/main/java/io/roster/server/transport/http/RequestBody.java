// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.PartialMessageBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of one request, and the memory that is reserved for it until the request is answered. It reserves memory as the
 * body arrives, so clients that announce long bodies and do not send them use nothing up. Used by one thread after the other,
 * except that any thread may release it.
 */
final class RequestBody {

    private static final byte[] EMPTY = new byte[0];

    /**
     * A long body arrives in parts of this size. The JVM's collector does not move long arrays: if many stayed while their clients
     * send, they would divide the heap, and the next long array would not fit although half of the heap is free.
     */
    private static final int PART_BYTES = 64 << 10;

    private final Exchange exchange;
    private final RequestHandler handler;
    private final long announced;
    private final int maxBytes;
    private final PartialMessageBudget.Reservation memory;

    /** The parts before {@link #buffer}; all are full. */
    private final List<byte[]> parts = new ArrayList<>();

    private byte[] buffer = EMPTY;
    private int inBuffer;
    private int length;

    /** Null while the body is small: a small body is read before its sender is known. */
    private @Nullable Sender sender;

    /**
     * @param handler knows the callers
     * @param announced the length that the client has announced, or -1
     * @param maxBytes the maximum length
     * @throws HttpError if the announced length is too long for the caller, or for the memory of the server
     */
    RequestBody(Exchange exchange, RequestHandler handler, long announced, int maxBytes, PartialMessageBudget budget) {
        this.exchange = exchange;
        this.handler = handler;
        this.announced = announced;
        this.maxBytes = maxBytes;
        this.memory = budget.newReservation();
        checkSender(announced);
        reserve(() -> budget.checkFits(announced, 0));
    }

    private void checkSender(long bytes) {
        if (bytes <= PartialMessageBudget.SMALL_BYTES) {
            return;
        }
        if (sender == null) {
            sender = handler.sender(exchange, memory);
        }
        if (bytes > sender.maxBytes()) {
            throw handler.refusal(exchange);
        }
    }

    /** Whether the caller is known, or the body is small so far. */
    boolean isKnown() {
        return sender == null || sender == Sender.KNOWN;
    }

    /**
     * Adds a part; it is not released.
     *
     * @throws HttpError if the body is too large, or if it is not small and the memory is used up
     */
    void add(ByteBuf part) {
        int more = part.readableBytes();
        if (more > maxBytes - length) {
            throw tooLong(maxBytes);
        }
        while (part.isReadable()) {
            if (inBuffer == buffer.length) {
                beginPart(part.readableBytes());
            }
            int bytes = Math.min(part.readableBytes(), buffer.length - inBuffer);
            part.readBytes(buffer, inBuffer, bytes);
            inBuffer += bytes;
            length += bytes;
        }
    }

    /** The refusal of a body that is longer than the maximum. */
    static HttpError tooLong(int maxBytes) {
        return HttpError.of(413, "the body is too large (expected: at most " + maxBytes + " bytes)");
    }

    /** Begins the next part, which is not longer than what has arrived. */
    private void beginPart(int arrived) {
        checkSender(length + arrived);
        long left = (announced < 0 ? maxBytes : announced) - length;
        long step = Math.min(left, Math.max(PartialMessageBudget.SMALL_BYTES, length));
        int size = (int) Math.min(PART_BYTES, Math.max(arrived, step));
        reserve(() -> memory.onArrival(size));
        if (length > 0) {
            parts.add(buffer);
        }
        buffer = new byte[size];
        inBuffer = 0;
    }

    private static void reserve(Runnable reservation) {
        try {
            reservation.run();
        } catch (RegistryException rejection) {
            throw rejection.retryAfterMs() > 0
                    ? PlainApi.INSTANCE.error(rejection)
                    : HttpError.of(413, rejection.text());
        }
    }

    /** What has arrived. Called once; the memory stays reserved. */
    byte[] end() {
        byte[] whole = buffer;
        if (!parts.isEmpty() || length < buffer.length) {
            ByteBuffer joined = ByteBuffer.allocate(length);
            parts.forEach(joined::put);
            whole = joined.put(buffer, 0, inBuffer).array();
        }
        parts.clear();
        buffer = EMPTY;
        return whole;
    }

    /**
     * The body may be decoded now: its caller is known, or it is short. Reserves memory for the decoded form.
     *
     * @param elementBytes what its many small elements need, as far as that is known
     * @throws HttpError if the memory is used up
     */
    void decode(long elementBytes) {
        memory.chargeAccount(exchange.caller().authenticatedName());
        sender = Sender.KNOWN;
        reserve(() -> memory.onDecoding(length, elementBytes));
    }

    /** See {@link PartialMessageBudget.Reservation#onResult}. */
    void reserveResult(long bytes) {
        memory.onResult(bytes);
    }

    /** Ends the reservation: the request is answered, or has ended. Calling it again has no effect. */
    void release() {
        memory.release();
    }
}
