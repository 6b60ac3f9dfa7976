// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.ClientReport;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.server.client.ClientRegistration;
import io.roster.server.client.Situation;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.state.Registration;
import io.roster.server.loop.EventLoop;
import io.roster.server.storage.format.StoredMapper;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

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

    /** A call to a frozen member lasts for {@link #SILENCE_MS}, and every other one may go to its former address. */
    private static final long ACCEPTING_MS = 3 * SILENCE_MS;

    /** Reasons may contain times or ports, and there is an attempt every second. */
    private static final int MAX_REPORTED = 5;

    /** Without a quorum, the clients of a lost member stay for ever. Those that have left it stay for this time at most. */
    private static final long MAX_RECONNECT_MS = 600_000;

    private final Member member;
    private final MemberTransport transport;
    private final LinkContext context;
    private final EventLoop loop;

    private final LinkCalls calls;
    private final FeedReceiver receiver;

    private final MemberRuns runs;
    private final SettingsComparison settings;

    private final ReportSender reports = new ReportSender();
    private final CompletableFuture<Boolean> firstCopy = new CompletableFuture<>();

    private long lastMessageMs;
    private long changedMs;

    /** When it was last connected directly, or this server could not tell because it had no majority. */
    private long reachedMs;

    /** When a direct call last ended that had a connection, or may have had one. */
    private long acceptedMs;

    /** The run that has announced its stop; 0 if none has. */
    private long stoppingEpoch;

    private long retryMs = FIRST_RETRY_MS;

    /** Why it could not be connected lately, as far as the log has it. */
    private final Set<String> reported = new HashSet<>();

    private boolean isClosed;
    private EventLoop.@Nullable Timer timer;

    /** Whether the server has left the cluster: after its end, this one does not connect to it again. */
    private boolean isLeaving;

    /** Whether the member has answered on the present connection. */
    private boolean isConnected;

    /** Whether TLS fails at its port. It may then serve clients, although the run that this server knew has ended. */
    private boolean isUntrusted;

    Link(Member member, MemberTransport transport, LinkContext context) {
        this.member = member;
        this.transport = transport;
        this.context = context;
        this.loop = context.loop();
        this.receiver = new FeedReceiver(this, context);
        this.calls = new LinkCalls(transport, context, this::handle, this::onEnd);
        this.settings = new SettingsComparison(member, context);
        this.runs = new MemberRuns(member, context, this::onHeartbeat);
    }

    /** Connects to the member. Any thread. */
    void start() {
        loop.run(() -> {
            changedMs = loop.nowMs();
            reachedMs = changedMs;
            acceptedMs = changedMs;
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
        boolean isWanted = !isLeaving || (runs.mirror() != null && !runs.lost().hasEnded());
        if (!isClosed && isWanted && calls.isEmpty()) {
            lastMessageMs = loop.nowMs();
            calls.open(0);
        }
    }

    /** The member has called this server, so it runs, and this server can probably connect to it. */
    void onCalled(long epoch) {
        if (epoch != stoppingEpoch) {
            runs.lost().onReached();
        }
        connect();
    }

    /** The connection has ended. */
    private void onEnd(String reason, MemberTransport.Ending ending) {
        boolean wasDirect = calls.route() == null;
        if (wasDirect && ending == MemberTransport.Ending.ENDED) {
            runs.lost().onEnded();
            context.refusals().accept(member.name());
        } else if (isConnected && stoppingEpoch == runs.known().getEpoch()) {
            runs.lost().onEnded();
        } else if (wasDirect && ending == MemberTransport.Ending.REJECTED) {
            runs.lost().onReached();
        }
        if (wasDirect && ending != MemberTransport.Ending.UNKNOWN) {
            isUntrusted = !isConnected && ending == MemberTransport.Ending.UNTRUSTED;
        }
        if (wasDirect && ending != MemberTransport.Ending.UNREACHABLE) {
            acceptedMs = loop.nowMs();
        }
        // A connection that has worked until now is tried once more.
        boolean isUnreachable = wasDirect && !isConnected && ending != MemberTransport.Ending.REJECTED;
        disconnect(reason, isUnreachable);
        if (isUnreachable) {
            transport.reconnect();
        }
        if (ending != MemberTransport.Ending.REJECTED) {
            firstCopy.complete(false);
        }
    }

    private void handle(int part, MemberTransport.Call call, FeedMessage message) {
        lastMessageMs = loop.nowMs();
        // A member has no phase in the beacons that it sends before it has checked its own state.
        if (message.getBeacon().getPhase() != Beacon.Phase.PHASE_UNSPECIFIED) {
            onBeacon(message.getBeacon(), runs.known().getEpoch());
        }
        receiver.handle(part, call, message);
    }

    private void onBeacon(Beacon beacon, long epoch) {
        if (beacon.getPhase() == Beacon.Phase.PHASE_LEAVING) {
            stoppingEpoch = epoch;
        }
        context.polled().onReport(epoch, StoredMapper.digests(beacon.getPolled()));
    }

    boolean isOpen(int part, MemberTransport.Call call) {
        return calls.isOpen(part, call);
    }

    void start(FeedStart start) {
        String problem = start.getMember().equals(member.name())
                ? ProtocolVersion.problem(start.getProtocolVersion(), start.getOldestVersion())
                : "the server at " + member + " calls itself " + start.getMember() + ". Write each address the"
                        + " same way in --cluster-members on all servers";
        if (problem != null) {
            disconnect(problem);
            return;
        }
        runs.onStart(start);
        receiver.digests().clear();
        isConnected = true;
        isUntrusted = false;

        reports.use(calls.first());

        if (!isLeaving) {
            context.access()
                    .authenticator()
                    .acceptTokensOf(member.name(), start.getTokenKey().toByteArray());
        }
        changedMs = loop.nowMs();
        for (int part = 1; part < start.getParts(); part++) {
            calls.open(part);
        }
    }

    /** Whether this server has not had the member's registrations from the member itself, and does not receive them now. */
    boolean needsSecondHand() {
        return !runs.wasComplete() && !isConnected && !isForgotten();
    }

    void complete(Mirror copied) {
        if (!isConnected || copied != runs.mirror()) {
            return;
        }
        retryMs = FIRST_RETRY_MS;
        changedMs = loop.nowMs();
        runs.onComplete(copied);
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

    void disconnect(String reason) {
        disconnect(reason, false);
    }

    /**
     * @param needsRelay whether the next attempt should go through other members
     */
    private void disconnect(String reason, boolean needsRelay) {
        boolean wasConnected = isConnected;
        isConnected = false;
        Optional.ofNullable(runs.mirror())
                .ifPresent(present -> present.clients().onDisconnect(lastMessageMs));
        calls.cancel(reason);
        reports.use(null);
        receiver.onDisconnect();
        if (wasConnected) {
            // Its clients may have been there until now, and may arrive here before the next check.
            runs.lost().keep();
            context.clients().changeSituation(Situation::failingOver);
        }
        if (wasConnected || !firstCopy.isDone()) {
            changedMs = loop.nowMs();
            reported.clear();
        }
        // A member that is down can have another reason later, such as a certificate that has expired.
        if ((wasConnected || calls.route() == null) && reported.size() < MAX_REPORTED && reported.add(reason)) {
            // The servers of a new cluster start one after the other.
            // Fixed text: it matches the reasons of GrpcTransport and of gRPC.
            boolean isLate = runs.mirror() == null && reason.matches("(?s).*(refused|resolve host).*");
            log.atLevel(isLate ? Level.INFO : Level.WARN).log("member {} is not connected: {}", member, reason);
        }

        calls.route(needsRelay && !isLeaving ? context.routes().apply(member.name()) : null);
        loop.after(calls.route() == null ? retryMs : FIRST_RETRY_MS, this::connect);
        retryMs = Math.min(LAST_RETRY_MS, 2 * retryMs);
    }

    /** Completes when this server lists everything that the member lists now, or when the connection ends. */
    CompletableFuture<Void> catchUp() {
        return isConnected ? receiver.catchUps().send(calls.all()) : CompletableFuture.completedFuture(null);
    }

    /** Whether it is connected and all its registrations are known. */
    boolean isComplete() {
        Mirror present = runs.mirror();
        return isConnected && present != null && present.isComplete();
    }

    /** Whether it is {@linkplain #isComplete complete} without the help of other members. */
    boolean isDirect() {
        return isComplete() && calls.route() == null;
    }

    /** Whether it is {@linkplain #isComplete complete}, and no beacon is missing. */
    boolean isCurrent() {
        return isComplete() && loop.nowMs() - lastMessageMs < LATE_MS;
    }

    MemberTransport transport() {
        return transport;
    }

    /** The members from which it receives registrations directly. */
    List<String> connectedMembers() {
        return isComplete() ? beacon().getConnectedList() : List.of();
    }

    /** Its last beacon; empty if it is not connected. */
    Beacon beacon() {
        return receiver.beacon();
    }

    MemberRuns runs() {
        return runs;
    }

    /** The number of the member's gRPC streams; -1 if it is not known or has not been connected for long. */
    int streams() {
        return isDirect() && loop.nowMs() - changedMs >= STEADY_MS ? beacon().getStreams() : -1;
    }

    /**
     * Ends the connection if the member is silent, and ends the clients that it had if it is lost for long enough.
     *
     * @param seesMoves whether this server would know by now of clients that have moved to other members
     * @param isElsewhere whether another member is connected to it
     */
    void check(boolean seesMoves, boolean isElsewhere) {
        if (isConnected && !beacon().equals(Beacon.getDefaultInstance())) {
            settings.warnIfChanged(runs.known(), beacon());
        }
        long nowMs = loop.nowMs();
        if (!calls.isEmpty() && nowMs - lastMessageMs > SILENCE_MS) {
            acceptedMs = nowMs;
            disconnect("it has sent nothing for " + SILENCE_MS + " ms", calls.route() == null);
            firstCopy.complete(false);
            transport.reconnect();
        } else if (isConnected && calls.route() != null) {
            calls.ping(() -> disconnect("the direct connection works again"));
        }
        if (isDirect() || isElsewhere || !seesMoves) {
            reachedMs = nowMs;
        }
        runs.endLate(isConnected, seesMoves, isElsewhere);
    }

    /** See {@link MemberView#countsAsLost}. A member that another one reaches may have subscribers that matter. */
    private boolean countsAsLost() {
        return !isDirect() && (isForgotten() || loop.nowMs() - reachedMs > unreachableGraceMs());
    }

    /** Whether the member is lost, stops or has restarted, and its clients still have time to reconnect. */
    boolean expectsReconnects() {
        if (beacon().getExpectsReconnects() || beacon().getPhase() == Beacon.Phase.PHASE_LEAVING) {
            return true;
        }
        boolean areAwaited = runs.lost().hasEarlierRuns() || (runs.mirror() != null && !isCurrent());
        return areAwaited && (isConnected || loop.nowMs() - changedMs < MAX_RECONNECT_MS);
    }

    /** See {@link Situation#hangMs}. */
    long hangMs() {
        long nowMs = loop.nowMs();
        if (isCurrent() || isDown() || (!isConnected && nowMs - changedMs >= MAX_RECONNECT_MS)) {
            return 0;
        }
        return isConnected || nowMs - acceptedMs < ACCEPTING_MS ? Situation.WHILE_FROZEN : unreachableGraceMs();
    }

    private long unreachableGraceMs() {
        return Math.max(context.config().lossGraceMs(), context.config().partitionGraceMs());
    }

    /** Whether it has stopped or crashed, or an operator has said that it will not return. */
    boolean isDown() {
        return isForgotten() || runs.lost().hasEnded();
    }

    /** Whether this server lists all instances of the member: it has them from the member, or they have ended with it. */
    boolean isKnown() {
        return isComplete() || runs.isOver();
    }

    /** See {@link MemberRuns#copy}. */
    @Nullable
    MemberCopy copy() {
        return runs.copy(isConnected ? 0 : loop.nowMs() - changedMs);
    }

    /** Whether the server is connected, or clients of it may still have registrations here. */
    boolean isNeeded() {
        return isConnected || runs.hasClients();
    }

    /**
     * The member will not return: its clients end at the next check, and it does not count for the majority until it connects
     * again.
     *
     * @return false if it is connected
     */
    boolean forget() {
        if (!isConnected) {
            runs.lost().forget();
        }
        return !isConnected;
    }

    boolean isForgotten() {
        return runs.lost().isForgotten();
    }

    /**
     * The server belongs to the cluster or has left it. It may still work, so its registrations stay until it ends. Its login tokens do
     * not: who has left may not let users in.
     */
    void leaving(boolean isNowLeaving) {
        isLeaving = isNowLeaving;
        if (isLeaving) {
            context.access().authenticator().refuseTokensOf(member.name());
            firstCopy.complete(false);
        } else {
            context.access()
                    .authenticator()
                    .acceptTokensOf(member.name(), runs.known().getTokenKey().toByteArray());
        }
        connect();
    }

    /** A client of the member has sent a heartbeat to this server. Called on the loops of services. */
    private void onHeartbeat(ClientRegistration registration) {
        ClientReport report = ClaimMapper.report((Registration) registration);
        loop.run(() -> reports.addHeartbeat(report));
    }

    MemberView view(Follower.Progress progress) {
        Mirror present = runs.mirror();
        MemberView.State state = isDirect()
                ? MemberView.State.CONNECTED
                : isConnected && calls.route() == null
                        ? MemberView.State.COPYING
                        : runs.lost().hasEnded() && !isUntrusted ? MemberView.State.ENDED : MemberView.State.LOST;
        long nowMs = loop.nowMs();
        return new MemberView(
                member.name(),
                state,
                nowMs - changedMs,
                countsAsLost(),
                MemberMapper.info(member, runs.known(), beacon()),
                present == null ? 0 : present.clients().all().size(),
                present == null ? 0 : present.clients().digests().count(),
                receiver.digests().describe(progress, nowMs),
                isConnected ? settings.differences(runs.known(), beacon()) : List.of());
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
