// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.protobuf.services.ChannelzService;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.netty.ConnectionMemoryHandler;
import io.roster.server.transport.netty.HeaderTableLimit;
import io.roster.server.transport.netty.Http2Server;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.transport.netty.NewConnections;
import io.roster.server.transport.netty.TlsContexts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The gRPC port, with the services of all protocols and with health, reflection and channelz. Thread: any. */
public final class GrpcEndpoint implements Http2Server {

    /** Accepts clients that ping every 5 s; gRPC's default would disconnect them. */
    private static final long MIN_CLIENT_PING_MS = 4_000;

    /** More than any client needs at once. Bounds the memory for a connection that does not read its responses. */
    private static final int MAX_CALLS_PER_CONNECTION = 10_000;

    /**
     * Maximum number of cancelled calls in a window; a connection that exceeds it is treated as an attack and closed.
     */
    private static final int MAX_RESETS = 10_000;

    private static final int RESETS_WINDOW_S = 10;

    /**
     * A connection is closed if it makes no call for this time after it was opened. gRPC's own limit would need a timer
     * for each connection.
     */
    private static final long MAX_IDLE_S = 60;

    private static final long IDLE_CHECK_MS = 10_000;

    /** How soon a health watch reports a change. */
    private static final long HEALTH_REFRESH_MS = 1_000;

    private static final long CLOSE_CHECK_MS = 50;
    private static final int CHANNELZ_PAGE = 100;
    private static final int BACKLOG = 8_192;

    /** A message over its limit is refused. One that is this many times longer also ends its stream. */
    private static final int HARD_LIMIT = 4;

    private final Server server;
    private final ServerChannel listener;
    private final HealthService health;
    private final LibraryCalls reflection;
    private final LongAdder unaryCalls;

    private GrpcEndpoint(
            Server server,
            ServerChannel listener,
            HealthService health,
            LibraryCalls reflection,
            LongAdder unaryCalls) {
        this.server = server;
        this.listener = listener;
        this.health = health;
        this.reflection = reflection;
        this.unaryCalls = unaryCalls;
    }

