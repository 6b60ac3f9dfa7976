// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.FixedRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDatagramChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.DatagramChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketProtocolFamily;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioChannelOption;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioDatagramChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.TrustedProxies;
import java.net.StandardSocketOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The event loops of a server, shared by its connections, its shards and its push loops. */
public final class NettyEventLoops implements AutoCloseable {

    private static final int DATAGRAM_BUFFER_BYTES = 4 << 20;

    private final EventLoopGroup group;
    private final boolean epoll = Epoll.isAvailable();
    private final List<NettyEventLoop> loops = new ArrayList<>();

    /** Creates loops for the registry; see {@link #NettyEventLoops(String, int, int)}. */
    public NettyEventLoops(int count, int mailboxLimit) {
        this("roster-loop", count, mailboxLimit);
    }

    /**
     * Creates loops; their threads start when they are first used.
     *
     * @param name the name of the threads
     * @param mailboxLimit how many commands of clients may wait for each loop
     */
    public NettyEventLoops(String name, int count, int mailboxLimit) {
        ThreadFactory threads = new DefaultThreadFactory(name, true);
        this.group =
                new MultiThreadIoEventLoopGroup(
                        count, threads, epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory()) {
                    /** gRPC also gets connections whose first bytes were read already. */
                    @Override
                    public ChannelFuture register(Channel channel) {
                        return channel.isRegistered() ? channel.newSucceededFuture() : super.register(channel);
                    }
                };
        for (EventExecutor executor : group) {
            loops.add(new NettyEventLoop(executor, mailboxLimit));
        }
    }

    public List<NettyEventLoop> all() {
        return loops;
    }

    public EventLoopGroup group() {
        return group;
    }

    /** The loop on which the caller runs, or any other. */
    public EventLoopGroup current() {
        for (EventExecutor executor : group) {
            if (executor.inEventLoop()) {
                return (EventLoop) executor;
            }
        }
        return group.next();
    }

    /**
     * A listening socket with a limit on its connections.
     *
     * @param fresh gets each accepted connection
     */
    public ServerChannel newListener(ConnectionLimit limit, NewConnections fresh) {
        return newListener(limit, fresh, TrustedProxies.NONE);
    }

    /** The same for a port that accepts the PROXY protocol from these proxies. */
    public ServerChannel newListener(ConnectionLimit limit, NewConnections fresh, TrustedProxies proxies) {
        ServerChannel listener = epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        listener.pipeline().addFirst(new ConnectionLimitHandler(limit, fresh, proxies));
        return listener;
    }

    /** Whether the system distributes the datagrams of one port to several sockets. */
    public boolean canShareDatagramPort() {
        return epoll;
    }

    /**
     * A new socket for short datagrams; longer ones are cut. It can share its port with other such sockets.
     *
     * @param maxBytes the longest datagram that is read completely
     * @param maxBatch how many are read together, if the system can do this
     */
    public DatagramChannel newDatagramChannel(int maxBytes, int maxBatch) {
        DatagramChannel channel;
        if (epoll) {
            EpollDatagramChannel shared = new EpollDatagramChannel();
            shared.config().setReusePort(true).setMaxDatagramPayloadSize(maxBytes);
            channel = shared;
        } else {
            channel = new NioDatagramChannel();
            channel.config().setOption(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
        }
        // The system may grant less. Datagrams that do not fit are lost.
        channel.config().setReceiveBufferSize(DATAGRAM_BUFFER_BYTES);
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(epoll ? maxBytes * maxBatch : maxBytes));
        return channel;
    }

    /** A new outgoing connection. One for IPv4 only needs fewer calls of the system. */
    public Channel newConnection(boolean isIpv4) {
        SocketProtocolFamily family = isIpv4 ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
        return epoll ? new EpollSocketChannel(family) : new NioSocketChannel();
    }

    /** A new outgoing connection for a gRPC channel that runs on these loops. */
    public Channel newGrpcConnection() {
        return HeaderTableLimit.addTo(epoll ? new EpollSocketChannel() : new NioSocketChannel());
    }

    /** Stops the loops after they have run the tasks that are already posted. */
    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
