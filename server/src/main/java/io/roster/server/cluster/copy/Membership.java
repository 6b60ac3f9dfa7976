// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.copy;

import com.google.protobuf.ByteString;
import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.ClientReport;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.proto.cluster.v1.FollowRequest;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.server.client.ClientManager;
import io.roster.server.cluster.member.ClusterConfig;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.security.AccessControl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections to all other members, and what follows from them together: which members are lost. Independent of
 * the network. Confined to its loop, except where a method says otherwise.
 */
public final class Membership {

    private static final long CHECK_MS = 500;

    private final ClusterConfig config;
    private final Registry registry;
    private final EventLoop loop;
    private final Function<Member, MemberTransport> transports;
    private final LinkContext context;
    private final List<Link> links = new ArrayList<>();

    /** The links to servers that have left the cluster, until their clients have ended. */
    private final List<Link> former = new ArrayList<>();

    private final CatchUp catchUp;
    private final HeldCopies held;
    private final FeedServer server;
    private final List<Feed> feeds;
    private final String version;
    private final IntSupplier streams;
    private final long startMs;

    /** Written by the loop. */
    private volatile MemberList members;

    /** Written by the loop. */
    private volatile ClusterView view = ClusterView.EMPTY;

    /** Whether this server has a durable log. */
    private volatile BooleanSupplier hasLog = () -> false;

    private final CompletableFuture<Void> copied = new CompletableFuture<>();
    private long checkedMs;

    private final Majority majority = new Majority();

    private volatile MemberInfo.Phase phase = MemberInfo.Phase.JOINING;

    /**
     * @param transports opens calls to a member
     * @param version the version of this server's software
     * @param access gives the members each other's keys for login tokens; off if the connections are not encrypted
     * @param streams the number of this server's gRPC streams
     * @param joins learns which servers connect to this one
     */
    public Membership(
            MemberList members,
            ClusterConfig config,
            Registry registry,
            ClientManager clients,
            Function<Member, MemberTransport> transports,
            String version,
            AccessControl access,
            IntSupplier streams,
            FeedServer.JoinListener joins) {
        this.members = members;
        this.config = config;
        this.registry = registry;
        this.transports = transports;
        this.version = version;
        this.streams = streams;
        this.loop = registry.shards().get(0).loop();
        this.startMs = loop.nowMs();
        this.catchUp = new CatchUp(loop, () -> links);
        this.feeds = IntStream.range(0, registry.shards().size())
                .mapToObj(part -> new Feed(registry, part, this::reportToAll, () -> view.beacon()))
                .toList();
        FeedStart start = FeedStart.newBuilder()
                .setProtocolVersion(ProtocolVersion.NEWEST)
                .setOldestVersion(ProtocolVersion.OLDEST)
                .setMember(members.self().name())
                .setNodeName(config.nodeName())
                .setEpoch(registry.epoch())
                .setParts(feeds.size())
                .setVersion(version)
                .setHost(config.host())
                .setPort(config.port())
                .setGrpcPort(config.grpcPort())
                .putAllSettings(config.settings())
                .build();
        this.server = new FeedServer(
                () -> this.members,
                registry,
                feeds,
                () -> start.toBuilder()
                        .setTokenKey(ByteString.copyFrom(access.tokenKey()))
                        .build(),
                nodeName -> view.owner(nodeName),
                this::onFollower,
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
                member -> Route.to(member, links),
                access,
                new SubscriberQuestions(feeds),
                () -> view.beacon().getConnectedList());
        this.held = new HeldCopies(context, links);
        members.others().forEach(this::addLink);
    }

    /** A member has connected to this server, so this one can connect to it. Any thread. */
    private void onFollower(String member) {
        loop.execute(() -> links.stream()
                .filter(link -> link.member().name().equals(member))
                .forEach(Link::connect));
    }

    /** This server accepts clients from now on, or sends them away. Any thread. */
    public void phase(MemberInfo.Phase next) {
        phase = next;
        loop.run(this::check);
    }

