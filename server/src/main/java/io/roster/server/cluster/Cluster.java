// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster;

import io.roster.proto.cluster.v1.MemberChange;
import io.roster.proto.storage.v1.Record;
import io.roster.server.client.ClientManager;
import io.roster.server.cluster.ask.AcknowledgedChanges;
import io.roster.server.cluster.ask.ClusterKey;
import io.roster.server.cluster.ask.ClusterPort;
import io.roster.server.cluster.ask.ConfigClients;
import io.roster.server.cluster.ask.ConfirmedCommands;
import io.roster.server.cluster.ask.ConfirmedConfigs;
import io.roster.server.cluster.ask.FeedService;
import io.roster.server.cluster.ask.FormerClients;
import io.roster.server.cluster.ask.GrpcTransport;
import io.roster.server.cluster.ask.KeyProofs;
import io.roster.server.cluster.ask.LogMembers;
import io.roster.server.cluster.ask.LogProgress;
import io.roster.server.cluster.ask.MemberCalls;
import io.roster.server.cluster.ask.MemberChanges;
import io.roster.server.cluster.ask.OperatorQuestions;
import io.roster.server.cluster.ask.SharedChecks;
import io.roster.server.cluster.ask.SharedDecisions;
import io.roster.server.cluster.ask.SubscriberReports;
import io.roster.server.cluster.copy.Majority;
import io.roster.server.cluster.copy.Membership;
import io.roster.server.cluster.copy.SavedCopies;
import io.roster.server.cluster.member.ClusterConfig;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.member.MemberSource;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.MemberWatcher;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.OtherSubscribers;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.state.Registry;
import io.roster.server.durable.DurableStore;
import io.roster.server.durable.LogPeers;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Propagation;
import io.roster.server.security.AccessControl;
import io.roster.server.security.TokenKey;
import io.roster.server.security.tls.ServerTls;
import io.roster.server.transport.netty.NettyEventLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other servers of the cluster. Each server owns what its clients have registered and sends it to all others, so that every
 * server has all lists.
 *
 * <pre>
 *   own clients -> Registry -> Feed -> Follower ==gRPC==> Link -> Mirror -> Registry of another member
 * </pre>
 *
 * <p>The members also keep one durable log; see {@link #log}. Thread: any.
 */
public final class Cluster implements Members, AutoCloseable {

    private static final long LOG_CHECK_MS = 3_000;

    private static final long LOG_SEARCH_MS = 200;

    private static final Logger log = LoggerFactory.getLogger(Cluster.class);

    private final String nodeName;
    private final Membership membership;
    private final SavedCopies saved;
    private final MemberCalls calls = new MemberCalls(this::connect);
    private final ClusterPort port;
    private final LogMembers logMembers;
    private final MemberWatcher watcher;
    private final MemberChanges changes;
    private final ActiveChecks checks;
    private final LogProgress progress;
    private final SubscriberReports subscribers;
    private final OperatorQuestions questions;
    private final ConfigClients configClients;
    private final Registry registry;

    /** Null if this server keeps no durable data. Written once, by {@link #start}. */
    private volatile @Nullable DurableStore durable;

    private EventLoop.@Nullable Timer timer;

    /**
     * @param source returns later lists of members
     * @param members the first list
     * @param tls null for plain text
     * @param keys without TLS, the members recognize each other by this key
     * @param checks connects to instances for other members
     * @param propagation reports to other members which of this server's subscribers have a list
     * @param configClients the clients of this server that listen to configurations
     * @param version the version of this server's software
     * @param access the members accept each other's login tokens if {@code tls} is set
     * @param streams the number of this server's gRPC streams
     */
    public Cluster(
            MemberSource source,
            MemberList members,
            ClusterConfig config,
            @Nullable ServerTls tls,
            TokenKey keys,
            NettyEventLoops loops,
            Registry registry,
            ClientManager clients,
            ActiveChecks checks,
            Propagation propagation,
            ListeningClients configClients,
            String version,
            AccessControl access,
            IntSupplier streams)
            throws IOException {

        this.nodeName = config.nodeName();
        this.registry = registry;
        this.checks = checks;

        this.logMembers = new LogMembers(members, calls);
        this.watcher = new MemberWatcher(source, members, this::update);
        this.port = new ClusterPort(members.self(), loops, tls, tls == null ? proofs(keys, access) : null);
        this.membership = new Membership(
                members,
                config,
                registry,
                clients,
                calls::transport,
                version,
                tls == null ? AccessControl.off() : access,
                streams,
                access::auditJoin);
        this.saved = new SavedCopies(keys.directory(), () -> membership.view().copies());
        this.questions = new OperatorQuestions(calls, membership);
        this.progress = new LogProgress(loops.all().get(0));
        this.subscribers = new SubscriberReports(
                membership, calls, registry, propagation, loops.all().get(0), progress);
        this.configClients = new ConfigClients(membership, calls, progress, configClients);
        this.changes = new MemberChanges(source, logMembers, calls, watcher);
        Majority.warnIfEven(members.size());
    }

    private @Nullable KeyProofs proofs(TokenKey keys, AccessControl access) throws IOException {
        byte[] key = access.isOn() ? access.tokenKey() : keys.readIfPresent();
        if (key == null) {
            ClusterKey.logAbsence(logMembers.self());
            return null;
        }
        return new KeyProofs(
                new ClusterKey(key, keys.directory(), logMembers::list, watcher.thread()), logMembers.self());
    }

    private GrpcTransport connect(Member member) {
        return port.connect(member);
    }

    /**
     * What the members know of the earlier run of this server: see {@link FormerClients}. Waits for them; called before
     * {@link #start}.
     */
    public Optional<List<Record>> findFormerClients() throws IOException {
        return new FormerClients(logMembers.self(), nodeName, calls.all().values()).find(saved.ageMs());
    }

    /** Other servers belong to the cluster from now on. */
    private void update(MemberList members) {
        log.info("the members are {} and this server, {}", members.others(), members.self());
        Majority.warnIfEven(members.size());
        logMembers.update(members);
        membership.update(members);
    }

    @Override
    public CompletableFuture<Void> forget(String member) {
        return membership.forget(member).thenAccept(isForgotten -> {
            if (!isForgotten) {
                throw RegistryException.precondition(
                        "member " + member + " is connected or unknown (expected: a lost member)");
            }
            log.warn("member {} will not return: its clients' instances are removed", member);
        });
    }

    @Override
    public CompletableFuture<Boolean> catchUp() {
        return membership.catchUp();
    }

    @Override
    public CompletableFuture<Void> lead(String member) {
        DurableStore store = durable;
        if (store == null) {
            return CompletableFuture.failedFuture(
                    RegistryException.precondition("this server keeps no durable data (expected: durable=true)"));
        }
        return store.transferLead(member);
    }

    @Override
    public OtherSubscribers subscribers() {
        return subscribers;
    }

    @Override
    public OtherServers others() {
        return questions;
    }

    @Override
    public CompletableFuture<Map<String, List<ListeningClient>>> listening(ConfigKey key) {
        return configClients.ofOthers(key);
    }

    @Override
    public CompletableFuture<Map<String, String>> reports(String address, @Nullable ConfigKey key) {
        return configClients.reportsOfOthers(address, key);
    }

    /** A store that acknowledges changes of configurations when all connected members return them. */
    public ConfigStore confirming(ConfigStore next) {
        return new ConfirmedConfigs(next, configClients);
    }

    @Override
    public CompletableFuture<List<String>> change(String member, boolean isAdded) {
        return changes.apply(
                MemberChange.newBuilder().setMember(member).setAdded(isAdded).build());
    }

    /**
     * An executor that acknowledges registrations of ephemeral instances when all connected members list them, and sends decisions
     * about held removals to all members.
     *
     * @param next executes the commands
     * @param isDefault whether it does so for requests that do not say what they need
     */
    public CommandExecutor confirming(CommandExecutor next, boolean isDefault) {
        return new SharedDecisions(
                new ConfirmedCommands(next, membership, isDefault)::confirm, membership, calls, registry)::share;
    }

    /** The members as servers that share the checks of persistent instances. */
    public CheckPeers checkPeers() {
        return new SharedChecks(() -> membership.view().members(), calls);
    }

    /** The members as servers that keep the same durable log. */
    public LogPeers log() {
        return logMembers;
    }

    /**
     * Opens the cluster port and connects to the other members.
     *
     * @param bind the address and the port to listen on
     * @param durable the durable data of this server, which is opened when another member needs it; null if it has none
     * @param isSaved whether this server saves its state, and so that of the others
     * @throws IOException if the port cannot be bound
     */
    public void start(InetSocketAddress bind, @Nullable DurableStore durable, boolean isSaved) throws IOException {
        this.durable = durable;
        if (durable != null) {
            progress.use(() -> durable.view().committed(), () -> durable.view().applied());
            logMembers.whileClosed(durable::hasLog, durable::openForOthers);
            membership.reportLog(durable::isOpen);

            timer = registry.shards().get(0).loop().every(LOG_CHECK_MS, () -> joinLogOfOthers(durable));
        }
        port.open(
                bind,
                new FeedService(
                        membership.server(),
                        changes,
                        membership,
                        checks,
                        subscribers,
                        questions,
                        configClients,
                        registry,
                        watcher.thread()),
                durable == null ? null : logMembers);
        membership.start(isSaved ? saved.read() : Map.of());
        if (isSaved) {
            var unused = membership.copied().thenRun(saved::start);
        }
        watcher.start();
    }

    /** Waits until all registrations of the members that can be reached are visible; false if this takes too long. */
    public boolean awaitCopies(long timeoutMs) {
        try {
            Threads.await(membership.copied(), timeoutMs, "copying");
            return true;
        } catch (IOException incomplete) {
            return false;
        }
    }

    /** Waits until this server has all acknowledged changes of durable data; false if this takes too long. */
    public boolean awaitAcknowledgedChanges() throws IOException {
        return AcknowledgedChanges.await(membership, logMembers, progress);
    }

    /** Asks the others whether they have a durable log, until that is known. Completes after their first answers. */
    public CompletableFuture<Void> findLog(DurableStore store) {
        return logMembers.isLogElsewhere().thenAccept(known -> {
            if (known.isPresent()) {
                store.onOthers(known.get());
            } else {
                registry.shards().get(0).loop().after(LOG_SEARCH_MS, () -> {
                    var unused = findLog(store);
                });
            }
        });
    }

    /** A member may get its log later than this server starts, for example from a backup. */
    private void joinLogOfOthers(DurableStore durable) {
        if (membership.view().isLogElsewhere() && !durable.isOpen()) {
            durable.openForOthers();
        }
    }

    /** How many clients should connect to other members within the next second, because those have fewer. */
    public int leavingClients() {
        return membership.view().leavingClients();
    }

    @Override
    public long wallClockMs() {
        return membership.wallClockMs();
    }

    @Override
    public List<MemberView> all() {
        return membership.view().members();
    }

    @Override
    public String problem() {
        String certificate = port.problem();
        return certificate.isEmpty() ? membership.view().problem() : "other servers refuse this one: " + certificate;
    }

    /** This server accepts clients from now on: the other ones may send it theirs. */
    public void serve() {
        membership.phase(MemberInfo.Phase.SERVING);
    }

    /**
     * This server stops: the other ones send it no more clients.
     *
     * @return whether its clients can connect to another server
     */
    public boolean leave() {
        membership.phase(MemberInfo.Phase.LEAVING);
        return all().stream().anyMatch(member -> member.state() != MemberView.State.SELF && member.isUsable());
    }

    /** Whether no member may have instances that this server does not list. */
    public boolean knowsAllInstances() {
        return membership.view().knowsAllInstances();
    }

    /** Ends all connections. The other members keep the registrations of this server's clients for a while. */
    @Override
    public void close() {
        if (timer != null) {
            timer.cancel();
        }
        watcher.close();
        saved.close();
        membership.close();
        calls.close();
        port.close();
    }
}
