// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredMembers;
import io.roster.server.admin.api.ServerVersion;
import io.roster.server.cluster.Cluster;
import io.roster.server.cluster.member.ClusterConfig;
import io.roster.server.cluster.member.KnownMembers;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.member.MemberSource;
import io.roster.server.cluster.member.MemberWatcher;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.replication.Majority;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.cluster.replication.SavedCopies;
import io.roster.server.cluster.rpc.ClusterKey;
import io.roster.server.cluster.rpc.ClusterPort;
import io.roster.server.cluster.rpc.ConfigClients;
import io.roster.server.cluster.rpc.ConfirmedCommands;
import io.roster.server.cluster.rpc.ConfirmedConfigs;
import io.roster.server.cluster.rpc.FeedService;
import io.roster.server.cluster.rpc.FormerClients;
import io.roster.server.cluster.rpc.KeyProofs;
import io.roster.server.cluster.rpc.LogMembers;
import io.roster.server.cluster.rpc.LogProgress;
import io.roster.server.cluster.rpc.MemberAgreement;
import io.roster.server.cluster.rpc.MemberCalls;
import io.roster.server.cluster.rpc.MemberChanges;
import io.roster.server.cluster.rpc.OperatorQuestions;
import io.roster.server.cluster.rpc.SharedChecks;
import io.roster.server.cluster.rpc.SharedLog;
import io.roster.server.cluster.rpc.SubscriberReports;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.Threads;
import io.roster.server.node.RegistryNode;
import io.roster.server.protocol.Protocol;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.TokenKey;
import io.roster.server.security.tls.CertificateLifetime;
import io.roster.server.security.tls.ServerTls;
import io.roster.server.security.tls.TlsFiles;
import io.roster.server.settings.BindFailedException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the parts that connect a server with its cluster, and starts and stops them. Each server owns what its
 * clients have registered and sends it to all others, so that every server has all lists:
 *
 * <pre>
 *   own clients -> Registry -> Feed -> Follower ==gRPC==> Link -> Mirror -> Registry of another member
 * </pre>
 */
final class ClusterGroup implements ServerGroup, AutoCloseable {

    private final ServerBase base;
    private final ServerConfig config;
    private final ClusterConfig own;
    private final ClusterPort port;
    private final MemberCalls calls;
    private final MemberWatcher watcher;
    private final Membership membership;
    private final MemberAgreement agreement;
    private final SavedCopies saved;
    private final LogMembers logMembers;
    private final SharedLog sharedLog;
    private final ConfigClients configClients;
    private final FeedService service;
    private final Cluster cluster;
    private final MemberLifecycle lifecycle;
    private final @Nullable ServerTls tls;

    private ClusterGroup(ServerBase base, MemberSource source) throws IOException {
        this.base = base;
        this.config = base.config();
        RegistryNode node = base.node();
        DurableStore durable = base.durable();
        MemberList members = MemberWatcher.first(source);
        TlsFiles tlsFiles = config.cluster().tls();
        this.tls = tlsFiles == null ? null : ServerTls.open(tlsFiles, ServerTls.Peers.MEMBERS, base.files());

        this.own = config.cluster().of(members.self());
        KnownMembers known = new KnownMembers(
                members,
                source.isDelayed(),
                () -> durable == null ? StoredMembers.getDefaultInstance() : durable.members(),
                () -> durable != null && durable.log().exists());
        this.port = new ClusterPort(members.self(), base.loops(), tls, tls == null ? proofs(base, known) : null);
        this.calls = new MemberCalls(port::connect);
        this.logMembers = new LogMembers(known, calls, durable, node.clients()::situation);
        this.membership = new Membership(
                members,
                own,
                node.registry(),
                node.clients(),
                node.polled(),
                calls::transport,
                ServerVersion.text(),
                tls == null ? AccessControl.off() : base.access(),
                base.access()::usersDigest,
                base.streams()::count,
                () -> durable != null && durable.log().isOpen(),
                logMembers::onRefused,
                base.access()::auditJoin);
        this.saved = new SavedCopies(
                config.tokenKey().directory(),
                node.registry(),
                () -> membership.view().copies(),
                base.workers());

        EventLoop loop = base.loops().all().get(0);
        LogProgress progress = new LogProgress(loop, base::logView);
        this.sharedLog = new SharedLog(membership, logMembers, progress, durable, loop);
        this.configClients = new ConfigClients(membership, calls, progress, base.configClients());
        var questions = new OperatorQuestions(calls, membership, configClients);
        var subscribers = new SubscriberReports(
                membership, calls, node.registry(), node.propagation(), node.returning(), loop, progress);
        this.agreement = new MemberAgreement(known, membership, calls, durable, loop, base.workers());
        this.watcher = new MemberWatcher(source, members, agreement::onList, base.workers());
        var changes = new MemberChanges(source, agreement, membership, sharedLog, calls, watcher);
        this.service = new FeedService(
                changes,
                agreement,
                membership,
                node.activeChecks(),
                subscribers,
                questions,
                configClients,
                node.registry(),
                base.workers());
        this.cluster = new Cluster(membership, port, sharedLog, agreement, changes, subscribers, questions);
        this.lifecycle = new MemberLifecycle(
                base, cluster, membership, agreement, logMembers, sharedLog, questions, source.isFile());
        Majority.warnIfEven(members.size());
    }

