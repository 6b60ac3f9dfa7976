// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.dns;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.DatagramPacket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers datagrams. All answers to the datagrams that were read together are sent together. */
@Sharable
final class DnsDatagramHandler extends SimpleChannelInboundHandler<DatagramPacket> {

    private static final Logger log = LoggerFactory.getLogger(DnsDatagramHandler.class);

    private final DnsHandler handler;

    DnsDatagramHandler(DnsHandler handler) {
        this.handler = handler;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // A lost datagram is asked for again.
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket query) {
        if (!context.channel().isWritable()) {
            // The system does not send as fast as queries arrive.
            return;
        }
        byte[] answer = handler.answer(
                ByteBufUtil.getBytes(query.content()), query.sender().getAddress(), true);
        if (answer != null) {
            ByteBuf buffer = context.alloc().directBuffer(answer.length).writeBytes(answer);
            context.write(new DatagramPacket(buffer, query.sender()), context.voidPromise());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.flush();
    }

    /** The socket stays open: other clients use it, too. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        log.debug("failed to respond to a DNS query over UDP", failure);
    }
}
