// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.roster.server.transport.ResponseSize;
import io.roster.server.transport.UnreadResponses;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The body of a response while it is encoded. A large one goes directly into the buffers that the socket sends, and each buffer
 * is counted as unread before it is allocated. Used by one thread after the other.
 */
final class ResponseBuffer extends OutputStream {

    private static final int CHUNK_BYTES = 128 << 10;

    /** Chunks grow with the body, by one unit for this many. Netty copies a body of more than 1,024 chunks. */
    private static final int GROWTH = 64;

    private static final byte[] NOTHING = new byte[0];

    private final ByteBufAllocator allocator;
    private final Supplier<UnreadResponses.Connection> newCounter;
    private final List<ByteBuf> chunks = new ArrayList<>();

    /** The bytes after the last chunk. */
    private byte[] tail = NOTHING;

    private int tailLength;
    private UnreadResponses.@Nullable Connection counter;
    private long countedBytes;
    private boolean isRejected;

    ResponseBuffer(ByteBufAllocator allocator, Supplier<UnreadResponses.Connection> newCounter) {
        this.allocator = allocator;
        this.newCounter = newCounter;
    }

    /** Writes the whole body. A small one is not copied. */
    void writeWhole(byte[] body) throws IOException {
        if (body.length > CHUNK_BYTES) {
            write(body);
        } else {
            tail = body;
            tailLength = body.length;
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (tailLength == CHUNK_BYTES) {
                addChunk();
            }
            int count = Math.min(length - done, CHUNK_BYTES - tailLength);
            if (tailLength + count > tail.length) {
                tail = Arrays.copyOf(tail, Math.min(CHUNK_BYTES, 2 * tailLength + count));
            }
            System.arraycopy(bytes, offset + done, tail, tailLength, count);
            tailLength += count;
            done += count;
        }
    }

    /** Ends the body. Sending the result frees the chunks. */
    ByteBuf finish() throws IOException {
        ByteBuf body;
        if (chunks.isEmpty()) {
            if (tailLength > UnreadResponses.SMALL_BYTES) {
                countTail();
            }
            body = Unpooled.wrappedBuffer(tail, 0, tailLength);
        } else {
            addChunk();
            body = allocator.compositeDirectBuffer(chunks.size()).addComponents(true, chunks);
            chunks.clear();
            chunks.add(body);
        }
        tail = NOTHING;
        return body;
    }

    /** Whether a write has failed for lack of memory. Encoders may wrap the exception. */
    boolean isRejected() {
        return isRejected;
    }

    /** Whether the body was rejected for its own size. */
    boolean isTooLarge() {
        return countedBytes + tailLength > ResponseSize.MAX_BYTES;
    }

    /** Frees a body that is not sent. */
    void discard() {
        chunks.forEach(ByteBuf::release);
        uncount();
    }

    /** The client has read the body, or never will. */
    void uncount() {
        if (counter != null) {
            counter.remove(countedBytes);
            // The next response has a counter of its own.
            counter.forgetIfEmpty();
        }
    }

    private void addChunk() throws IOException {
        countTail();
        if (chunks.isEmpty() || !chunks.get(chunks.size() - 1).isWritable(tailLength)) {
            int units = 1 + (int) (countedBytes / CHUNK_BYTES / GROWTH);
            chunks.add(allocator.directBuffer(units * tailLength));
        }
        chunks.get(chunks.size() - 1).writeBytes(tail, 0, tailLength);
        tailLength = 0;
    }

    private void countTail() throws IOException {
        if (counter == null) {
            counter = newCounter.get();
        }
        if (isRejected || isTooLarge() || !counter.tryGrow(tailLength)) {
            isRejected = true;
            throw new IOException("no memory for the response");
        }
        countedBytes += tailLength;
    }
}
