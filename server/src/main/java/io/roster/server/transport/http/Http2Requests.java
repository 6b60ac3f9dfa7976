// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.roster.server.transport.netty.Connections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Takes the requests of an HTTP/2 connection that are no calls of gRPC, each as a channel. Confined to its loop. */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
final class Http2Requests extends Http2FrameListenerDecorator {

    private final Http2ConnectionHandler http2;
    private final Predicate<Channel> open;
    private final Map<Integer, Http2Request> requests = new HashMap<>(0);

    private Http2Requests(Http2ConnectionHandler http2, Predicate<Channel> open) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.open = open;
    }

    /** @param open adds the handlers to the channel of a request; false if it is refused */
    static void addTo(Channel connection, Predicate<Channel> open) {
        ChannelHandlerContext found = Connections.grpcHandler(connection);
        if (found == null) {
            return;
        }
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) found.handler();
        Http2Requests all = new Http2Requests(http2, open);
        http2.decoder().frameListener(all);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                Http2Request request = all.requests.remove(stream.id());
                if (request != null) {
                    // After the listeners of its last write.
                    connection.eventLoop().execute(request::close);
                }
            }
        });
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE);
        if (requests.containsKey(id)) {
            requests.get(id).onContent(Unpooled.EMPTY_BUFFER, true);
        } else if ((type != null && type.toString().startsWith("application/grpc"))
                || headers.path() == null
                || headers.method() == null) {
            super.onHeadersRead(context, id, headers, dependency, weight, isExclusive, padding, isLast);
        } else {
            Http2Request request = new Http2Request(context, http2, id);
            requests.put(id, request);
            boolean isAccepted = open.test(request);
            context.channel().eventLoop().register(request);
            if (isAccepted) {
                request.onHeaders(headers, isLast);
            } else {
                request.close();
            }
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        Http2Request request = requests.isEmpty() ? null : requests.get(id);
        if (request == null) {
            return super.onDataRead(context, id, data, padding, isLast);
        }
        int bytes = data.readableBytes() + padding;
        request.onContent(data, isLast);
        return bytes;
    }
}
