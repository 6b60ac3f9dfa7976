// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection for a protocol other than gRPC, bound to one event loop. It can be closed normally or fail like a
 * real machine or network. Thread: any, except for {@link #send}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failure closes the channel, and that is reported.
public final class TcpConnection {

    private final ConnectionFactory factory;
    private final Security security;
    private final EventLoop loop;
    private volatile @Nullable Channel channel;

    /** The first request, while the connection is being opened. Confined to the loop. */
    private byte @Nullable [] pending;

    TcpConnection(ConnectionFactory factory, Security security) {
        this.factory = factory;
        this.security = security;
        this.loop = factory.nextLoop();
    }

    /**
     * Opens the connection. Call once.
     *
     * @param handlers decode the received bytes
     * @param listener receives the reason if the connection cannot be opened
     */
    public void connect(TransportListener listener, ChannelHandler... handlers) {
        InetSocketAddress server = factory.nextServer();
        new Bootstrap()
                .group(loop)
                .channelFactory(ClientLoops::newSocket)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        channel = opened;
                        opened.pipeline().addLast(factory.traffic());
                        security.applyTo(opened.pipeline(), server);
                        opened.pipeline().addLast(handlers);
                    }
                })
                .connect(server, factory.nextSource(server))
                .addListener(connecting -> {
                    if (connecting.isSuccess()) {
                        sendPending();
                    } else {
                        listener.onEnd(String.valueOf(connecting.cause()));
                    }
                });
    }

    private void sendPending() {
        byte[] request = pending;
        if (request != null) {
            pending = null;
            send(request);
        }
    }

    public EventLoop loop() {
        return loop;
    }

    /**
     * Sends bytes; the caller may reuse the array at once. Until the connection is open, only one request may be sent,
     * which must not be changed. Only on the loop.
     */
    public void send(byte[] request) {
        Channel opened = channel;
        if (opened == null || !opened.isActive()) {
            pending = request;
        } else {
            opened.writeAndFlush(opened.alloc().directBuffer(request.length).writeBytes(request), opened.voidPromise());
        }
    }

    /** Closes the connection with a TCP reset, like a process that is killed while the server sends to it. */
    public void reset() {
        loop.execute(() -> {
            Channel opened = channel;
            if (opened != null && opened.isRegistered()) {
                opened.config().setOption(ChannelOption.SO_LINGER, 0);
                opened.unsafe().closeForcibly();
            }
        });
    }

    /** Stops reading. The socket stays open. */
    public void freeze() {
        Channel opened = channel;
        if (opened != null) {
            opened.config().setAutoRead(false);
        }
    }

    /** Closes the connection normally. */
    public void close() {
        Channel opened = channel;
        if (opened != null) {
            opened.close();
        }
    }
}
