// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.dns;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.LengthFieldPrepender;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutHandler;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.transport.netty.NewConnections;
import io.roster.server.worker.Lane;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * The DNS port: UDP, and TCP for long answers (RFC 7766). It has threads of its own, so that many queries do not delay the
 * registry. Thread: any but an event loop.
 */
public final class DnsEndpoint implements AutoCloseable {

    /** The length of a message over TCP stands in its first two bytes. */
    private static final int LENGTH_BYTES = 2;

    /** Longer messages are not answered: no query with one question needs as much. */
    static final int MAX_QUERY_BYTES = 1_024;

    /** A connection without a query for this time is closed. */
    private static final int IDLE_S = 10;

    /** How many free ports are tried. */
    private static final int MAX_ATTEMPTS = 10;

    private static final int MAX_CONNECTIONS = 1_000;

    private static final int BACKLOG = 1_024;

    private final NettyEventLoops loops;
    private final Channel listener;
    private final DnsSockets datagrams;

    private DnsEndpoint(NettyEventLoops loops, InetSocketAddress address, int threads, DnsHandler handler)
            throws IOException {
        this.loops = loops;
        this.listener = listen(loops, address, handler);
        // If any free port was chosen, the datagrams use the same one.
        int port = ((InetSocketAddress) listener.localAddress()).getPort();
        this.datagrams = new DnsSockets(loops, threads, new InetSocketAddress(address.getAddress(), port), handler);
    }

    /**
     * Opens the port. Queries wait until {@link #accept} is called.
     *
     * @param threads how many threads answer datagrams, if the system can distribute them
     * @throws IOException if the address cannot be bound
     */
    public static DnsEndpoint open(InetSocketAddress address, int threads, DnsHandler handler) throws IOException {
        for (int attempt = 1; ; attempt++) {
            NettyEventLoops loops = new NettyEventLoops("roster-dns", threads, 1);
            try {
                return new DnsEndpoint(loops, address, threads, handler);
            } catch (IOException | RuntimeException failure) {
                // This closes their channels too.
                loops.close();
                // A port that is free for TCP may be taken for UDP.
                if (address.getPort() != 0 || attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }

    private static Channel listen(NettyEventLoops loops, InetSocketAddress address, DnsHandler handler)
            throws IOException {
        ConnectionLimit connections =
                new ConnectionLimit("DNS connections", MAX_CONNECTIONS, MAX_CONNECTIONS / 10, System::nanoTime);
        return awaitBound(new ServerBootstrap()
                .group(loops.group())
                .channelFactory(() -> loops.newListener(connections, new NewConnections()))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        connection
                                .pipeline()
                                .addLast(
                                        new ReadTimeoutHandler(IDLE_S),
                                        new LengthFieldBasedFrameDecoder(
                                                MAX_QUERY_BYTES + LENGTH_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
                                        new LengthFieldPrepender(LENGTH_BYTES),
                                        new DnsConnectionHandler(handler));
                    }
                })
                .bind(address));
    }

    /** Netty closes a channel that it cannot bind. */
    static Channel awaitBound(ChannelFuture binding) throws IOException {
        Throwable failure = binding.awaitUninterruptibly().cause();
        if (failure != null) {
            throw failure instanceof IOException io ? io : new IOException(failure);
        }
        return binding.channel();
    }

    /**
     * Answers queries from now on.
     *
     * @param scans looks for new addresses of this machine
     */
    public void accept(Lane scans) {
        datagrams.accept(scans);
        listener.config().setAutoRead(true);
    }

    /** The port that was bound. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
        datagrams.close();
        loops.close();
    }
}
