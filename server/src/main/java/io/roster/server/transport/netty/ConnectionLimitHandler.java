// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.TrustedProxies;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Closes connections above the limit right after they are accepted, before gRPC allocates memory for them. */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
final class ConnectionLimitHandler extends ChannelInboundHandlerAdapter {

    private final ConnectionLimit limit;
    private final NewConnections fresh;
    private final TrustedProxies proxies;

    ConnectionLimitHandler(ConnectionLimit limit, NewConnections fresh, TrustedProxies proxies) {
        this.limit = limit;
        this.fresh = fresh;
        this.proxies = proxies;
    }

    /** Passes an accepted connection on to gRPC, or closes it. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        if (!(connection.remoteAddress() instanceof InetSocketAddress)) {
            // The connection is already closed, so its address is unknown.
            refuse(connection);
            return;
        }
        InetAddress from = Connections.client(connection).getAddress();
        boolean isProxy = proxies.contains(from);
        if (!limit.enter(from, isProxy, fresh::closeOldest)) {
            refuse(connection);
            limit.leave(from, isProxy);
            return;
        }
        fresh.add(connection);
        // One listener for both purposes, because each needs memory in every connection.
        Connections.whenLeft(connection, () -> {
            limit.leave(from, isProxy);
            fresh.remove(connection);
        });
        // A registered connection comes from the main port, which has read its header.
        if (isProxy && !connection.isRegistered()) {
            connection.pipeline().addFirst(new ProxyHeader(from, client -> admit(connection, client)));
        }
        context.fireChannelRead(connection);
    }

    /** A proxy has named the client of a connection. Returns false if that has too many. */
    private boolean admit(Channel connection, InetSocketAddress client) {
        Connections.client(connection, client);
        InetAddress from = client.getAddress();
        if (proxies.contains(from)) {
            return true;
        }
        boolean hasRoom = limit.enterAddress(from);
        Connections.whenLeft(connection, () -> limit.leaveAddress(from));
        return hasRoom;
    }

    private static void refuse(Channel connection) {
        if (connection.isRegistered()) {
            connection.close();
        } else {
            connection.unsafe().closeForcibly();
        }
    }
}
