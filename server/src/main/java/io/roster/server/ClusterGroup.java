// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.proto.storage.v1.Record;
import io.roster.server.admin.api.ServerVersion;
import io.roster.server.cluster.Cluster;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.member.MemberSource;
import io.roster.server.cluster.member.MemberWatcher;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.durable.DurableStore;
import io.roster.server.durable.LogPeers;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.protocol.Protocol;
import io.roster.server.security.tls.ServerTls;
import io.roster.server.security.tls.TlsFiles;
import io.roster.server.settings.BindFailedException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a {@link Cluster} adds to the start and the stop of a server. */
final class ClusterGroup implements ServerGroup {

    private static final Logger log = LoggerFactory.getLogger(ClusterGroup.class);

    /** A server that cannot copy the registrations of the other members within this time starts without them. */
    private static final long JOIN_TIMEOUT_MS = 60_000;

    private static final long BALANCE_MS = 1_000;

    private final ServerBase base;
    private final ServerConfig config;
    private final Cluster cluster;

    ClusterGroup(ServerBase base, MemberSource source) throws IOException {
        this.base = base;
        this.config = base.config();
        RegistryNode node = base.node();
        MemberList members = MemberWatcher.first(source);
        TlsFiles tlsFiles = config.cluster().tls();
        ServerTls tls = tlsFiles == null ? null : ServerTls.open(tlsFiles, Setting.CLUSTER_CA.key(), base.files());
        this.cluster = base.resources()
                .add(new Cluster(
                        source,
                        members,
                        config.cluster().of(members.self()),
                        tls,
                        config.tokenKey(),
                        base.loops(),
                        node.registry(),
                        node.clients(),
                        node.activeChecks(),
                        node.propagation(),
                        node.configClients(),
                        ServerVersion.text(),
                        base.access(),
                        base.streams()::count));
    }

    @Override
    public Members members() {
        return cluster;
    }

    @Override
    public LogPeers log() {
        return cluster.log();
    }

    @Override
    public CheckPeers checkPeers() {
        return cluster.checkPeers();
    }

    @Override
    public void share(DurableStore durable) {
        durable.share();
    }

    @Override
    public Optional<List<Record>> findFormerClients() throws IOException {
        return cluster.findFormerClients();
    }

    @Override
    public CommandExecutor confirming(CommandExecutor own) {
        return cluster.confirming(own, config.cluster().isAcknowledgedByAll());
    }

    @Override
    public ConfigStore confirming(ConfigStore own) {
        return config.cluster().isAcknowledgedByAll() ? cluster.confirming(own) : own;
    }

    @Override
    public void connect(ServerData data) throws IOException {
        InetSocketAddress address =
                new InetSocketAddress(config.cluster().bind(), config.cluster().port());
        try {
            cluster.start(address, data.durable(), data.saved().isOn());
        } catch (IOException failure) {
            throw new BindFailedException(address, Setting.CLUSTER_PORT, failure);
        }
    }

    @Override
    public void join(ServerData data, ServerPorts ports) throws IOException {
        // It may wait long for the other servers.
        ports.acceptHealthChecks();
        DurableStore durable = data.durable();
        if (durable != null) {
            cluster.findLog(durable).join();
        }
        data.awaitRestored();
        if (!cluster.awaitCopies(JOIN_TIMEOUT_MS)) {
            log.warn("the lists are incomplete: other members have not sent all within {} ms", JOIN_TIMEOUT_MS);
        }
        if (config.cluster().isAcknowledgedByAll() && !cluster.awaitAcknowledgedChanges()) {
            log.warn("this server may return older configurations for a moment: other members do not answer");
        }
    }

    @Override
    public boolean knowsAllInstances() {
        return cluster.knowsAllInstances();
    }

    @Override
    public void serve(List<Protocol> protocols) {
        base.every(BALANCE_MS, () -> balanceClients(protocols));
        cluster.serve();
    }

    @Override
    public void leave(List<Protocol> protocols) {
        try {
            if (cluster.leave()) {
                long withinMs = Math.min(
                        config.millis(Setting.LEAVE_GRACE), base.streams().count());
                for (Protocol protocol : protocols) {
                    protocol.sendAway(withinMs);
                }
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sends the clients the addresses of new servers, and asks some clients to leave if other servers have fewer. */
    private void balanceClients(List<Protocol> protocols) {
        int leaving = cluster.leavingClients();
        protocols.forEach(each -> each.balance(leaving));
    }
}
