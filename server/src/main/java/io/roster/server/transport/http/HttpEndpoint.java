// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.roster.server.loop.EventLoop;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.netty.ConnectionMemoryHandler;
import io.roster.server.transport.netty.Connections;
import io.roster.server.transport.netty.Http2Server;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.transport.netty.NewConnections;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The main port, which serves HTTP and passes gRPC on. The event loops of the registry read requests and write responses. They also handle short
 * requests, such as heartbeats; a lane handles the others. Thread: any.
 */
public final class HttpEndpoint implements AutoCloseable {

    /**
     * Requests do not block, so more threads would not help. Each connection has one request at a time, so the limit of
     * connections keeps the queue far below its bound.
     */
    private static final Purpose REQUESTS = new Purpose("http", "requests", 5, 10_000_000);

    private static final int BACKLOG = 1_024;

    private final HttpConnections connections;
    private final RequestHandler handler;
    private final Lane lane;
    private final EventLoop.Timer timer;
    private final Channel listener;

    private HttpEndpoint(
            HttpConnections connections, RequestHandler handler, Lane lane, EventLoop.Timer timer, Channel listener) {
        this.connections = connections;
        this.handler = handler;
        this.lane = lane;
        this.timer = timer;
        this.listener = listener;
    }

    /**
     * Opens the port. Connections wait until {@link #accept} is called.
     *
     * @param maxConnections further connections wait to be accepted
     * @param newRouter called at the first request
     * @throws IOException if the address cannot be bound
     */
    public static HttpEndpoint open(
            PortConfig port,
            int maxConnections,
            HttpLimits limits,
            AccessControl access,
            NettyEventLoops loops,
            Workers workers,
            Supplier<Router> newRouter,
            Http2Server http2)
            throws IOException {
        Lane lane = workers.open(REQUESTS);
        HttpConnections connections = new HttpConnections(maxConnections, limits.idleMs());
        BrowserPolicy browsers = new BrowserPolicy(limits.origins(), limits.hostNames(), port.address(), access.isOn());
        RequestHandler handler =
                new RequestHandler(newRouter, new AuthFilter(access, browsers), browsers, limits, port, lane::offer);
        ChannelFuture binding = new ServerBootstrap()
                .group(loops.group())
                .channelFactory(() -> newListener(loops, port))
                .handler(connections)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)

                // A client may close its side after the request and still read the response.
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new MainPortConnections(port, limits, connections, handler, http2))
                .bind(port.address())
                .awaitUninterruptibly();
        Throwable failure = binding.cause();
        if (failure != null) {
            lane.close();
            throw failure instanceof IOException io ? io : new IOException(failure);
        }
        return new HttpEndpoint(
                connections, handler, lane, connections.start(loops.all().get(0)), binding.channel());
    }

    private static ServerChannel newListener(NettyEventLoops loops, PortConfig port) {
        ServerChannel listener = loops.newListener(port.limits().connections(), new NewConnections(), port.proxies());
        listener.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                Connections.mayLeave((Channel) accepted);
                context.fireChannelRead(accepted);
            }
        });
        listener.pipeline().addLast(new ConnectionMemoryHandler(port.limits().memory(), HttpConnection.BYTES));
        return listener;
    }

    /**
     * Serves other routes while a condition holds. Called before {@link #accept}.
     *
     * @param isClosed called for each request, on event loops
     * @param newRouter called at the first request that needs it; see {@link Router#only}
     */
    public void closeWhile(BooleanSupplier isClosed, Supplier<Router> newRouter) {
        handler.closeWhile(isClosed, newRouter);
    }

    /** Accepts connections from now on. */
    public void accept() {
        connections.accept();
    }

    /** The port that was bound. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /** Closes the port and ends its connections. */
    @Override
    public void close() {
        timer.cancel();
        listener.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
        connections.close();
        lane.finish(0);
    }
}
