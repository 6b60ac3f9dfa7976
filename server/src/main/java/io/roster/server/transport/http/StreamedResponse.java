// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.google.common.primitives.Bytes;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.roster.server.transport.UnreadResponses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The body of a response that is encoded as fast as the client reads it, so that its size needs no limit. One chunk and
 * one page at a time count as unread, and no thread waits. Used by one thread after the other.
 */
final class StreamedResponse {

    /** A chunk ends with the part that reaches this size. */
    private static final int CHUNK_BYTES = 512 << 10;

    private final Exchange exchange;
    private final HttpConnection connection;
    private final String type;
    private final UnreadResponses.Connection counter;
    private final @Nullable ResponsePages pages;
    private Iterator<byte[]> parts = Collections.emptyIterator();
    private boolean hasBegun;

    /** The memory of the present page, and the part of it that is counted. Guarded by this. */
    private int pageBytes;

    private int countedBytes;

    /** @param pages null if the body needs no fetching */
    StreamedResponse(Exchange exchange, HttpConnection connection, String type, @Nullable ResponsePages pages) {
        this.exchange = exchange;
        this.connection = connection;
        this.type = type;
        this.counter = exchange.newUnreadCounter();
        this.pages = pages;
    }

    /** Sends these parts, and then the pages. */
    void send(Iterator<byte[]> first) {
        parts = first;
        if (parts.hasNext() || isAtEnd()) {
            sendChunk();
        } else {
            sendNext();
        }
    }

    private void sendNext() {
        if (!connection.channel().isActive() || isAtEnd()) {
            releasePage();
            connection.send(LastHttpContent.EMPTY_LAST_CONTENT, () -> {});
        } else if (!parts.hasNext()) {
            releasePage();
            fetch(Objects.requireNonNull(pages));
        } else if (holdsPage() || counter.hasRoom(CHUNK_BYTES)) {
            // A response that waited with its page could wait for the memory that it holds itself.
            sendChunk();
        } else {
            counter.whenRoom(CHUNK_BYTES, this::continueLater);
        }
    }

    private boolean isAtEnd() {
        return !parts.hasNext() && (pages == null || !pages.hasNext());
    }

    private void fetch(ResponsePages from) {
        CompletableFuture<Iterator<byte[]>> page = from.next(this::reserve).whenComplete((fetched, failure) -> {
            if (failure != null) {
                releasePage();
            }
        });
        exchange.answerWhen(page, fetched -> {
            if (hasBegun) {
                parts = fetched;
                sendNext();
            } else {
                send(fetched);
            }
        });
    }

    private void sendChunk() {
        byte[] chunk = nextChunk();
        if (!hasBegun) {
            if (isAtEnd()) {
                releasePage();
                exchange.send(200, type, chunk);
                return;
            }
            exchange.beginChunks(type, holdsPage() || counter.hasRoom(CHUNK_BYTES));
            hasBegun = true;
        }
        int length = chunk.length;
        counter.add(length);
        connection.send(new DefaultHttpContent(Unpooled.wrappedBuffer(chunk)), () -> {
            counter.remove(length);
            counter.forgetIfEmpty();
            continueLater();
        });
    }

    private byte[] nextChunk() {
        List<byte[]> taken = new ArrayList<>();
        int size = 0;
        while (size < CHUNK_BYTES && parts.hasNext()) {
            byte[] part = parts.next();
            taken.add(part);
            size += part.length;
        }
        return Bytes.concat(taken.toArray(byte[][]::new));
    }

    private void continueLater() {
        exchange.continueLater(() -> {
            try {
                sendNext();
            } finally {
                counter.passRoomOn();
            }
        });
    }

    private synchronized void reserve(int bytes) {
        pageBytes += bytes;
        if (pageBytes > UnreadResponses.SMALL_BYTES) {
            if (!counter.tryGrow(pageBytes - countedBytes)) {
                throw counter.refusal();
            }
            countedBytes = pageBytes;
        }
    }

    private synchronized boolean holdsPage() {
        return countedBytes > 0;
    }

    private void releasePage() {
        int counted;
        synchronized (this) {
            counted = countedBytes;
            countedBytes = 0;
            pageBytes = 0;
        }
        counter.remove(counted);
        counter.forgetIfEmpty();
    }
}
