// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundInvoker;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.roster.server.transport.PlainTextClients;
import io.roster.server.transport.netty.FirstBytes;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.transport.netty.RejectedCertificates;
import io.roster.server.transport.netty.TlsContexts;
import org.jspecify.annotations.Nullable;

/**
 * Lets the connections of the gRPC port begin with TLS. gRPC itself gets them decrypted, as those of the main port. A handler of
 * the listening socket.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A connection that fails is closed.
final class TlsConnections extends ChannelInboundHandlerAdapter {

    private final SslContext tls;
    private final @Nullable PlainTextClients plainText;
    private final NettyEventLoops loops;
    private final RejectedCertificates rejected = new RejectedCertificates("the gRPC port");

    /** @param plainText null if clients must use TLS */
    TlsConnections(SslContext tls, @Nullable PlainTextClients plainText, NettyEventLoops loops) {
        this.tls = tls;
        this.plainText = plainText;
        this.loops = loops;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        if (connection.isRegistered()) {
            // It comes from the main port.
            context.fireChannelRead(connection);
            return;
        }
        connection
                .pipeline()
                .addLast(
                        TlsContexts.handler(tls, plainText, connection),
                        new FirstBytes((isHttp2, proceed) -> pass(context.channel(), connection, context, proceed)));
        rejected.watch(connection);
        loops.group().register(connection);
    }

    /** Passes a connection that has begun to read to the handlers of the listening socket, or closes it if that is closed. */
    static void pass(Channel listener, Channel connection, ChannelInboundInvoker handlers, Runnable then) {
        connection.config().setAutoRead(false);
        listener.eventLoop().execute(() -> {
            if (listener.isOpen() && listener.config().isAutoRead() && connection.isOpen()) {
                handlers.fireChannelRead(connection);
                connection.eventLoop().execute(then);
            } else {
                connection.close();
            }
        });
    }
}
