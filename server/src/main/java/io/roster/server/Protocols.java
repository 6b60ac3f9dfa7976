// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import com.google.common.net.HostAndPort;
import io.roster.proto.v1.GoAway;
import io.roster.server.admin.console.Console;
import io.roster.server.migration.mirror.Moves;
import io.roster.server.migration.mirror.Source;
import io.roster.server.migration.nacos.NacosSource;
import io.roster.server.migration.roster.RosterSource;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.nacos.grpc.NacosServices;
import io.roster.server.protocol.nacos.http.NacosHttpApi;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.protocol.roster.NativeServices;
import io.roster.server.protocol.roster.http.HttpCalls;
import io.roster.server.protocol.xds.XdsServices;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.transport.grpc.GrpcServices;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.grpc.StreamLimits;
import io.roster.server.transport.http.Router;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** The protocols that a server has on its gRPC port and its main port. Thread: any. */
final class Protocols implements AutoCloseable {

    /** How long clients should stay away from a stopping server: about as long as a restart takes. */
    private static final long RECONNECT_DELAY_MS = 1_000;

    private final ServerConfig config;
    private final NativeServices roster;
    private final NacosServices nacos;
    private final XdsServices xds;
    private final NacosHttpApi nacosHttp;
    private final Console console;
    private final Moves moves;

    /**
     * @param streams the limits of all gRPC streams
     * @param healthChecks lets operators switch off the checks of heartbeats
     */
    Protocols(
            ServerConfig config,
            ProtocolContext context,
            StreamLimits streams,
            AtomicBoolean healthChecks,
            Moves moves) {
        this.config = config;
        this.moves = moves;
        int messageBytes = config.count(Setting.MAX_MESSAGE_BYTES);
        roster = new NativeServices(context, streams, config.millis(Setting.MAX_GRACE_PERIOD), messageBytes);
        InstanceKinds kinds = new InstanceKinds(context.registry(), config.isNacosSingleKind(), config.isDurable());
        nacos = new NacosServices(context, streams, kinds, messageBytes);
        xds = new XdsServices(context, streams);
        nacosHttp = new NacosHttpApi(
                context,
                kinds,
                new Switches(healthChecks, config.limits().heartbeats().intervalMs()),
                nacos::move,
                config.contextPath(),
                new InetSocketAddress(config.bind(), 0),
                config.count(Setting.MAX_UDP_SUBSCRIBERS));
        console = new Console(context.admin());
    }

    /**
     * What the gRPC port serves.
     *
     * @param isServing see {@link GrpcServices}
     */
    GrpcServices onGrpcPort(BooleanSupplier isServing) {
        List<ProtectedService> services = new ArrayList<>(roster.definitions(moves));
        if (config.isOn(Setting.NACOS)) {
            services.addAll(nacos.definitions());
        }
        services.addAll(xds.definitions());
        return new GrpcServices(services, nacos.connections(), isServing);
    }

    /** What the main port serves while the server starts. */
    Router whileStarting() {
        return nacosHttp.routerWhileStarting();
    }

    /** What the main port serves. */
    Router onMainPort() {
        Router router = nacosHttp.router();
        if (!config.isOn(Setting.NACOS)) {
            router.keepOnly(path -> path.matches("/(health/.*|metrics|v1/roster/.*)"));
        }
        HttpCalls.addTo(router, roster.definitions(moves));
        if (config.isOn(Setting.CONSOLE)) {
            console.addTo(router, config.contextPath());
        }
        return router;
    }

    /** The kinds of registries that a move can mirror, by the schemes of their addresses. */
    static Map<String, Source.Opener> sources() {
        // The lambdas keep the classes from being loaded before they are needed.
        return Map.of(
                "nacos",
                (address, load, listener) -> NacosSource.open(address, load, listener),
                "roster",
                (address, load, listener) -> RosterSource.open(address, load, listener));
    }

    /** Asks a Nacos client to connect to the main port of another server. */
    void sendNacosClient(String id, HostAndPort server) {
        nacos.move(Set.of(id), server);
    }

    /** Sends the clients the addresses of new servers. */
    void announceServers() {
        roster.announceServers();
    }

    /** Asks some clients to connect to another server of the cluster. */
    void moveClients(int count) {
        roster.moveClients(count);
    }

    /**
     * Sends Nacos clients and Roster clients to other servers, one after the other, while this server still serves them. Waits until
     * all have been asked.
     *
     * @param overMs how long this takes
     */
    void sendAwaySlowly(long overMs) throws InterruptedException {
        nacos.reset(overMs);
        roster.sendAway(overMs);
    }

    /** Sends Nacos clients and xDS clients to another server, while the gRPC port still accepts calls. */
    void sendAwayBeforeDrain() {
        nacos.reset(0);
        xds.close();
    }

    /** Asks Roster clients to connect to another server, when the gRPC port accepts no more calls. */
    void sendAwayAfterDrain() {
        roster.goAway(GoAway.newBuilder()
                .setReason(GoAway.Reason.REASON_SHUTDOWN)
                .setReconnectDelayMs(RECONNECT_DELAY_MS)
                .setMessage("the server is stopping")
                .build());
    }

    @Override
    public void close() {
        roster.close();
        console.close();
        nacosHttp.close();
    }
}