    private Link addLink(Member other) {
        Link link = new Link(other, transports.apply(other), context);
        links.add(link);
        return link;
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
        SecondHandCopies secondHand = new SecondHandCopies(loop, links, saved);
        var unused = CompletableFuture.allOf(links.stream().map(Link::firstCopy).toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(tried -> secondHand.ask(), loop::execute)
                .thenCompose(applied -> registry.whenPublished())
                .thenAccept(copied::complete);
        feeds.forEach(Feed::start);
        links.forEach(Link::start);
        loop.every(CHECK_MS, this::check);
        loop.every(HeldCopies.ASK_MS, held::ask);
    }

    /** Sets the check whose result the other members receive: whether this server has an open durable log. Any thread. */
    public void reportLog(BooleanSupplier isOpen) {
        hasLog = isOpen;
    }

    /** The members have changed. Any thread. */
    public void update(MemberList next) {
        loop.run(() -> {
            members = next;
            for (Link link : List.copyOf(links)) {
                if (!next.hasOther(link.member().name())) {
                    links.remove(link);
                    former.add(link);
                    link.leaving(true);
                }
            }
            for (Member member : next.others()) {
                if (links.stream().noneMatch(link -> link.member().equals(member))) {
                    addAgain(member);
                }
            }
        });
    }

    private void addAgain(Member member) {
        for (Link link : former) {
            if (link.member().equals(member)) {
                former.remove(link);
                links.add(link);
                link.leaving(false);
                return;
            }
        }
        addLink(member).start();
    }

    /**
     * A member will not return: see {@link Link#forget}. Any thread.
     *
     * @return completes with false if it is connected or unknown
     */
    public CompletableFuture<Boolean> forget(String member) {
        return CompletableFuture.supplyAsync(
                () -> links.stream()
                        .filter(link -> link.member().name().equals(member))
                        .anyMatch(Link::forget),
                loop::execute);
    }

    /** Answers the questions of other members. Any thread. */
    public MemberAnswers answers() {
        return new MemberAnswers(loop, () -> Stream.concat(links.stream(), former.stream()), held);
    }

    public SubscriberQuestions questions() {
        return context.questions();
    }

    /** See {@link CatchUp#await}. Any thread. */
    public CompletableFuture<Boolean> catchUp() {
        return CompletableFuture.completedFuture(catchUp).thenComposeAsync(CatchUp::await, loop::run);
    }

    /** Waits until a change of a service is visible on all connected members; see {@link Feed#confirm}. */
    public void confirm(ServiceName service, Consumer<@Nullable String> done) {
        feeds.get(service.slice() % feeds.size()).confirm(done);
    }

    /**
     * Completes when all connected members list what this server's clients have registered in a service until now: with an empty
     * text, or with the reason why they do not. Any thread.
     */
    public CompletableFuture<String> confirmed(ServiceName service) {
        CompletableFuture<String> result = new CompletableFuture<>();
        int part = service.slice() % feeds.size();
        registry.shards()
                .get(part)
                .loop()
                .execute(() -> confirm(service, problem -> result.complete(problem == null ? "" : problem)));
        return result;
    }

    private List<String> names(Predicate<Link> wanted) {
        return links.stream().filter(wanted).map(link -> link.member().name()).toList();
    }

    private void check() {
        for (Link link : links) {
            if (!isConnectedElsewhere(link.member())
                    && links.stream()
                            .anyMatch(other -> other.beacon()
                                    .getForgottenList()
                                    .contains(link.member().name()))) {
                link.forget();
            }
        }
        Beacon next = Beacon.newBuilder()
                .addAllConnected(names(Link::isDirect))
                .addAllHeldRuns(links.stream()
                        .flatMap(link -> link.runs().lost().heldRuns().stream())
                        .map(Mirror::epoch)
                        .toList())
                .setClockMs(loop.wallClockMs())
                .setExpectsReconnects(context.clients().reconnects().areExpectedAfterStart())
                .addAllForgotten(names(Link::isForgotten))
                .setStreams(streams.getAsInt())
                .setHasLog(hasLog.getAsBoolean())
                .setPhase(Beacon.Phase.valueOf("PHASE_" + phase))
                .build();

        int size =
                members.size() - (int) links.stream().filter(Link::isForgotten).count();
        majority.update(next.getConnectedCount() + 1, size);

        int current = names(Link::isCurrent).size();
        // After a pause of this server, what it has just read may be old.
        boolean seesMoves = current + 1 > size / 2 && loop.nowMs() - checkedMs < Link.SILENCE_MS;
        checkedMs = loop.nowMs();

        Stream.concat(links.stream(), former.stream())
                .forEach(link -> link.check(seesMoves, isConnectedElsewhere(link.member())));
        context.clients()
                .gracePeriods()
                .expectMoves(links.stream().anyMatch(link -> !link.isCurrent() && isConnectedElsewhere(link.member())));

        context.clients()
                .reconnects()
                .expectInCluster(Stream.concat(links.stream(), former.stream()).anyMatch(Link::expectsReconnects));
        former.stream().filter(link -> !link.isNeeded()).forEach(Link::close);
        former.removeIf(link -> !link.isNeeded());
        view = ClusterView.of(newViews(), next, newProblem(), links);
    }

    private String newProblem() {
        String awaited = String.join(", ", names(Link::isAwaited));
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
                    return links.stream()
                            .filter(Link::isDirect)
                            .allMatch(link -> link.connectedMembers()
                                    .contains(members.self().name()));
                },
                loop::execute);
    }

    /** Whether another member still receives registrations from this one: then only the connection to it is broken. */
    private boolean isConnectedElsewhere(Member member) {
        return links.stream().anyMatch(link -> link.connectedMembers().contains(member.name()));
    }

    /** A client has removed a registration, which other members may still have. Any thread. */
    private void reportToAll(ClientReport report) {
        loop.run(() -> links.forEach(link -> link.send(report)));
    }

    /** Completes when this server lists all that the reachable members and its own disk have. Any thread. */
    public CompletableFuture<Void> copied() {
        return copied;
    }

    /** See {@link ClusterView#wallClockMs}. Any thread. */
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
        links.forEach(
                link -> all.add(link.view(Feed.progress(feeds, link.member().name()))));
        return List.copyOf(all);
    }

    /** Ends all connections. Any thread. */
    public void close() {
        loop.run(() -> List.copyOf(links).forEach(Link::close));
    }
}
