// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/** Waits for the first bytes of a connection, which say whether it speaks HTTP/2, and then leaves. Confined to its loop. */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
public final class FirstBytes extends ByteToMessageDecoder {

    private static final ByteBuf HTTP_2 =
            Unpooled.wrappedBuffer(new byte[] {'P', 'R', 'I'}).asReadOnly();

    private final Listener listener;
    private boolean isKnown;

    /** Sets the connection up for its protocol. */
    @FunctionalInterface
    public interface Listener {
        /** The connection reads on when {@code proceed} is called, on its loop. */
        void onProtocol(boolean isHttp2, Runnable proceed);
    }

    public FirstBytes(Listener listener) {
        this.listener = listener;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused) {
        int length = Math.min(bytes.readableBytes(), HTTP_2.capacity());
        boolean mayBeHttp2 = ByteBufUtil.equals(bytes, bytes.readerIndex(), HTTP_2, 0, length);
        if (!isKnown && !(mayBeHttp2 && length < HTTP_2.capacity())) {
            isKnown = true;
            listener.onProtocol(mayBeHttp2, () -> {
                if (!context.isRemoved()) {
                    context.pipeline().remove(this);
                }
                context.channel().config().setAutoRead(true);
            });
        }
    }

    /** The superclass would ask for more bytes. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (context.equals(context.pipeline().lastContext())) {
            context.close();
        } else {
            context.fireExceptionCaught(failure);
        }
    }
}
