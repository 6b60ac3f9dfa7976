// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster;

import com.google.common.collect.EvictingQueue;
import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.ClaimChanges;
import io.roster.proto.cluster.v1.ClientReport;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.Mark;
import io.roster.server.client.ClientRegistration;
import io.roster.server.client.RemoteClients;
import io.roster.server.core.state.Registration;
import io.roster.server.loop.EventLoop;
import io.roster.server.operator.MemberView;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the registrations of another member's clients. If the connection breaks, it connects again; the
 * registrations stay until the member counts as lost. Confined to its loop, except where a method says otherwise.
 */
final class Link {

    private static final Logger log = LoggerFactory.getLogger(Link.class);

    /**
     * A member that has sent nothing for this time does not work, or cannot be reached. It sends a beacon every
     * second.
     */
    static final long SILENCE_MS = 6_000;

    /** Two beacons are missing. */
    private static final long LATE_MS = 2_500;

    /** Clients still arrive at a member that has just started. */
    private static final long STEADY_MS = 10_000;

    private static final long FIRST_RETRY_MS = 100;
    private static final long LAST_RETRY_MS = 1_000;

    /** Heartbeats are reported together: their timeouts are much longer. */
    private static final long REPORT_MS = 1_000;

    /** Reasons may contain times or ports, and there is an attempt every second. */
    private static final int MAX_REPORTED = 5;

    /** Copying again is expensive and may not help. */
    private static final long REPAIR_PAUSE_MS = 600_000;

    private final Member member;
    private final MemberTransport transport;
    private final LinkContext context;
    private final EventLoop loop;

    private final LinkCalls calls;

    private @Nullable Mirror mirror;

    private final MovedClients moved;
    private final LostClients lost;
    private final ReportSender reports = new ReportSender();
    private final CatchUpRequests catchUps = new CatchUpRequests();
    private final CompletableFuture<Boolean> firstCopy = new CompletableFuture<>();

    /** The first message of the newest call. */
    private FeedStart known = FeedStart.getDefaultInstance();

    /** The latest run of which all registrations were known; 0 if there is none. */
    private long completeEpoch;

    /** The first message of the second-hand copy in use, and when it came. */
    private FormerClaims secondHand = FormerClaims.getDefaultInstance();

    private long secondHandMs;

    /** The member's latest runs. */
    private final Queue<Long> epochs = EvictingQueue.create(100);

    private Beacon beacon = Beacon.getDefaultInstance();
    private long lastMessageMs;
    private long changedMs;
    private long retryMs = FIRST_RETRY_MS;

    /** Why it could not be connected lately, as far as the log has it. */
    private final Set<String> reported = new HashSet<>();

    private boolean isClosed;
    private EventLoop.@Nullable Timer timer;

    /** Whether the server has left the cluster: after its end, this one does not connect to it again. */
    private boolean isLeaving;

    private final DigestCheck digests = new DigestCheck();
    private int repairs;

    /** When registrations were last compared and found equal, or null. */
    private @Nullable Long comparedMs;

    private long nextRepairMs;

    /** Whether the member has answered on the present connection. */
    private boolean isConnected;

    /** Whether it counted as lost at the last check. */
    private boolean isLost;

    Link(Member member, MemberTransport transport, LinkContext context) {
        this.member = member;
        this.transport = transport;
        this.context = context;
        this.loop = context.loop();
        this.calls = new LinkCalls(transport, context, this::handle, this::onEnd);
        this.moved = new MovedClients(member.name(), this::onHeartbeat, context);
        this.lost = new LostClients(member, context);
    }

    /** Connects to the member. Any thread. */
    void start() {
        loop.run(() -> {
            changedMs = loop.nowMs();
            connect();
        });
        timer = loop.every(REPORT_MS, reports::sendHeartbeats);
    }

    /** Whether its registrations were complete once (true), or it could not be reached at the first try (false). */
    CompletableFuture<Boolean> firstCopy() {
        return firstCopy;
    }

    Member member() {
        return member;
    }

    /** Connects if there is no connection. */
    void connect() {
        boolean isWanted = !isLeaving || (mirror != null && !lost.hasEnded());
        if (!isClosed && isWanted && calls.isEmpty()) {
            lastMessageMs = loop.nowMs();
            calls.open(0);
        }
    }

    /** The connection has ended. */
    private void onEnd(String reason, MemberTransport.Ending ending) {
        boolean wasDirect = calls.route() == null;
        if (wasDirect) {
            lost.onDisconnect(ending == MemberTransport.Ending.ENDED);
        }
        // A connection that has worked until now is tried once more.
        disconnect(reason, wasDirect && !isConnected && ending != MemberTransport.Ending.REJECTED);
        if (ending != MemberTransport.Ending.REJECTED) {
            firstCopy.complete(false);
        }
    }

