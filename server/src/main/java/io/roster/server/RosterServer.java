// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.grpc.ServerServiceDefinition;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.ServerState;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberSource;
import io.roster.server.cluster.member.Members;
import io.roster.server.loop.EventLoop;
import io.roster.server.node.RegistryNode;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.warmstart.PollerFile;
import io.roster.server.transport.probe.NetworkProber;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A registry server with its ports. Several servers can run in one process. Thread: any.
 *
 * <pre>{@code
 * try (RosterServer server = RosterServer.builder().port(0).start()) {
 *     System.out.println(server.grpcPort());
 * }
 * }</pre>
 */
public final class RosterServer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RosterServer.class);

    /** How often the files of TLS and users are checked for changes. */
    private static final long FILE_CHECK_MS = 2_000;

    private final Resources resources = new Resources();
    private final RegistryNode node;
    private final ServerGroup group;
    private final ServerData data;
    private final Features features;
    private final ServerPorts ports;
    private final DelayedStart delayedStart;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private volatile boolean isReady;
    private volatile boolean isStopping;

    private RosterServer(
            ServerConfig config,
            UnaryOperator<EventLoop> clock,
            Consumer<Members> afterJoin,
            boolean acceptsImplicitSubscriptions)
            throws IOException {
        try {
            ServerBase base = ServerBase.open(config, resources, this::logPeers, clock);
            node = base.node();
            MemberSource members = config.cluster().members();
            group = members == null ? ServerGroup.ALONE : ClusterGroup.open(base, members);
            data = ServerData.open(base, group);
            node.registry().lists().states().onRestored(data.saved().earlier());
            // Restore the registry snapshot first: peers treat the first registrations that they get as complete.
            group.connect(data.saved().isOn(), this::isClosed);
            PortConfigs portConfigs = PortConfigs.of(base);
            features =
                    new Features(base, group, data, portConfigs, this::state, this::port, acceptsImplicitSubscriptions);
            // Bind before joining, which can take long, so that a port in use fails the startup at once.
            ports = new ServerPorts(base, portConfigs, features, this::state, this::isClosed);
            base.files().start(FILE_CHECK_MS);
            group.findData(data.durable(), ports::acceptHttp, ports::accept);
            delayedStart = new DelayedStart(data::isLacking, () -> serve(base, afterJoin));
            if (data.isLacking()) {
                log.warn(
                        "this server accepts no clients yet: {}", base.logView().trouble());
                ports.accept();
                delayedStart.start();
            } else {
                serve(base, afterJoin);
            }
            ports.logSettings();
        } catch (IOException | RuntimeException | Error failure) {
            resources.close();
            throw failure;
        }
    }

    /** Completes the start of a server that has its durable data. */
    private void serve(ServerBase base, Consumer<Members> afterJoin) throws IOException {
        ServerConfig config = base.config();
        group.join();
        afterJoin.accept(group.members());
        // Begin the startup grace after joining, which could otherwise use it up.
        node.start(data.saved().earlier());
        if (data.saved().isOn()) {
            rememberPollers(base);
        }
        node.registry().whenPublished().join();
        data.commands().expireOverrides(config.millis(Setting.HEALTH_CHECK_PERIOD), group::knowsAllInstances);
        NetworkProber prober =
                resources.add(new NetworkProber(base.loops(), config.limits().checked(), base.workers()));
        node.activeChecks().start(prober, data.commands()::write, group.checkPeers(), new Random());
        isReady = true;
        ports.accept();
        // This comes last, because the other members then redirect clients to this server.
        group.serve(features.protocols());
        features.forEach(Feature::start);
        started.complete(null);
    }

    /** Nacos 1.x subscribers back off only while no member serves them. */
    private void rememberPollers(ServerBase base) {
        PollerFile file = resources.add(new PollerFile(base.config().dataDirectory(), base.workers()));
        boolean isServedElsewhere =
                group.members().all().stream().anyMatch(member -> member.info().phase() == MemberInfo.Phase.SERVING);
        if (!isServedElsewhere) {
            node.awaitedPolls().awaitEarlierRun(file.saved());
        }
        file.follow(node.awaitedPolls()::forNextRun);
    }

    /**
     * The peers of the Raft log. The store gets them lazily, because the group needs the store to read the member list,
     * and the store needs the group to call the members.
     */
    private LogPeers logPeers() {
        return group.log();
    }

    /** Whether the {@link ReadinessGate} is closed. */
    private boolean isClosed() {
        return !isReady || data.isLacking() || group.members().isRemoved();
    }

    ServerState state() {
        if (isStopping) {
            return ServerState.STOPPING;
        } else if (group.members().isRemoved()) {
            return ServerState.REMOVED;
        } else if (isClosed()) {
            return ServerState.STARTING;
        }
        return node.isResponsive() ? ServerState.READY : ServerState.UNRESPONSIVE;
    }

    /** Creates a builder with the defaults of an embedded server, which {@link Builder} describes. */
    public static Builder builder() {
        return new Builder();
    }

    /** The server's features, for tests of state that no API exposes. */
    Features features() {
        return features;
    }

    /** Completes when the server accepts clients. Only a member that waits for its data does so after the start. */
    public CompletableFuture<Void> started() {
        return started.copy();
    }

    /** The main port that was bound, which serves HTTP and gRPC. */
    public int port() {
        return ports.http().port();
    }

    /** The gRPC port that was bound. */
    public int grpcPort() {
        return ports.grpc().port();
    }

    /** The DNS port that was bound; 0 if DNS is off. */
    public int dnsPort() {
        return ports.dnsPort();
    }

    /** The method and path of each route of the main port. */
    Set<String> routes() {
        return features.onMainPort().permissions().keySet();
    }

    /** The registry, for tests that count its work. */
    RegistryNode node() {
        return node;
    }

    /** The stored data, for tests that write it as an earlier release did. */
    ServerData data() {
        return data;
    }

    /** All services of the gRPC port. */
    List<ServerServiceDefinition> grpcServices() {
        return ports.grpc().services();
    }

    /**
     * Stops the server: asks all clients to connect to another server, and waits for running calls until the shutdown
     * grace ends. The instances of the clients are not removed, so that subscribers do not see the lists shrink.
     * Calling it again has no effect.
     */
    @Override
    public void close() {
        if (isStopping) {
            return;
        }
        isStopping = true;
        log.info("stopping: clients are asked to connect to another server");
        delayedStart.close();
        features.forEach(Feature::stop);
        group.leave(features.protocols());
        node.close();
        // Clients may use up the shutdown grace, and a large state takes time.
        data.saved().save();
        ports.drain();
        resources.close();
        log.info("stopped");
    }

    /**
     * The configuration of a server that is about to start. Unlike {@code roster server}, an embedded server writes no
     * files unless {@link Setting#WARM_START} or {@link Setting#DURABLE} is set, and checks only instances of this
     * machine unless {@link Setting#CHECKED_NETWORKS} is set. Not thread-safe.
     */
    public static final class Builder {

        private ServerConfig config = ServerConfig.defaults()
                .with(Setting.WARM_START, false)
                .with(Setting.DURABLE, false)
                .with(Setting.CHECKED_NETWORKS, "127.0.0.0/8,::1");

        /** Applied together, because a value may only be valid with another one. */
        private final Map<Setting, String> changes = new EnumMap<>(Setting.class);

        private Consumer<Members> afterJoin = members -> {};
        private boolean acceptsImplicitSubscriptions = true;

        private Builder() {}

        /** Replaces the whole configuration. */
        public Builder config(ServerConfig whole) {
            config = whole;
            changes.clear();
            return this;
        }

        /** Changes one setting. */
        public Builder set(Setting setting, Object value) {
            changes.put(setting, String.valueOf(value));
            return this;
        }

        /** Sets a task that runs when the server has its data, and before it accepts clients. */
        public Builder afterJoin(Consumer<Members> task) {
            afterJoin = task;
            return this;
        }

        /** Makes the SDK ask the server each time that it chooses an instance, so that it sees each change at once. */
        public Builder withoutImplicitSubscriptions() {
            acceptsImplicitSubscriptions = false;
            return this;
        }

        /** Sets the main port. With 0, both ports are any free ports. */
        public Builder port(int port) {
            return set(Setting.PORT, port);
        }

        /**
         * Starts the server, and blocks until it accepts clients. A member without durable data returns earlier if it
         * has to wait for other members or for an operator, and becomes ready by itself.
         *
         * @throws ConfigException if a value is invalid
         * @throws IOException if a port cannot be bound, if a file of the configuration is invalid or unreadable, or
         *     if a standalone server has lost its Raft log
         */
        public RosterServer start() throws IOException {
            return start(UnaryOperator.identity());
        }

        /** Starts the server for a test with a manual clock: {@code clock} wraps each loop of the registry. */
        RosterServer start(UnaryOperator<EventLoop> clock) throws IOException {
            return new RosterServer(config.with(changes), clock, afterJoin, acceptsImplicitSubscriptions);
        }
    }
}
