// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import com.google.protobuf.ByteString;
import io.roster.client.ServerStatus;
import io.roster.client.internal.loop.EventLoop;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Deregister;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Welcome;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one session in use: it opens the next one when a session breaks or the server asks the client to leave. When the server
 * asks, the next session is ready before the old one ends, so that the client's instances stay registered:
 *
 * <pre>
 *   current --GoAway---------------------> leaving --registrations restored--> ended
 *                    candidate --ready--> current
 * </pre>
 *
 * <p>The given addresses take turns, and none is skipped, because one address may lead to many servers. Once each has
 * failed, the {@link LearnedServers} are searched beside further attempts. There is only one candidate at a time: two
 * handshakes would take the session from each other.
 *
 * <p>All state belongs to the loop; any thread may read {@link #status}.
 */
public final class Connector implements Session.Owner {
    private static final Logger log = LoggerFactory.getLogger(Connector.class);

    /** The longest random delay before the first attempt to reconnect. */
    public static final long RECONNECT_FIRST_MS = 100;

    /** The longest delay between two attempts to connect. */
    public static final long RECONNECT_MAX_MS = 5_000;

    /** How long the registrations of a former session stay beside those of the new one. */
    public static final long MOVE_MS = 1_000;

    /** How long a former session stays at most after another server has taken over the client. */
    public static final long ADOPTION_TIMEOUT_MS = 30_000;

    /** While its server has no quorum, the client tries another one after a random part of this time. */
    public static final long QUORUM_SEARCH_MS = 4_000;

    /** How long the last of the given addresses may take before the client looks for other members too. */
    private static final long HEAD_START_MS = 1_000;

    /**
     * Where a client connects, and as whom.
     *
     * @param hello the first message of each session
     */
    public record Target(List<ServerAddress> servers, ChannelFactory channels, ClientIdentity identity, Hello hello) {}

    private final EventLoop loop;
    private final Target target;
    private final LearnedServers learned;
    private final RandomGenerator random;
    private final ReconnectDelays delays;
    private final Urgency urgency;
    private final SessionListener listener;
    private final List<ConnectionObserver> observers;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private @Nullable Session current;
    private @Nullable Session candidate;
    /** Keeps registrations alive that the current session has not restored yet. */
    private @Nullable Session leaving;

    private EventLoop.@Nullable Timer retry;

    /** The secret with which the client resumes its session; null before the first one. */
    private @Nullable ByteString sessionId;

    /** Counts attempts, not successes: a paused server may read a Hello long after the client has given it up. */
    private int sessionNumber = 1;

    private int nextGiven;

    /** The attempts at given addresses since a session has begun or ended. */
    private long givenAttempts;

    private boolean isClosing;
    private boolean hasIncompatibleGrpc;

    /** Whether the last attempt to open a session has failed. */
    private boolean hasFailed;

    /** The server has asked the client to leave, but serves it further if it cannot reach another one. */
    private boolean mayStay;

    /** Set while the server of the current session has no quorum. */
    private EventLoop.@Nullable Timer quorumSearch;

    private @Nullable String lastAddress;
    private @Nullable String lastError;
    private volatile ServerStatus status = new ServerStatus(ServerStatus.State.CONNECTING, null, null, null, null);

    public Connector(
            EventLoop loop,
            Target target,
            RandomGenerator random,
            SessionListener listener,
            List<ConnectionObserver> observers) {
        this.loop = loop;
        this.target = target;
        this.random = random;
        this.listener = listener;
        this.observers = observers;
        nextGiven = random.nextInt(target.servers().size());
        urgency = new Urgency(loop, target.servers().size());
        learned = new LearnedServers(loop, target, random, urgency, this::openLearned);
        delays = new ReconnectDelays(loop, random);
    }

    /** Any thread. */
    public ServerStatus status() {
        return status;
    }

    /** Opens a session unless one is being opened. The session in use stays in use until the new one is ready. */
    public void connect() {
        assert loop.inLoop();
        retry = null;
        updateStatus();
        openGiven();
    }

    /**
     * Connects without the usual delays while a deregistration waits.
     *
     * @param deregistration completes on the loop
     * @param onUnreachable runs when each known address has failed, and after each further failure
     */
    public void hurry(CompletableFuture<?> deregistration, Runnable onUnreachable) {
        assert loop.inLoop();
        boolean wasUrgent = urgency.isActive();
        urgency.add(deregistration, onUnreachable);
        if (wasUrgent || !urgency.isActive()) {
            return;
        }
        learned.startOver();
        limitCandidate();
        if (retry != null) {
            retry.cancel();
            connect();
        }
    }

    private void limitCandidate() {
        if (candidate != null && urgency.isActive()) {
            candidate.endUnlessAcceptedWithin(Urgency.ACCEPT_TIMEOUT_MS);
        }
    }

    private void openGiven() {
        if (isClosing || candidate != null) {
            return;
        }
        CompletableFuture<?> prepared = target.channels().prepare();
        if (prepared.isDone()) {
            openNextGiven();
            return;
        }
        EventLoop.Timer timeout = loop.schedule(Session.CONNECT_TIMEOUT_MS, this::onPrepared);
        retry = timeout;
        var unused = prepared.thenRun(() -> loop.execute(() -> {
            if (timeout.equals(retry)) {
                onPrepared();
            }
        }));
    }

    /** Also runs if the preparation hangs, as on a lost network drive. */
    private void onPrepared() {
        cancel(retry);
        retry = null;
        if (!isClosing && candidate == null) {
            openNextGiven();
        }
    }

    private void openNextGiven() {
        ServerAddress address = target.servers().get(nextGiven);
        nextGiven = (nextGiven + 1) % target.servers().size();
        givenAttempts++;
        searchIfAllGivenWereTried(HEAD_START_MS);
        openCandidate(address, target.channels());
    }

    private void searchIfAllGivenWereTried(long delayMs) {
        if (!isClosing && givenAttempts >= target.servers().size()) {
            learned.searchAfter(delayMs);
        }
    }

    private void openLearned() {
        LearnedServers.Contact found = candidate == null ? learned.take() : null;
        if (found != null) {
            openCandidate(found.address(), address -> found.channel());
        }
    }

    private void openCandidate(ServerAddress address, ChannelFactory channels) {
        lastAddress = address.toString();
        updateStatus();
        try {
            candidate = new Session(loop, address, channels.open(address), target.identity(), this);
            candidate.open(nextHello(), hasFailed);
            limitCandidate();
        } catch (RuntimeException | LinkageError e) {
            candidate = null;
            lastError = "cannot connect to " + address + ": " + e;
            LinkageError incompatibility = GrpcJars.incompatibility(e);
            if (incompatibility == null) {
                log.warn("cannot connect to {}", address, e);
            } else {
                onIncompatibleGrpc(incompatibility);
            }
            updateStatus();
            retryLater(() -> delays.afterEnd(0));
        }
    }

    private boolean isGiven(Session session) {
        return target.servers().contains(session.address());
    }

    /** A new session continues the last one, at whichever server of the cluster its address leads to. */
    private Hello nextHello() {
        Hello.Builder hello = target.hello().toBuilder().setFollowsQuorum(true);
        if (sessionId != null) {
            hello.setWasConnected(true).setSession(sessionId).setSessionNumber(++sessionNumber);
        }
        if (current != null) {
            hello.setLeavingServerId(current.welcome().getServerId()).setNeedsQuorum(mayStay);
        }
        return hello.build();
    }

    /** Ends all sessions. The future completes when their streams have ended, after {@link Session#LEAVE_TIMEOUT_MS} at the latest. */
    public CompletableFuture<Void> close() {
        assert loop.inLoop();
        isClosing = true;
        cancel(retry);
        endQuorumSearch();
        delays.close();
        learned.endSearch();
        for (Session session : open(candidate, leaving, current)) {
            session.leave();
        }
        updateStatus();
        completeIfClosed();
        return closed;
    }

    @Override
    public void onReady(Session session) {
        Session old = current;
        current = session;
        candidate = null;
        hasFailed = false;
        hasIncompatibleGrpc = false;
        endQuorumSearch();
        Welcome welcome = session.welcome();
        sessionId = welcome.getSession();
        givenAttempts = 0;
        cancel(retry);
        retry = null;
        learned.endSearch();
        learned.learn(welcome.getServersList(), session.address());
        log.info(
                "{} to {} (server {}, client {})",
                welcome.getResumed() ? "reconnected" : "connected",
                session.address(),
                welcome.getServerId(),
                welcome.getClientId());
        delays.onConnected(welcome.getGracePeriodMs());
        updateStatus();
        if (old != null) {
            old.retire();
        }
        listener.onReady(session);
        observers.forEach(observer -> observer.onSession(session));
        if (old != null) {
            replace(old, session);
        }
    }

    @Override
    public void onPush(Session session, ServerMessage push) {
        if (session == current) {
            listener.onPush(push);
        }
    }

    @Override
    public void onServers(Session session, List<String> servers) {
        if (session == current) {
            learned.learn(servers, session.address());
        }
    }

    @Override
    public void onQuorum(Session session, boolean hasQuorum) {
        if (session != current || isClosing) {
            return;
        }
        endQuorumSearch();
        if (!hasQuorum) {
            log.warn(
                    "{} has no quorum, so its data may be stale; looking for a server that has one", session.address());
            searchQuorumLater();
        } else if (mayStay) {
            learned.endSearch();
        }
    }

    /** The client stays until another server accepts it. Behind a load balancer, the same address may lead to one. */
    private void searchQuorumLater() {
        quorumSearch = loop.schedule(random.nextLong(QUORUM_SEARCH_MS), () -> {
            searchQuorumLater();
            if (retry == null && candidate == null) {
                mayStay = true;
                openGiven();
            }
        });
    }

    private void endQuorumSearch() {
        cancel(quorumSearch);
        quorumSearch = null;
    }

    @Override
    public void onGoAway(Session session, GoAway goAway) {
        if (session != current || isClosing) {
            return;
        }
        mayStay = goAway.getReason() == GoAway.Reason.REASON_BALANCE;
        if (retry != null || candidate != null) {
            return;
        }
        lastError = session.address() + " asked the client to reconnect (" + goAway.getReason() + "): "
                + goAway.getMessage();
        log.info("{}", lastError);
        boolean knowsAnother = target.servers().size() > 1 || !learned.isEmpty();
        long delayMs = knowsAnother ? delays.beforeMove() : delays.beforeReturn(goAway.getReconnectDelayMs());
        retry = loop.schedule(urgency.shorten(delayMs), this::connect);
    }

    @Override
    public void onDenied() {
        listener.onDenied();
    }

    /** Only the first error is reported: later attempts may fail with its consequences. */
    @Override
    public void onIncompatibleGrpc(LinkageError cause) {
        if (!hasIncompatibleGrpc) {
            hasIncompatibleGrpc = true;
            String explanation = GrpcJars.explain(cause);
            log.error("{}", explanation, cause);
            observers.forEach(observer -> observer.onIncompatibleGrpc(cause, explanation));
        }
    }

    /** The former session must not keep the instances registered. */
    @Override
    public void onDeregister(Deregister instances) {
        if (leaving != null) {
            leaving.send(ClientMessage.newBuilder().setDeregister(instances), reply -> {});
        }
    }

    @Override
    public void onEnd(Session session, String cause, long retryAfterMs) {
        boolean isInUse = session == current || session == candidate;
        String event = isClosing
                ? "disconnected from "
                : session == current ? "lost the connection to " : "cannot connect to ";
        String error = event + session.address() + ": " + cause;
        if (session == candidate && target.channels() == ChannelFactory.PLAINTEXT) {
            error += ConnectionError.adviceWithoutTls(cause);
        }
        if (session == current) {
            log.info("{}", error);
            current = null;
            endQuorumSearch();
            givenAttempts = 0;
            listener.onLost();
            observers.forEach(observer -> observer.onSession(null));
        } else if (session == candidate) {
            logFailedAttempt(error);
            hasFailed = true;
            candidate = null;
            if (isGiven(session)) {
                searchIfAllGivenWereTried(0);
            }
        } else if (session == leaving) {
            leaving = null;
        }
        if (isInUse) {
            lastError = error;
        }
        if (isClosing) {
            completeIfClosed();
        } else if (isInUse) {
            updateStatus();
            urgency.onFailure(learned.haveAllFailed());
            openLearned();
            // A server's request for a delay does not hold for other addresses.
            long requestedMs = target.servers().equals(List.of(session.address())) ? retryAfterMs : 0;
            retryLater(() -> {
                long delayMs = session.hasReachedServer() ? delays.afterEnd(requestedMs) : delays.afterUnreachable();
                return requestedMs > 0 ? delayMs : urgency.shorten(delayMs);
            });
        }
        updateStatus();
    }

    /** Logs the first of several failed attempts at info, so that a wrong address or certificate is visible. */
    private void logFailedAttempt(String error) {
        if (delays.isFirstAttempt() && !isClosing && quorumSearch == null) {
            log.info("{}; trying again", error);
        } else {
            log.debug("{}", error);
        }
    }

    /** Ends the old session when the new one has restored the registrations, or cannot do so for now. */
    private void replace(Session old, Session session) {
        if (leaving != null) {
            leaving.leave();
        }
        leaving = old;
        if (session.welcome().getResumed()) {
            // The former server ends the old session when it knows that another one has taken over the registrations.
            loop.schedule(ADOPTION_TIMEOUT_MS, old::leave);
            return;
        }
        // The other servers of a cluster must receive the new registrations before the old ones end.
        session.whenAnswered(() -> loop.schedule(MOVE_MS, old::leave));
        loop.schedule(Session.CONNECT_TIMEOUT_MS, old::leave);
    }

    private void retryLater(LongSupplier delayMs) {
        if (candidate == null && retry == null && !(mayStay && current != null)) {
            retry = loop.schedule(delayMs.getAsLong(), this::connect);
        }
    }

    private void completeIfClosed() {
        if (open(candidate, leaving, current).isEmpty()) {
            closed.complete(null);
        }
    }

    private void updateStatus() {
        Session session = current;
        ServerStatus.State state = isClosing
                ? ServerStatus.State.CLOSED
                : session == null ? ServerStatus.State.CONNECTING : ServerStatus.State.CONNECTED;
        String address = session != null ? session.address().toString() : lastAddress;
        status = new ServerStatus(
                state,
                address,
                session == null ? null : session.welcome().getServerId(),
                session == null ? null : session.welcome().getClientId(),
                lastError);
        observers.forEach(observer -> observer.onStatus(status));
    }

    private static List<Session> open(@Nullable Session... sessions) {
        return Stream.of(sessions).filter(Objects::nonNull).toList();
    }

    private static void cancel(EventLoop.@Nullable Timer timer) {
        if (timer != null) {
            timer.cancel();
        }
    }
}