    /**
     * Opens the port. Connections wait until {@link #accept} is called.
     *
     * @param requests the limits of requests; one that is {@value #HARD_LIMIT} times longer than the limit ends its call
     *     before it has arrived completely
     * @throws IOException if the address cannot be bound
     */
    public static GrpcEndpoint open(
            PortConfig port, AccessControl access, NettyEventLoops loops, RequestLimits requests, GrpcServices services)
            throws IOException {
        NewConnections fresh = new NewConnections();
        HealthService health = new HealthService(
                services.all().stream()
                        .map(service ->
                                service.definition().getServiceDescriptor().getName())
                        .toList(),
                services.isServing());
        ServerChannel listener = loops.newListener(port.limits().connections(), fresh, port.proxies());
        listener.config().setAutoRead(false);
        listener.pipeline().addLast(new ConnectionMemoryHandler(port.limits().memory(), GrpcConnection.BYTES));
        if (port.tls() != null) {
            listener.pipeline().addLast(new TlsConnections(TlsContexts.forGrpc(port.tls()), port.plainText(), loops));
        }
        HeaderTableLimit.addToAccepted(listener);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(port.address())
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .channelFactory(() -> listener)
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                .compressorRegistry(SharedGzip.registry())
                .maxInboundMessageSize(HARD_LIMIT * requests.maxBytes())
                // KeepAlive sends the pings.
                .keepAliveTime(Long.MAX_VALUE, TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(MIN_CLIENT_PING_MS, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .addStreamTracerFactory(new PartialMessageTracer(port.limits().partialMessages()))
                .maxRstFramesPerWindow(MAX_RESETS, RESETS_WINDOW_S)
                .addTransportFilter(
                        new GrpcConnection.Filter(port.limits().unread(), fresh, new KeepAlive(loops.all())));
        if (!port.proxies().isEmpty()) {
            builder.intercept(new ForwardedCalls(port.proxies()));
        }
        builder.intercept(services.gate());
        services.connections().forEach(builder::addTransportFilter);

        LongAdder unaryCalls = new LongAdder();
        for (ProtectedService service : services.all()) {
            add(builder, access, unaryCalls, service, requests);
        }
        // Health probes have no credentials. Channelz shows the sockets and calls of all clients.
        add(builder, access, unaryCalls, new ProtectedService(health.definition(), Permission.NONE), requests);
        LibraryCalls reflection = new LibraryCalls();
        for (ServerServiceDefinition service : ReflectionServices.definitions()) {
            ServerServiceDefinition ended = ServerInterceptors.intercept(service, reflection);
            // A request only names a symbol, and the response repeats it.
            ServerServiceDefinition small = CheckedRequests.of(
                    ended,
                    "bytes of a reflection request",
                    Math.min(requests.maxBytes(), PartialMessageBudget.PUBLIC_BYTES));
            add(builder, access, unaryCalls, new ProtectedService(small, Permission.READ_ANY), requests);
        }
        add(
                builder,
                access,
                unaryCalls,
                new ProtectedService(ChannelzService.newInstance(CHANNELZ_PAGE).bindService(), Permission.OPERATE_ALL),
                requests);
        Server server = builder.build().start();
        // On each loop, so that a watch gets the status even if another loop does not respond.
        loops.all().forEach(loop -> loop.every(HEALTH_REFRESH_MS, health::refresh));
        loops.all().get(0).every(IDLE_CHECK_MS, () -> fresh.closeIdle(TimeUnit.SECONDS.toNanos(MAX_IDLE_S)));
        return new GrpcEndpoint(server, listener, health, reflection, unaryCalls);
    }

    private static void add(
            NettyServerBuilder builder,
            AccessControl access,
            LongAdder unaryCalls,
            ProtectedService service,
            RequestLimits requests) {
        boolean isPublic = service.permission() == Permission.NONE;
        ServerServiceDefinition checked = isPublic && requests.maxBytes() > PartialMessageBudget.PUBLIC_BYTES
                ? CheckedRequests.of(
                        service.definition(),
                        "bytes of a request without credentials",
                        PartialMessageBudget.PUBLIC_BYTES)
                : CheckedRequests.of(service.definition(), "max-message-bytes", requests.maxBytes());
        // Services with a permission for each request report authorized calls themselves.
        boolean isAuthorized = !access.isOn() || !(isPublic || service.permission() == Permission.PER_REQUEST);
        ServerInterceptor limiter = new UnaryCallLimiter(isAuthorized, requests.perSecond(), unaryCalls);
        builder.addService(
                access.isOn()
                        // The last interceptor is called first.
                        ? ServerInterceptors.intercept(checked, limiter, new AuthInterceptor(access, service))
                        : ServerInterceptors.intercept(checked, limiter));
    }

    /** Accepts connections from now on. */
    public void accept() {
        listener.config().setAutoRead(true);
    }

    @Override
    public void take(Channel connection, Runnable then) {
        TlsConnections.pass(listener, connection, listener.pipeline(), then);
    }

    @Override
    public void onRequest(Channel connection) {
        GrpcConnection state = connection.pipeline().get(GrpcConnection.class);
        if (state != null) {
            state.onCall();
        }
    }

    /** All services of the port. */
    public List<ServerServiceDefinition> services() {
        return server.getServices();
    }

    /** The port that was bound. */
    public int port() {
        return server.getPort();
    }

    /** Accepts no new calls and reports this to health checks; running calls continue. */
    public void drain() {
        health.stop();
        reflection.end();
        server.shutdown();
    }

    /**
     * Waits for running calls, then ends those that are left. Streams get only a third of the time: their clients were
     * asked to leave before, and one that has vanished or knows no other server never will.
     */
    public void close(long graceMs) {
        try {
            boolean hasEnded = server.awaitTermination(graceMs / 3, TimeUnit.MILLISECONDS);
            for (long ms = graceMs / 3; !hasEnded && unaryCalls.sum() > 0 && ms < graceMs; ms += CLOSE_CHECK_MS) {
                hasEnded = server.awaitTermination(CLOSE_CHECK_MS, TimeUnit.MILLISECONDS);
            }
            if (!hasEnded) {
                server.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException interruption) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