    private void handle(int part, MemberTransport.Call call, FeedMessage message) {
        lastMessageMs = loop.nowMs();
        Mirror present = mirror;
        switch (message.getBodyCase()) {
            case START -> {
                if (part == 0) {
                    start(message.getStart());
                }
                call.requestOne();
            }
            case CHANGES -> {
                if (present != null) {
                    apply(present, part, message.getChanges(), call);
                }
            }
            case COMPLETE -> {
                if (present != null) {
                    present.completePart(loop, () -> complete(present));
                }
                call.requestOne();
            }
            case BEACON -> {
                beacon = message.getBeacon();
                call.requestOne();
            }
            case MARK -> {
                long number = message.getMark().getNumber();
                if (present != null) {
                    present.apply(part, message.getMark(), loop, difference -> {
                        if (calls.isOpen(part, call)) {
                            call.send(FollowerMessage.newBuilder()
                                    .setApplied(number)
                                    .build());
                            difference.ifPresent(value -> check(part, value));
                        }
                    });
                }
                call.requestOne();
            }
            case CAUGHT_UP -> {
                long number = message.getCaughtUp();
                if (present != null) {
                    present.apply(part, Mark.getDefaultInstance(), loop, unused -> catchUps.onPart(number));
                }
                call.requestOne();
            }
            case BODY_NOT_SET -> call.requestOne();
        }
    }

    /** If the changes are malformed, the whole copy begins again, after a pause. */
    private void apply(Mirror to, int part, ClaimChanges changes, MemberTransport.Call call) {
        try {
            to.apply(part, changes, call::requestOne);
        } catch (IllegalArgumentException malformed) {
            disconnect("its changes cannot be read: " + malformed.getMessage());
        }
    }

    /** Copies everything again if the registrations of a part are wrong. */
    private void check(int part, long difference) {
        // If two others are not connected, one of them may not know that a client of its own has moved to the other.
        boolean isComparable = context.connected().get().stream()
                .allMatch(other ->
                        other.equals(member.name()) || beacon.getConnectedList().contains(other));
        if (isComparable && difference == 0) {
            comparedMs = loop.nowMs();
        }
        if (!isComparable) {
            digests.clear();
        } else if (digests.isWrong(part, difference) && loop.nowMs() >= nextRepairMs) {
            repairs++;
            nextRepairMs = loop.nowMs() + REPAIR_PAUSE_MS;
            log.error("this server has other registrations of {} than {} itself; it copies all again", member, member);
            disconnect("its registrations are copied again");
        }
    }

    private void start(FeedStart start) {
        String problem = start.getMember().equals(member.name())
                ? ProtocolVersion.problem(start.getProtocolVersion(), start.getOldestVersion())
                : "it is " + start.getMember() + " (expected: " + member + ")";
        if (problem != null) {
            disconnect(problem);
            return;
        }
        Mirror present = mirrorOf(start.getEpoch());
        present.beginCopy(start.getParts());
        digests.clear();
        isConnected = true;
        lost.onConnect();
        reports.use(calls.first());
        present.clients().connected(true);
        if (!isLeaving) {
            context.access().acceptTokensOf(member.name(), start.getTokenKey().toByteArray());
        }
        if (!start.getSettingsMap().equals(known.getSettingsMap())
                && !differentSettings(start).isEmpty()) {
            log.warn("member {} has other values of {}", member, String.join(", ", differentSettings(start)));
        }
        known = start;
        changedMs = loop.nowMs();
        for (int part = 1; part < start.getParts(); part++) {
            calls.open(part);
        }
    }

    /** The registrations of a run of the member, which is its latest one from now on. */
    private Mirror mirrorOf(long epoch) {
        Mirror present = mirror;
        if (present == null || present.epoch() != epoch) {
            if (present != null) {
                lost.addEarlierRun(present);
            }
            epochs.add(epoch);
            RemoteClients ofRun = new RemoteClients(member.name(), this::onHeartbeat);
            context.clients().add(ofRun);
            present = new Mirror(context.registry(), ofRun, moved, epoch);
            mirror = present;
        }
        return present;
    }

    /** Whether this server has not had the member's registrations from the member itself, and does not receive them now. */
    boolean needsSecondHand() {
        return completeEpoch == 0 && !isConnected && !isForgotten();
    }

