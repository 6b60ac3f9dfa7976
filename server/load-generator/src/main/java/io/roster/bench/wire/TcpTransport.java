// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;

/**
 * A transport with a TCP connection of its own. Confined to its loop.
 *
 * @param <T> the messages that the connection's handlers decode
 */
public abstract class TcpTransport<T> extends SimpleChannelInboundHandler<T> implements ClientTransport {

    private final TcpConnection connection;
    private final TransportListener listener;

    protected TcpTransport(TcpConnection connection, TransportListener listener) {
        this.connection = connection;
        this.listener = listener;
    }

    @Override
    public final EventLoop loop() {
        return connection.loop();
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
        listener.onEnd("closed by the server");
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing follows.
    public final void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        listener.onEnd(failure.toString());
        context.close();
    }

    @Override
    public void reset() {
        connection.reset();
    }

    @Override
    public void freeze() {
        connection.freeze();
    }

    @Override
    public void close() {
        connection.close();
    }
}
