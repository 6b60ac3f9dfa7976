// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.protobuf.ByteString;
import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.proto.cluster.v1.FollowRequest;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.server.client.ClientManager;
import io.roster.server.cluster.member.ClusterConfig;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.ServerClock;
import io.roster.server.push.PolledServices;
import io.roster.server.security.AccessControl;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Decides from all {@link Links} together which members are lost, and publishes the {@link ClusterView}. Independent of
 * the network. Confined to its loop, except where a method says otherwise.
 */
public final class Membership {

    private static final long CHECK_MS = 500;

    /** Enough for a link to connect again, and so to learn that the port of its member refuses connections. */
    private static final long SETTLE_MS = 1_500;

    /** More than the age of any beacon. */
    private static final long CLOCK_TOLERANCE_MS = 10_000;

    private final ClusterConfig config;
    private final Registry registry;
    private final EventLoop loop;
    private final LinkContext context;
    private final Links links;
    private final FeedServer server;
    private final Feeds feeds;
    private final String version;
    private final IntSupplier streams;
    private final long startMs;

    /** Written by the loop. */
    private volatile MemberList members;

    /** Written by the loop. */
    private volatile ClusterView view = ClusterView.EMPTY;

    /** Whether this server has a durable log. */
    private final BooleanSupplier hasLog;

    private final CompletableFuture<Void> copied = new CompletableFuture<>();
    private long checkedMs;

    private final Majority majority = new Majority();
    private final Partition partition;
    private final PauseRecovery pauses;

    /** Written by the loop. */
    private volatile long clockLeadMs;

    private volatile MemberInfo.Phase phase = MemberInfo.Phase.JOINING;

    /**
     * @param transports opens calls to a member
     * @param version the version of this server's software
     * @param access gives the members each other's keys for login tokens; off if the connections are not encrypted
     * @param usersDigest see {@link AccessControl#usersDigest}
     * @param streams the number of this server's gRPC streams
     * @param hasLog whether this server has an open durable log
     * @param refusals learns of each member whose port refuses a connection
     * @param joins learns which servers connect to this one
     */
    public Membership(
            MemberList members,
            ClusterConfig config,
            Registry registry,
            ClientManager clients,
            PolledServices polled,
            Function<Member, MemberTransport> transports,
            String version,
            AccessControl access,
            Supplier<String> usersDigest,
            IntSupplier streams,
            BooleanSupplier hasLog,
            Consumer<String> refusals,
            FeedServer.JoinListener joins) {
        this.members = members;
        this.config = config;
        this.registry = registry;
        this.version = version;
        this.streams = streams;
        this.hasLog = hasLog;
        this.loop = registry.shards().get(0).loop();
        this.startMs = loop.nowMs();
        this.partition = new Partition(members.self().name(), startMs);
        this.feeds = new Feeds(registry, () -> view.beacon());
        FeedStart start = FeedStart.newBuilder()
                .setProtocolVersion(ProtocolVersion.NEWEST)
                .setOldestVersion(ProtocolVersion.OLDEST)
                .setMember(members.self().name())
                .setNodeName(config.nodeName())
                .setEpoch(registry.epoch())
                .setParts(feeds.all().size())
                .setVersion(version)
                .setHost(config.host())
                .setPort(config.port())
                .setGrpcPort(config.grpcPort())
                .putAllSettings(config.settings())
                .build();
        this.server = new FeedServer(
                () -> this.members,
                registry,
                feeds.all(),
                () -> start.toBuilder()
                        .setTokenKey(ByteString.copyFrom(access.authenticator().tokenKey()))
                        .setRestored(registry.lists().states().earlier().isRestored())
                        .build(),
                nodeName -> view.owner(nodeName),
                (member, epoch) -> links().onFollower(member, epoch),
                joins,
                transports);
        FollowRequest identity = FollowRequest.newBuilder()
                .setProtocolVersion(ProtocolVersion.NEWEST)
                .setOldestVersion(ProtocolVersion.OLDEST)
                .setMember(members.self().name())
                .setNodeName(config.nodeName())
                .setEpoch(registry.epoch())
                .setSoftwareVersion(version)
                .build();
        this.context = new LinkContext(
                config,
                identity,
                loop,
                registry,
                clients,
                polled,
                member -> Route.to(member, links().present()),
                access,
                usersDigest,
                new SubscriberQuestions(feeds),
                () -> view.beacon().getConnectedList(),
                refusals);
        this.links = new Links(members.others(), transports, context);
        this.pauses = new PauseRecovery(loop, links);
    }

    public Feeds feeds() {
        return feeds;
    }

    public Links links() {
        return links;
    }

    /** This server accepts clients from now on, or sends them away. Any thread. */
    public void phase(MemberInfo.Phase next) {
        phase = next;
        loop.run(() -> {
            check();
            // A server without clients stops before its next regular beacon.
            feeds.all().get(0).sendBeacons();
        });
    }

    /** Answers the calls of other members. Any thread. */
    public FeedServer server() {
        return server;
    }

    /**
     * Starts to send registrations and connects to the other members. Any thread.
     *
     * @param saved what this server had of each member before its start
     */
    public void start(Map<String, List<FormerClaims>> saved) {
        registry.clock().useTimestampsOf(this::wallClockMs);
        feeds.all().forEach(Feed::start);
        var unused = links.start(saved)
                .thenCompose(applied -> registry.whenPublished())
                .thenAccept(copied::complete);
        pauses.start();
        loop.every(CHECK_MS, this::check);
    }

    /** The members have changed. Any thread. */
    public void update(MemberList next) {
        loop.run(() -> {
            members = next;
            links.update(next);
        });
    }

