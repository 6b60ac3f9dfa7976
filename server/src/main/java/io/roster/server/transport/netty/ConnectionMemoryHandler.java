// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.roster.server.transport.ConnectionMemory;
import org.jspecify.annotations.Nullable;

/** Counts each connection of a port in the {@link ConnectionMemory}. A handler of the listening socket. */
public final class ConnectionMemoryHandler extends ChannelInboundHandlerAdapter {

    private static final AttributeKey<ConnectionMemory.Charge> CHARGE = AttributeKey.valueOf("charge");

    private final ConnectionMemory memory;
    private final int connectionBytes;

    /** Creates a handler for connections that each need so much memory. */
    public ConnectionMemoryHandler(ConnectionMemory memory, int connectionBytes) {
        this.memory = memory;
        this.connectionBytes = connectionBytes;
    }

    /** The charge of a connection; one without limits if no port has accepted it. Thread: any. */
    public static ConnectionMemory.Charge chargeOf(@Nullable Channel connection) {
        return connection != null && connection.hasAttr(CHARGE)
                ? connection.attr(CHARGE).get()
                : ConnectionMemory.unlimited().open(0, "a local client", () -> {});
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        ConnectionMemory.Charge charge =
                memory.open(connectionBytes, connection.remoteAddress(), () -> Connections.closeNow(connection));
        connection.attr(CHARGE).set(charge);
        Connections.whenLeft(connection, charge::end);
        context.fireChannelRead(connection);
        // Only now does it have a loop that can close it.
        charge.start();
    }
}
