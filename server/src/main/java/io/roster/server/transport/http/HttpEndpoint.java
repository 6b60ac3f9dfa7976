// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.Threads;
import io.roster.server.security.AccessControl;
import io.roster.server.security.tls.ServerTls;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.transport.netty.NewConnections;
import io.roster.server.transport.netty.TlsContexts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The main port, which serves HTTP. The event loops of the registry read requests and write responses. They also handle short
 * requests, such as heartbeats; a few threads handle the others. Thread: any.
 */
public final class HttpEndpoint implements AutoCloseable {

    /** Requests do not block, so more threads would not help. */
    private static final int WORKERS = 5;

    private static final int BACKLOG = 1_024;

    /** Bounds what a connection has read while an earlier request is answered. */
    private static final int MAX_READ_BYTES = 4_096;

    private final HttpConnections connections;
    private final RequestHandler handler;
    private final ExecutorService workers;
    private final EventLoop.Timer timer;
    private final Channel listener;

    private HttpEndpoint(
            HttpConnections connections,
            RequestHandler handler,
            ExecutorService workers,
            EventLoop.Timer timer,
            Channel listener) {
        this.connections = connections;
        this.handler = handler;
        this.workers = workers;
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
            Supplier<Router> newRouter)
            throws IOException {
        // Each connection has one request at a time, so the number of waiting ones is limited.
        ExecutorService workers =
                Threads.pool("roster-http", WORKERS, Integer.MAX_VALUE, new ThreadPoolExecutor.AbortPolicy());
        HttpConnections connections = new HttpConnections(maxConnections, limits.idleMs());
        RequestHandler handler = new RequestHandler(
                newRouter,
                new AuthFilter(access),
                new BrowserPolicy(limits.origins(), port.address(), access.isOn()),
                limits,
                port.limits(),
                workers);
        ChannelFuture binding = new ServerBootstrap()
                .group(loops.group())
                .channelFactory(() -> loops.newListener(port.limits().connections(), new NewConnections()))
                .handler(connections)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(MAX_READ_BYTES / 8, MAX_READ_BYTES / 4, MAX_READ_BYTES))
                // A client may close its side after the request and still read the response.
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(initializer(port.tls(), limits, connections, handler))
                .bind(port.address())
                .awaitUninterruptibly();
        Throwable failure = binding.cause();
        if (failure != null) {
            workers.shutdown();
            throw failure instanceof IOException io ? io : new IOException(failure);
        }
        return new HttpEndpoint(
                connections, handler, workers, connections.start(loops.all().get(0)), binding.channel());
    }

    private static ChannelInitializer<Channel> initializer(
            @Nullable ServerTls tls, HttpLimits limits, HttpConnections connections, RequestHandler handler)
            throws IOException {
        SslContext context = tls == null ? null : TlsContexts.forHttp(tls);
        HttpDecoderConfig config = new HttpDecoderConfig()
                .setMaxInitialLineLength(limits.headerBytes())
                .setMaxHeaderSize(limits.headerBytes());
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel connection) {
                ChannelPipeline pipeline = connection.pipeline();
                if (context != null) {
                    pipeline.addLast(context.newHandler(connection.alloc()));
                }
                pipeline.addLast(new HttpServerCodec(config), new HttpConnection(connections, handler, connection));
            }
        };
    }

    /**
     * Accepts connections from now on, but serves only some routes until {@link #accept} is called.
     *
     * @param routes the health of the server; it answers everything else with an error
     */
    public void acceptWhileStarting(Router routes) {
        handler.whileStarting(routes);
        connections.accept();
    }

    /** Accepts connections from now on, and serves everything. */
    public void accept() {
        handler.whileStarting(null);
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
        workers.shutdown();
    }
}
