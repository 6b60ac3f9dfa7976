// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.admin.api.ServerState;
import io.roster.server.protocol.Protocol;
import io.roster.server.settings.BindFailedException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.dns.DnsEndpoint;
import io.roster.server.transport.grpc.GrpcEndpoint;
import io.roster.server.transport.grpc.RequestLimits;
import io.roster.server.transport.http.HttpEndpoint;
import io.roster.server.worker.Purpose;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ports on which clients reach the features. Thread: any. */
final class ServerPorts {

    private static final Logger log = LoggerFactory.getLogger(ServerPorts.class);

    private final ServerBase base;
    private final ServerConfig config;

    private final Features features;
    private final HttpEndpoint http;
    private final GrpcEndpoint grpc;
    private final AtomicBoolean isAccepting = new AtomicBoolean();

    /** Null if DNS is off. */
    private final @Nullable DnsEndpoint dns;

    /** Binds the ports. Connections wait until {@link #accept} is called. */
    ServerPorts(
            ServerBase base,
            PortConfigs ports,
            Features features,
            Supplier<ServerState> state,
            BooleanSupplier isClosed)
            throws IOException {
        this.base = base;
        this.config = base.config();
        this.features = features;
        Resources resources = base.resources();
        grpc = openGrpc(ports.grpc(), state, isClosed);
        resources.add(() -> grpc.close(config.millis(Setting.SHUTDOWN_GRACE) / 5 * 3));
        http = resources.add(openHttp(ports.main(), ports.resources().httpConnections()));
        http.closeWhile(isClosed, features::whileClosed);
        DnsPort dnsPort = features.dns();
        dns = dnsPort == null ? null : resources.add(dnsPort.open(config.eventLoops()));
        closeSlowConsumers(ports.clients().unread());
    }

    /** Accepts connections on the main port, for health checks. */
    void acceptHttp() {
        http.accept();
    }

    /** Accepts connections on all ports. Calling it again has no effect. */
    void accept() {
        if (isAccepting.getAndSet(true)) {
            return;
        }
        grpc.accept();
        http.accept();
        if (dns != null) {
            dns.accept(base.workers().open(new Purpose("dns-addresses", "scans for addresses", 1, 1)));
        }
    }

    void logSettings() {
        log.info("settings that differ from their defaults: {}", config.changed());
    }

    /** Stops accepting gRPC calls, and asks the clients to reconnect. */
    void drain() {
        features.protocols().forEach(Protocol::beforeDrain);
        grpc.drain();
        features.protocols().forEach(Protocol::afterDrain);
    }

    HttpEndpoint http() {
        return http;
    }

    GrpcEndpoint grpc() {
        return grpc;
    }

    /** The DNS port that was bound, or 0 if DNS is off. */
    int dnsPort() {
        return dns == null ? 0 : dns.port();
    }

    private HttpEndpoint openHttp(PortConfig port, int maxConnections) throws IOException {
        int wanted = config.count(Setting.MAX_HTTP_CONNECTIONS);
        if (maxConnections < wanted) {
            log.info(
                    "{} is lowered to {} from {}, because the limit on open files is too low. Raise it with ulimit -n",
                    Setting.MAX_HTTP_CONNECTIONS.key(),
                    maxConnections,
                    wanted);
        }
        try {
            return HttpEndpoint.open(
                    port,
                    maxConnections,
                    config.httpLimits(),
                    base.access(),
                    base.loops(),
                    base.workers(),
                    features::onMainPort,
                    grpc);
        } catch (IOException | RuntimeException failure) {
            throw new BindFailedException(port.address(), Setting.PORT, failure);
        }
    }

    private GrpcEndpoint openGrpc(PortConfig port, Supplier<ServerState> state, BooleanSupplier isClosed)
            throws IOException {
        RequestLimits requests =
                new RequestLimits(config.count(Setting.MAX_MESSAGE_BYTES), config.count(Setting.REQUESTS_PER_SECOND));
        base.node().startupGrace().watchConnections(port.limits().connections()::openedCount);
        try {
            return GrpcEndpoint.open(
                    port,
                    base.access(),
                    base.loops(),
                    requests,
                    features.onGrpcPort(() -> state.get() == ServerState.READY, isClosed));
        } catch (IOException | RuntimeException failure) {
            // Most people choose only the main port, from which this one follows.
            throw new BindFailedException(
                    port.address(),
                    config.text(Setting.GRPC_PORT).isEmpty() ? Setting.PORT : Setting.GRPC_PORT,
                    failure);
        }
    }

    /** Ends slow consumers of unary calls; those of streams are ended by their push loop. */
    private void closeSlowConsumers(UnreadResponses unread) {
        long timeoutMs = config.millis(Setting.SLOW_CONSUMER_TIMEOUT);
        long neverIfZeroMs = timeoutMs > 0 ? timeoutMs : Long.MAX_VALUE;
        base.every(config.millis(Setting.HEALTH_CHECK_PERIOD), () -> unread.closeSlowConsumers(neverIfZeroMs));
    }
}
