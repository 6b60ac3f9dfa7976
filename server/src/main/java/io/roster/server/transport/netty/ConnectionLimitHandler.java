// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.roster.server.transport.ConnectionLimit;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Closes connections above the limit right after they are accepted, before gRPC allocates memory for them. */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
final class ConnectionLimitHandler extends ChannelInboundHandlerAdapter {

    private final ConnectionLimit limit;
    private final NewConnections fresh;

    ConnectionLimitHandler(ConnectionLimit limit, NewConnections fresh) {
        this.limit = limit;
        this.fresh = fresh;
    }

    private void leave(InetSocketAddress peer) {
        limit.leave(peer.getAddress());
        fresh.remove(peer);
    }

    /** Passes an accepted connection on to gRPC, or closes it. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        if (!(connection.remoteAddress() instanceof InetSocketAddress peer)) {
            // The connection is already closed, so its address is unknown.
            refuse(connection);
            return;
        }
        InetAddress from = peer.getAddress();
        if (limit.enter(from, fresh::closeOldest)) {
            fresh.add(peer, connection);
            // One listener for both purposes, because each needs memory in every connection.
            Connections.whenLeft(connection, () -> leave(peer));
            context.fireChannelRead(connection);
        } else {
            refuse(connection);
            limit.leave(from);
        }
    }

    private static void refuse(Channel connection) {
        if (connection.isRegistered()) {
            connection.close();
        } else {
            connection.unsafe().closeForcibly();
        }
    }
}
