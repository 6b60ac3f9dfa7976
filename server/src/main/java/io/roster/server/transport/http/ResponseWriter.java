// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.roster.server.transport.ResponseSize;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.netty.Connections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the response to one request. If there are several responses, only the first one is sent. A response that cannot be
 * written counts as none, so that an error can follow. Used by one thread after the other.
 */
final class ResponseWriter {

    private static final AsciiString SNIFFING = AsciiString.cached("X-Content-Type-Options");

    private final HttpConnection connection;
    private final AtomicBoolean isAnswered = new AtomicBoolean();

    /** Whether the response is sent in parts: events or a file. */
    private volatile boolean isStream;

    /** The headers that the response has beside the usual ones. */
    private @Nullable HttpHeaders headers;

    ResponseWriter(HttpConnection connection) {
        this.connection = connection;
    }

    /**
     * Sets a header of the response.
     *
     * @throws IllegalArgumentException if the value has a character that no header can have, such as a line end
     */
    void setHeader(String name, String value) {
        if (headers == null) {
            headers = new DefaultHttpHeaders();
        }
        if (HttpHeaderNames.SET_COOKIE.contentEqualsIgnoreCase(name)) {
            // Each cookie needs a header of its own.
            headers.add(name, value);
        } else {
            headers.set(name, value);
        }
    }

    /** Sends a response without a body. */
    void sendEmpty(int status) {
        FullHttpResponse response = response(status, Unpooled.EMPTY_BUFFER);
        if (status == HttpResponseStatus.NOT_MODIFIED.code()) {
            // It would have to be that of the content which the client has.
            response.headers().remove(HttpHeaderNames.CONTENT_LENGTH);
        }
        if (begin()) {
            connection.begin(response, () -> {});
        }
    }

    /** Whether no response has begun before. After an error among the parts of one, the connection ends. */
    private boolean begin() {
        if (isAnswered.compareAndSet(false, true)) {
            return true;
        }
        if (isStream) {
            Connections.closeNow(connection.channel());
        }
        return false;
    }

    /** Fills the buffer of a response. */
    @FunctionalInterface
    interface Body {
        void writeTo(ResponseBuffer buffer) throws IOException;
    }

    /**
     * Sends a response.
     *
     * @param unread limits the responses that clients have not read
     * @param newCounter starts to count a long response
     * @return the refusal if there is no memory for a long response, which then was not sent; else null
     */
    @Nullable
    HttpError send(
            int status,
            String type,
            Body body,
            UnreadResponses unread,
            Supplier<UnreadResponses.Connection> newCounter) {
        ResponseBuffer buffer = new ResponseBuffer(connection.channel().alloc(), newCounter);
        boolean isSent = false;
        try {
            body.writeTo(buffer);
            FullHttpResponse response = response(status, buffer.finish());
            // Browsers must not take a text with names from clients for a script or a page.
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, type).set(SNIFFING, "nosniff");
            isSent = begin();
            if (isSent) {
                connection.begin(response, buffer::uncount);
            }
            return null;
        } catch (IOException failure) {
            if (buffer.isRejected()) {
                removeEncoding();
                return PlainApi.INSTANCE.error(buffer.isTooLarge() ? ResponseSize.tooLarge() : unread.refusal());
            }
            throw new UncheckedIOException(failure);
        } finally {
            if (!isSent) {
                buffer.discard();
            }
        }
    }

    /**
     * Begins a response that consists of events.
     *
     * @throws IllegalStateException if the request has its response
     */
    EventStream sendEvents(HttpVersion ofClient) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        addTo(response.headers());
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream")
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        // Otherwise nginx holds the events back until its buffer is full.
        response.headers().set("X-Accel-Buffering", "no");
        // HTTP/1.0 has no chunks: the end of the connection ends the response.
        HttpUtil.setTransferEncodingChunked(response, ofClient.minorVersion() > 0);
        beginStream(response);
        return new EventStream(connection);
    }

    /** The same for a file. */
    Download sendFile(long bytes) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        addTo(response.headers());
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "application/octet-stream")
                .set(HttpHeaderNames.CONTENT_LENGTH, bytes)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set(SNIFFING, "nosniff");
        beginStream(response);
        return new Download(connection);
    }

    /** The same for a {@link StreamedResponse}. */
    void beginChunks(String type, HttpVersion ofClient) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        addTo(response.headers());
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type).set(SNIFFING, "nosniff");
        HttpUtil.setTransferEncodingChunked(response, ofClient.minorVersion() > 0);
        beginStream(response);
    }

    /** An error takes the place of the body, and is not compressed. */
    void removeEncoding() {
        if (headers != null) {
            headers.remove(HttpHeaderNames.CONTENT_ENCODING);
        }
    }

    private void beginStream(HttpResponse response) {
        if (!isAnswered.compareAndSet(false, true)) {
            throw new IllegalStateException("the request already has a response");
        }
        isStream = true;
        connection.begin(response, () -> {});
    }

    private FullHttpResponse response(int status, ByteBuf body) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), body);
        addTo(response.headers());
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        return response;
    }

    private void addTo(HttpHeaders all) {
        if (headers != null) {
            all.set(headers);
        }
    }
}