    static ClusterGroup open(ServerBase base, MemberSource source) throws IOException {
        ClusterGroup group = base.resources().add(new ClusterGroup(base, source));
        group.checkReleases();
        if (base.durable() != null) {
            // Check before the registry snapshot is restored, or a cloned server would replicate outdated instances.
            RatisLog.rejectCopy(DurableStore.directoryIn(base.config().dataDirectory()), group.logMembers);
        }
        return group;
    }

    private static @Nullable KeyProofs proofs(ServerBase base, KnownMembers known) throws IOException {
        TokenKey keys = base.config().tokenKey();
        AccessControl access = base.access();
        String self = known.present().members().self().name();
        byte[] key = access.isOn() ? access.authenticator().tokenKey() : keys.readIfPresent();
        if (key == null) {
            ClusterKey.logAbsence(self);
            return null;
        }
        return new KeyProofs(
                new ClusterKey(key, keys.directory(), () -> known.present().members(), base.workers()), self);
    }

    /**
     * Checks that the other members run compatible releases. Called before any data is opened, so that a rejected
     * server can still be started with the previous release.
     */
    private void checkReleases() throws IOException {
        Threads.await(port.askVersions(List.copyOf(calls.all().values()), logMembers.size()), "asking for versions");
        port.checkReleases(logMembers.size());
    }

    @Override
    public Members members() {
        return cluster;
    }

    @Override
    public LogPeers log() {
        return logMembers;
    }

    @Override
    public List<CertificateLifetime> certificates() {
        return tls == null ? List.of() : tls.lifetimes();
    }

    @Override
    public CheckPeers checkPeers() {
        return new SharedChecks(cluster::all, calls);
    }

    @Override
    public Optional<List<Record>> findFormerClients() throws IOException {
        return new FormerClients(logMembers.self(), own.nodeName(), calls.all().values()).find(saved.ageMs());
    }

    @Override
    public CommandExecutor confirming(CommandExecutor next) {
        return new ConfirmedCommands(next, membership.feeds(), config.cluster().isAcknowledgedByAll())::confirm;
    }

    @Override
    public ConfigStore confirming(ConfigStore next) {
        return config.cluster().isAcknowledgedByAll() ? new ConfirmedConfigs(next, configClients) : next;
    }

    @Override
    public void connect(boolean savesState, BooleanSupplier isClosed) throws IOException {
        InetSocketAddress address =
                new InetSocketAddress(config.cluster().bind(), config.cluster().port());
        sharedLog.start();
        try {
            port.open(address, service, base.durable() == null ? null : logMembers, System.currentTimeMillis());
        } catch (IOException failure) {
            throw new BindFailedException(address, Setting.CLUSTER_PORT, failure);
        }
        membership.start(savesState ? saved.read() : Map.of());
        if (savesState) {
            var unused = membership.copied().thenRun(saved::start);
        }
        base.node()
                .registry()
                .lists()
                .states()
                .watchCluster(
                        () -> membership.isBehindAfterPause() || isClosed.getAsBoolean(),
                        () -> base.node().clients().situation().isInMinority()
                                || cluster.readIndex().mayBeStale());
        agreement.start();
        watcher.start();
    }

    @Override
    public void findData(@Nullable DurableStore durable, Runnable acceptHttp, Runnable acceptAll) throws IOException {
        // It may wait long for the other servers.
        acceptHttp.run();
        if (durable != null) {
            sharedLog.find(durable).join();
            // Slow members have answered by now.
            port.checkReleases(logMembers.size());
            if (durable.log().isLacking()) {
                acceptAll.run();
            }
            durable.log().awaitRestored();
        }
    }

    @Override
    public void join() throws IOException {
        lifecycle.join();
    }

    @Override
    public boolean knowsAllInstances() {
        return membership.view().knowsAllInstances();
    }

    @Override
    public void serve(List<Protocol> protocols) {
        lifecycle.serve(protocols);
    }

    @Override
    public void leave(List<Protocol> protocols) {
        lifecycle.leave(protocols);
    }

    /** Ends all connections. The other members keep the registrations of this server's clients for a while. */
    @Override
    public void close() {
        sharedLog.close();
        agreement.close();
        watcher.close();
        saved.close();
        membership.close();
        calls.close();
        port.close();
    }
}