    /** See {@link Links#forget}. Completes when the view shows it. Any thread. */
    public CompletableFuture<Boolean> forget(String member) {
        return links.forget(member).whenCompleteAsync((isForgotten, failure) -> check(), loop::execute);
    }

    /** See {@link io.roster.server.cluster.member.Members#whenSettled}. Any thread. */
    public CompletableFuture<Void> whenSettled() {
        return CompletableFuture.runAsync(this::check, task -> loop.after(SETTLE_MS, task));
    }

    public SubscriberQuestions questions() {
        return context.questions();
    }

    private void check() {
        links.learnFromOthers();
        Beacon next = Beacon.newBuilder()
                .addAllConnected(links.names(Link::isDirect))
                .addAllHeldRuns(links.present().stream()
                        .flatMap(link -> link.runs().lost().heldRuns().stream())
                        .map(Mirror::epoch)
                        .toList())
                .setExpectsReconnects(context.clients().situation().isStarting())
                .setMayLackRegistrations(registry.lists().states().mayLackRegistrations())
                .addAllForgotten(links.names(Link::isForgotten))
                .addAllEnded(links.names(link -> link.runs().lost().hasEnded()))
                .setStreams(streams.getAsInt())
                .setHasLog(hasLog.getAsBoolean())
                .setUsersDigest(context.usersDigest().get())
                .setPolled(StoredMapper.digests(context.polled().own()))
                .setPhase(Beacon.Phase.valueOf("PHASE_" + phase))
                .build();

        int size = members.size() - next.getForgottenCount();
        majority.update(next.getConnectedCount() + 1, size);

        int current = links.names(Link::isCurrent).size();
        // After a pause of this server, what it has just read may be old.
        boolean seesMoves = current + 1 > size / 2 && loop.nowMs() - checkedMs < Link.SILENCE_MS;
        checkedMs = loop.nowMs();

        partition.update(links.present(), size, seesMoves, checkedMs);

        links.withFormer().forEach(link -> link.check(seesMoves, links.isConnectedElsewhere(link.member())));
        context.clients().changeSituation(former -> partition.situation(former, links));
        links.closeUnneeded();
        pauses.check();
        view = ClusterView.of(newViews(), next, newProblem(), links.present());
        registry.lists().states().onPeers(view.peers(links.present()));
        long ownMs = loop.wallClockMs();
        clockLeadMs = seesMoves ? ownMs - view.wallClockMs(ownMs, CLOCK_TOLERANCE_MS) : 0;
    }

    private String newProblem() {
        String awaited = String.join(", ", links.names(Link::isAwaited));
        if (phase == MemberInfo.Phase.JOINING && !awaited.isEmpty()) {
            return "waiting for the registrations of " + awaited;
        }
        return majority.problem();
    }

    /**
     * Whether each member that this server is connected to is also connected to this server. Only then does it wait for this
     * server before it acknowledges a change that all members must have. Any thread.
     */
    public CompletableFuture<Boolean> isKnownToOthers() {
        return CompletableFuture.supplyAsync(
                () -> {
                    // Otherwise the views could be older than the connections.
                    check();
                    return links.present().stream()
                            .filter(Link::isDirect)
                            .allMatch(link -> link.connectedMembers()
                                    .contains(members.self().name()));
                },
                loop::execute);
    }

    /** Completes when this server lists all that the reachable members and its own disk have. Any thread. */
    public CompletableFuture<Void> copied() {
        return copied;
    }

    /** The same, and for the members that this server has learned of since its start. Any thread. */
    public CompletableFuture<Void> copiedFromAll() {
        return copied.thenComposeAsync(
                        first -> CompletableFuture.allOf(
                                links.present().stream().map(Link::firstCopy).toArray(CompletableFuture<?>[]::new)),
                        loop::execute)
                .thenCompose(all -> registry.whenPublished());
    }

    /** Begins the rising clock at the time of day that the connected members confirm. Any thread. */
    public CompletableFuture<Void> beginClock() {
        return CompletableFuture.runAsync(
                () -> {
                    check();
                    registry.clock().rising().begin(view.wallClockMs(loop.wallClockMs(), ServerClock.JUMP_MS));
                },
                loop::execute);
    }

    /** How far this server's clock is ahead of most members; 0 if they agree. Any thread. */
    public long clockLeadMs() {
        return clockLeadMs;
    }

    /** See {@link PauseRecovery}. Any thread. */
    public boolean isBehindAfterPause() {
        return pauses.isBehind();
    }

    /** See {@link io.roster.server.client.Situation#isIsolated}. Any thread. */
    public boolean isIsolated() {
        return context.clients().situation().isIsolated();
    }

    /** See {@link ClusterView#wallClockMs(long)}. Any thread. */
    public long wallClockMs() {
        return view.wallClockMs(loop.wallClockMs());
    }

    /** Any thread. */
    public ClusterView view() {
        return view;
    }

    private List<MemberView> newViews() {
        List<MemberView> all = new ArrayList<>();
        all.add(new MemberView(
                members.self().name(),
                MemberView.State.SELF,
                loop.nowMs() - startMs,
                /* countsAsLost= */ false,
                new MemberInfo(
                        config.nodeName().isEmpty() ? members.self().name() : config.nodeName(),
                        config.host(),
                        config.port(),
                        config.grpcPort(),
                        registry.epoch(),
                        version,
                        phase,
                        streams.getAsInt()),
                0,
                registry.ownDigests().count(),
                MemberView.Replication.NONE,
                List.of()));
        links.present()
                .forEach(link -> all.add(
                        link.view(Feed.progress(feeds.all(), link.member().name()))));
        return List.copyOf(all);
    }

    /** Ends all connections. Any thread. */
    public void close() {
        loop.run(() -> List.copyOf(links.present()).forEach(Link::close));
    }
}
