// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.google.common.collect.Iterables;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.AbstractChannel;
import io.grpc.netty.shaded.io.netty.channel.ChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelMetadata;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.DefaultChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultLastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.HttpConversionUtil;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One stream of HTTP/2 as a channel that reads one request and writes its response. Confined to the loop of its connection. */
@SuppressWarnings("FutureReturnValueIgnored") // The last frame of a message has the listener.
final class Http2Request extends AbstractChannel {

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final ChannelHandlerContext connection;
    private final Http2ConnectionHandler http2;
    private final int id;

    private volatile boolean isOpen = true;
    private boolean isHead;
    private boolean isWriting;

    Http2Request(ChannelHandlerContext connection, Http2ConnectionHandler http2, int id) {
        super(connection.channel());
        this.connection = connection;
        this.http2 = http2;
        this.id = id;
    }

    void onHeaders(Http2Headers received, boolean isLast) {
        // gRPC's own class of headers cannot list them.
        HttpHeaders headers = new DefaultHttpHeaders() {
            @Override
            public List<String> getAll(CharSequence name) {
                return super.contains(name)
                        ? super.getAll(name)
                        : received.getAll(AsciiString.of(name).toLowerCase()).stream()
                                .map(CharSequence::toString)
                                .toList();
            }

            @Override
            public @Nullable String get(CharSequence name) {
                return Iterables.getFirst(getAll(name), null);
            }

            @Override
            public boolean contains(CharSequence name) {
                return get(name) != null;
            }
        };
        try {
            Optional.ofNullable(received.authority()).ifPresent(host -> headers.set(HttpHeaderNames.HOST, host));
            headers.set(HttpHeaderNames.COOKIE, String.join("; ", headers.getAll(HttpHeaderNames.COOKIE)));
            HttpRequest head = new DefaultHttpRequest(
                    HttpVersion.HTTP_1_1,
                    HttpMethod.valueOf(received.method().toString()),
                    received.path().toString(),
                    headers);
            if (!isLast && !HttpUtil.isContentLengthSet(head)) {
                HttpUtil.setTransferEncodingChunked(head, true);
            }
            isHead = head.method().equals(HttpMethod.HEAD);
            pipeline().fireChannelRead(head);
            onContent(Unpooled.EMPTY_BUFFER, isLast);
        } catch (IllegalArgumentException malformed) {
            close();
        }
    }

    void onContent(ByteBuf data, boolean isLast) {
        if (isOpen) {
            pipeline()
                    .fireChannelRead(
                            isLast
                                    ? new DefaultLastHttpContent(data.retainedSlice())
                                    : new DefaultHttpContent(data.retainedSlice()))
                    .fireChannelReadComplete();
        }
    }

    /** One message at a time, so that the others count as unwritten until the client reads. */
    @Override
    protected void doWrite(ChannelOutboundBuffer waiting) {
        Object message = waiting.current();
        if (isWriting || message == null) {
            return;
        }
        isWriting = true;
        ChannelPromise written = connection.newPromise();
        boolean isInterim =
                message instanceof HttpResponse response && response.status().code() < 200;
        if (message instanceof HttpResponse response) {
            http2.encoder()
                    .writeHeaders(
                            connection,
                            id,
                            HttpConversionUtil.toHttp2Headers(response, false),
                            0,
                            false,
                            isInterim || !(message instanceof HttpContent) ? written : connection.newPromise());
        }
        if (message instanceof HttpContent part && !isInterim) {
            http2.encoder()
                    .writeData(
                            connection,
                            id,
                            isHead ? Unpooled.EMPTY_BUFFER : part.content().retainedDuplicate(),
                            0,
                            part instanceof LastHttpContent,
                            written);
        }
        // Not within this method: Netty would miss a further flush.
        written.addListener(result -> eventLoop().execute(() -> onWritten(waiting, result.isSuccess())));
        parent().flush();
    }

    private void onWritten(ChannelOutboundBuffer waiting, boolean isSuccess) {
        isWriting = false;
        if (isOpen && isSuccess) {
            waiting.remove();
            flush();
        } else {
            close();
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        Http2Stream stream = http2.connection().stream(id);
        if (stream != null) {
            // After a complete response, this only says that the rest of the request is not needed.
            Http2Error error = stream.state().localSideOpen()
                    ? stream.isHeadersSent() ? Http2Error.CANCEL : Http2Error.REFUSED_STREAM
                    : Http2Error.NO_ERROR;
            http2.resetStream(connection, id, error.code(), connection.newPromise());
            parent().flush();
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException());
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return parent().localAddress();
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return parent().remoteAddress();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBeginRead() {}

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
