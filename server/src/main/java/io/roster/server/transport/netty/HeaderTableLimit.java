// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;

/**
 * Keeps the table of sent HTTP/2 headers at its default size of 4 KiB, or smaller if the peer asks for that. Netty uses
 * any size that the peer announces, and then keeps every distinct header (CVE-2026-93492). An encoder may use less than
 * the announced size (RFC 7541, section 4.2). Confined to the loop of its connection.
 */
public final class HeaderTableLimit extends Http2FrameListenerDecorator {

    private final DefaultHttp2HeadersEncoder encoder;

    /** It never grows, so a single update tells the peer both the smallest and the final size. */
    private long maxBytes = Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE;

    private HeaderTableLimit(Http2ConnectionHandler http2) {
        super(http2.decoder().frameListener());
        this.encoder =
                (DefaultHttp2HeadersEncoder) http2.encoder().configuration().headersConfiguration();
    }

    /** Limits each connection that a listening socket passes to gRPC. Call it after adding the socket's other handlers. */
    public static ServerChannel addToAccepted(ServerChannel listener) {
        listener.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                context.fireChannelRead(addTo((Channel) accepted));
            }
        });
        return listener;
    }

    /** Limits a connection that gRPC has not got yet. Thread: any. */
    static Channel addTo(Channel connection) {
        connection.pipeline().addLast(new Installer());
        return connection;
    }

    /** Netty has already applied the settings, but has encoded no header since. */
    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        enforce();
        super.onSettingsRead(context, settings);
    }

    private void enforce() throws Http2Exception {
        if (encoder.maxHeaderTableSize() > maxBytes) {
            // This only discards the size updates that wait for the next header. They would pile up without a limit if
            // a peer sent nothing but settings.
            encoder.close();
            encoder.maxHeaderTableSize(maxBytes);
        }
        maxBytes = encoder.maxHeaderTableSize();
    }

    /** Waits until gRPC has added its HTTP/2 handler, adds the limit to it, and leaves the pipeline. */
    private static final class Installer extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) throws Http2Exception {
            Http2ConnectionHandler http2 = context.pipeline().get(Http2ConnectionHandler.class);
            if (http2 != null) {
                HeaderTableLimit limit = new HeaderTableLimit(http2);
                http2.decoder().frameListener(limit);
                // The first settings may have arrived in the read that ended gRPC's TLS handshake.
                limit.enforce();
                context.pipeline().remove(this);
            }
            context.fireChannelRead(bytes);
        }
    }
}