    /** Lists what a third member or the disk has of the member. The time of its clients starts again. */
    void useSecondHand(List<FormerClaims> copy) {
        secondHand = copy.get(0).toBuilder().setSecondHand(true).build();
        secondHandMs = loop.nowMs();
        lost.keep();
        mirrorOf(secondHand.getEpoch()).replace(copy, loop);
    }

    /** The settings of the member that should have the same values as here. */
    private List<String> differentSettings(FeedStart of) {
        return context.config().settings().entrySet().stream()
                .filter(setting -> !setting.getValue().equals(of.getSettingsOrDefault(setting.getKey(), "")))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private void complete(Mirror copied) {
        if (!isConnected || copied != mirror) {
            return;
        }
        retryMs = FIRST_RETRY_MS;
        changedMs = loop.nowMs();
        completeEpoch = copied.epoch();
        Route route = calls.route();
        if (route == null) {
            log.info("member {} is connected: its registrations are complete", member);
        } else {
            log.warn(
                    "member {} cannot be reached directly: {} relays its registrations",
                    member,
                    route.members().get(0));
        }
        firstCopy.complete(true);
    }

    private void disconnect(String reason) {
        disconnect(reason, false);
    }

    /**
     * @param needsRelay whether the next attempt should go through other members
     */
    private void disconnect(String reason, boolean needsRelay) {
        boolean wasConnected = isConnected;
        isConnected = false;
        if (mirror != null) {
            mirror.clients().connected(false);
        }
        calls.cancel(reason);
        reports.use(null);
        catchUps.endAll();
        if (wasConnected || !firstCopy.isDone()) {
            changedMs = loop.nowMs();
            reported.clear();
        }
        // A member that is down can have another reason later, such as a certificate that has expired.
        if ((wasConnected || calls.route() == null) && reported.size() < MAX_REPORTED && reported.add(reason)) {
            log.warn("member {} is not connected: {}", member, reason);
        }
        beacon = Beacon.getDefaultInstance();
        calls.route(needsRelay && !isLeaving ? context.routes().apply(member.name()) : null);
        loop.after(calls.route() == null ? retryMs : FIRST_RETRY_MS, this::connect);
        retryMs = Math.min(LAST_RETRY_MS, 2 * retryMs);
    }

    /** Completes when this server lists everything that the member lists now, or when the connection ends. */
    CompletableFuture<Void> catchUp() {
        return isConnected ? catchUps.send(calls.all()) : CompletableFuture.completedFuture(null);
    }

    /** Whether it is connected and all its registrations are known. */
    boolean isComplete() {
        return isConnected && mirror != null && mirror.isComplete();
    }

    /** Whether it is {@linkplain #isComplete complete} without the help of other members. */
    boolean isDirect() {
        return isComplete() && calls.route() == null;
    }

    /** Whether it is {@linkplain #isComplete complete}, and no beacon is missing. */
    boolean isCurrent() {
        return isComplete() && loop.nowMs() - lastMessageMs < LATE_MS;
    }

    boolean canRelay() {
        return isCurrent() && known.getProtocolVersion() >= ProtocolVersion.RELAYS_AND_TOMBSTONES;
    }

    MemberTransport transport() {
        return transport;
    }

    /** The members from which it receives registrations directly. */
    List<String> connectedMembers() {
        return isComplete() ? beacon.getConnectedList() : List.of();
    }

    /** Whether it has reported that another member will not return. */
    boolean hasForgotten(Member other) {
        return beacon.getForgottenList().contains(other.name());
    }

    /** The time of day in its last beacon; 0 if it is not known. */
    long clockMs() {
        return beacon.getClockMs();
    }

    /** Whether the member has a durable log. */
    boolean hasLog() {
        return beacon.getHasLog();
    }

    /** The number of the member's gRPC streams; -1 if it is not known or has not been connected for long. */
    int streams() {
        return isDirect() && loop.nowMs() - changedMs >= STEADY_MS ? beacon.getStreams() : -1;
    }

    /**
     * Ends the connection if the member is silent, and ends the clients that it had if it is lost for long enough.
     *
     * @param seesMoves whether this server would know by now of clients that have moved to other members
     * @param isElsewhere whether another member is connected to it
     */
    void check(boolean seesMoves, boolean isElsewhere) {
        long nowMs = loop.nowMs();
        if (!calls.isEmpty() && nowMs - lastMessageMs > SILENCE_MS) {
            lost.onDisconnect(false);
            disconnect("it has sent nothing for " + SILENCE_MS + " ms", calls.route() == null);
            firstCopy.complete(false);
            transport.reconnect();
        } else if (isConnected && calls.route() != null) {
            calls.ping(() -> disconnect("the direct connection works again"));
        }
        if (!seesMoves) {
            moved.keep();
            lost.keepEarlierRuns();
        }
        if (!seesMoves || isElsewhere || isConnected) {
            lost.keep();
        }
        moved.endAfter(context.config().lossGraceMs());
        isLost = !isConnected && (isForgotten() || (seesMoves && !isElsewhere));
        if (lost.endLate(mirror, isLost)) {
            mirror = null;
        }
    }

    /** Whether this server lists all instances of the member: it has them from the member, or they have ended with it. */
    boolean isKnown() {
        return isComplete() || (isLost && mirror == null);
    }

    /**
     * The member will not return: its clients end at the next check, and it does not count for the majority until it connects
     * again.
     *
     * @return false if it is connected
     */
    boolean forget() {
        if (!isConnected) {
            lost.forget();
        }
        return !isConnected;
    }

    /** What this server has of the member; null if it has never known all registrations of its latest run. */
    @Nullable
    MemberCopy copy() {
        FormerClaims.Builder head;
        if (completeEpoch != 0 && completeEpoch == known.getEpoch()) {
            head = FormerClaims.newBuilder()
                    .setKnown(true)
                    .setEpoch(completeEpoch)
                    .setAgeMs(isConnected ? 0 : loop.nowMs() - changedMs);
        } else if (completeEpoch == 0 && secondHand.getKnown()) {
            head = secondHand.toBuilder().setAgeMs(secondHand.getAgeMs() + loop.nowMs() - secondHandMs);
        } else {
            return null;
        }
        return new MemberCopy(
                head.setMember(member.name()).build(),
                context.clients().remote(member.name()),
                lost.heldRuns().stream().map(Mirror::clients).toList());
    }

    /** See {@link LostClients#heldRuns}. */
    List<Mirror> heldRuns() {
        return lost.heldRuns();
    }

    /** The epochs of the runs that the member itself holds back. */
    List<Long> runsHeldThere() {
        return beacon.getHeldRunsList();
    }

    /** Whether this server has had registrations of this run of the member. */
    boolean hasHad(long epoch) {
        return epochs.contains(epoch);
    }

    boolean isForgotten() {
        return lost.isForgotten();
    }

    /**
     * The server belongs to the cluster or has left it. It may still work, so its registrations stay until it ends. Its login tokens do
     * not: who has left may not let users in.
     */
    void leaving(boolean isNowLeaving) {
        isLeaving = isNowLeaving;
        if (isLeaving) {
            context.access().refuseTokensOf(member.name());
        } else {
            context.access().acceptTokensOf(member.name(), known.getTokenKey().toByteArray());
        }
        connect();
    }

    /** Whether the server is connected, or clients of it may still have registrations here. */
    boolean isNeeded() {
        return isConnected || mirror != null || lost.hasEarlierRuns();
    }

    /** A client of the member has sent a heartbeat to this server. Called on the loops of services. */
    private void onHeartbeat(ClientRegistration registration) {
        ClientReport report = ClaimMapper.report((Registration) registration, false);
        loop.run(() -> reports.addHeartbeat(report));
    }

    /** Sends a deregistration if the member is connected and knows no tombstones. */
    void send(ClientReport report) {
        if (known.getProtocolVersion() < ProtocolVersion.RELAYS_AND_TOMBSTONES) {
            reports.send(report);
        }
    }

    MemberView view(Follower.Progress progress) {
        Mirror present = mirror;
        MemberView.State state = isDirect()
                ? MemberView.State.CONNECTED
                : isConnected && calls.route() == null
                        ? MemberView.State.COPYING
                        : lost.hasEnded() ? MemberView.State.ENDED : MemberView.State.LOST;
        long nowMs = loop.nowMs();
        return new MemberView(
                member.name(),
                state,
                nowMs - changedMs,
                MemberMapper.info(member, known, beacon),
                present == null ? 0 : present.clients().all().size(),
                present == null ? 0 : present.clients().digests().count(),
                new MemberView.Replication(
                        progress.lag(), progress.services(), repairs, comparedMs == null ? -1 : nowMs - comparedMs),
                isConnected ? differentSettings(known) : List.of());
    }

    String nodeName() {
        return MemberMapper.nodeName(member, known);
    }

    /** Whether its registrations were not complete yet since this server has started, although it may be reached. */
    boolean isAwaited() {
        return !firstCopy.isDone();
    }

    /** Ends the connection for good. Any thread. */
    void close() {
        loop.run(() -> {
            isClosed = true;
            isConnected = false;
            if (timer != null) {
                timer.cancel();
            }
            calls.cancel("the server is stopping");
            transport.close();
        });
    }
}
