// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.admin.api.ServerVersion;
import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.admin.secrets.SecretKeyFile;
import io.roster.server.config.ListeningClients;
import io.roster.server.loop.EventLoop;
import io.roster.server.node.RegistryNode;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.AccountStore;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.tls.ServerTls;
import io.roster.server.security.tls.TlsFiles;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.UpgradeBackup;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.transport.grpc.StreamLimits;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts that the rest of a server depends on: its settings, threads, registry, durable store and security.
 *
 * @param tls null for plain text
 * @param configClients the clients that listen to configurations
 * @param queries counts the lists that clients have asked for
 * @param durable null if the server keeps no durable data. It is empty until {@link ServerData} opens it.
 */
record ServerBase(
        ServerConfig config,
        DataDirectory directory,
        Resources resources,
        Workers workers,
        FileWatcher files,
        @Nullable ServerTls tls,
        AccessControl access,
        @Nullable SecretKeyFile secretKeys,
        NettyEventLoops loops,
        StreamLimits streams,
        RegistryNode node,
        ListeningClients configClients,
        QueryCounts queries,
        @Nullable DurableStore durable) {

    private static final Logger log = LoggerFactory.getLogger(ServerBase.class);

    /**
     * Creates the parts, and adds those that must be closed to {@code resources}.
     *
     * @param peers the servers that share the Raft log; asked only when the log is opened
     */
    static ServerBase open(
            ServerConfig config, Resources resources, Supplier<LogPeers> peers, UnaryOperator<EventLoop> clock)
            throws IOException {
        // Before access control creates a key there, which would make another product's directory look like ours.
        DataDirectory.open(config.dataDirectory(), DataDirectory.Use.SERVE_FROM_MEMORY)
                .close();
        Path keyPath = config.secretKeys();
        SecretKeyFile secretKeys = keyPath == null ? null : SecretKeyFile.open(keyPath, config.dataDirectory());
        Workers workers = resources.add(new Workers());
        FileWatcher files = resources.add(new FileWatcher(workers));
        TlsFiles tlsFiles = config.tls();
        ServerTls tls = tlsFiles == null ? null : ServerTls.open(tlsFiles, files);
        NettyEventLoops loops =
                resources.add(new NettyEventLoops(config.eventLoops(), config.count(Setting.MAX_QUEUED_COMMANDS)));
        StreamLimits streams = config.streamLimits();
        List<EventLoop> timed = loops.all().stream().map(clock).toList();
        RegistryNode node = resources.add(new RegistryNode(timed, config.node(), newEpoch(), streams::rejectedCount));
        node.startupGrace().awaitRetries(streams::expectsRetries);
        DurableStore durable = config.isDurable() ? newStore(config, node, peers, workers) : null;
        AccountStore accounts = durable == null ? AccountStore.NONE : durable;
        AccessControl access = resources.add(openAccess(config, accounts, tls != null, files, workers, timed.get(0)));
        if (config.isOn(Setting.NACOS_TOKENS) && !access.authenticator().acceptTokensOfNacos()) {
            throw new ConfigException(Setting.NACOS_TOKENS.key()
                    + ": the token-key is a public example, with which anyone can log in. Replace it"
                    + " with a secret key, here and in Nacos");
        }
        // Locked last, so that invalid security settings have their own exit code beside a running server, too.
        DataDirectory directory = resources.add(DataDirectory.open(config.dataDirectory(), useOfDirectory(config)));
        // Only now: access control has reported a key that others could read.
        directory.restrict();
        long heartbeatMs = config.limits().heartbeats().intervalMs();
        if (heartbeatMs < config.millis(Setting.HEARTBEAT_INTERVAL)) {
            log.warn(
                    "{} is set to {} instead of {}, because instances must not time out between two heartbeats",
                    Setting.HEARTBEAT_INTERVAL.key(),
                    heartbeatMs,
                    config.millis(Setting.HEARTBEAT_INTERVAL));
        }
        return new ServerBase(
                config,
                directory,
                resources,
                workers,
                files,
                tls,
                access,
                secretKeys,
                loops,
                streams,
                node,
                new ListeningClients(),
                new QueryCounts(),
                durable);
    }

    DurableLogView logView() {
        return durable == null ? DurableLogView.CLOSED : durable.view();
    }

    /** The loop for timers. */
    EventLoop loop() {
        return loops.all().get(0);
    }

    /** Repeats a task until the server stops. */
    void every(long periodMs, Runnable task) {
        resources.add(loop().every(periodMs, task)::cancel);
    }

    private static DataDirectory.Use useOfDirectory(ServerConfig config) {
        if (!config.isDurable() && !config.isWarmStart()) {
            return DataDirectory.Use.SERVE_FROM_MEMORY;
        }
        return config.hasDataDirectory() ? DataDirectory.Use.SERVE : DataDirectory.Use.SERVE_BY_DEFAULT;
    }

    private static DurableStore newStore(
            ServerConfig config, RegistryNode node, Supplier<LogPeers> peers, Workers workers) {
        Path ofServerAlone = config.dataDirectoryOutsideCluster();
        if (ofServerAlone != null && Files.isDirectory(DurableStore.directoryIn(ofServerAlone))) {
            log.warn(
                    "the durable data of the standalone server in {} is not used; to bring it into the cluster,"
                            + " start one member"
                            + " with --data-dir {}",
                    ofServerAlone,
                    ofServerAlone);
        }
        // The lambdas keep the classes of the log from being loaded before they are needed.
        DurableStore store = new DurableStore(
                config.dataDirectory(),
                node.registry(),
                node.clients(),
                config.configHistory(),
                config.configMemory(node.registry().budgets().heap()),
                (directory, applier) -> UpgradeBackup.open(
                        directory,
                        ServerVersion.text(),
                        applier,
                        (path, receiver) -> RatisLog.open(path, receiver, peers.get())),
                (directory, applier, isDamageAccepted) -> RatisLog.read(directory, applier, isDamageAccepted),
                workers);
        if (config.cluster().members() != null) {
            store.log().share();
        }
        return store;
    }

    private static AccessControl openAccess(
            ServerConfig config,
            AccountStore accounts,
            boolean hasTls,
            FileWatcher files,
            Workers workers,
            EventLoop clock)
            throws IOException {
        Path users = config.users();
        if (users == null) {
            if (!config.isLoopback()) {
                log.warn(
                        "insecure: authentication is off, so anyone who can reach {} can read and change"
                                + " everything. Set --users to turn it on",
                        config.bind());
            }
            return AccessControl.off();
        }
        if (!hasTls) {
            log.warn("authentication without TLS: passwords and tokens are sent unencrypted");
        }
        return AccessControl.of(
                users,
                accounts,
                config.tokenKey(),
                config.millis(Setting.TOKEN_LIFETIME),
                files,
                workers,
                clock::nowMs,
                clock::wallClockMs);
    }

    /** An identifier of this run of the server: its start time and a random part. */
    private static long newEpoch() {
        return (System.currentTimeMillis() << 10) + ThreadLocalRandom.current().nextInt(1 << 10);
    }
}
