// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.google.common.primitives.Bytes;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.roster.server.transport.UnreadResponses;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The body of a response that is encoded as fast as the client reads it, so that its size needs no limit. One chunk at a
 * time counts as unread, and no thread waits. Used by one thread after the other.
 */
final class StreamedResponse {

    /** A chunk ends with the part that reaches this size. */
    private static final int CHUNK_BYTES = 512 << 10;

    private final Exchange exchange;
    private final HttpConnection connection;
    private final UnreadResponses.Connection counter;
    private final Iterator<byte[]> parts;

    StreamedResponse(Exchange exchange, HttpConnection connection, Iterator<byte[]> parts) {
        this.exchange = exchange;
        this.connection = connection;
        this.counter = exchange.newUnreadCounter();
        this.parts = parts;
    }

    static byte[] nextChunk(Iterator<byte[]> parts) {
        List<byte[]> taken = new ArrayList<>();
        int size = 0;
        while (size < CHUNK_BYTES && parts.hasNext()) {
            byte[] part = parts.next();
            taken.add(part);
            size += part.length;
        }
        return Bytes.concat(taken.toArray(byte[][]::new));
    }

    boolean hasRoom() {
        return counter.hasRoom(CHUNK_BYTES);
    }

    /** Sends a chunk, and then the rest. */
    void send(byte[] chunk) {
        int length = chunk.length;
        counter.add(length);
        connection.send(new DefaultHttpContent(Unpooled.wrappedBuffer(chunk)), () -> {
            counter.remove(length);
            counter.forgetIfEmpty();
            exchange.continueLater(this::sendNext);
        });
    }

    private void sendNext() {
        try {
            if (!connection.channel().isActive() || !parts.hasNext()) {
                connection.send(LastHttpContent.EMPTY_LAST_CONTENT, () -> {});
            } else if (hasRoom()) {
                send(nextChunk(parts));
            } else {
                counter.whenRoom(CHUNK_BYTES, () -> exchange.continueLater(this::sendNext));
            }
        } finally {
            counter.passRoomOn();
        }
    }
}
