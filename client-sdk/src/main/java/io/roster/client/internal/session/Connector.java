// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import com.google.protobuf.ByteString;
import io.roster.client.ServerStatus;
import io.roster.client.internal.loop.Backoff;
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
 * All state belongs to the loop; any thread may read {@link #status}.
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

    /** The id that a server has given to a session. The client can resume the session there. */
    private record SessionId(ServerAddress address, ByteString id) {
        @Override
        public String toString() {
            return "a session at " + address;
        }
    }

    /**
     * Where a client connects, and as whom.
     *
     * @param hello the first message of each session
     */
    public record Target(List<ServerAddress> servers, ChannelFactory channels, ClientIdentity identity, Hello hello) {}

    private final EventLoop loop;
    private final Target target;
    private final ServerAddresses addresses;
    private final RandomGenerator random;
    private final Backoff backoff;
    private final SessionListener listener;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private @Nullable Session current;
    private @Nullable Session candidate;
    /** Keeps registrations alive that the current session has not restored yet. */
    private @Nullable Session leaving;

    private EventLoop.@Nullable Timer retry;
    /** Resets the number of attempts when a session has lasted, not before: a server may end every session at once. */
    private EventLoop.@Nullable Timer steady;

    private @Nullable SessionId last;

    /** Counts attempts, not successes: a paused server may read a Hello long after the client has given it up. */
    private int sessionNumber = 1;

    private int attempt;
    private boolean isClosing;

    /** Whether the last attempt to open a session has failed. */
    private boolean hasFailed;

    /** The server has asked the client to leave, but serves it further if it cannot reach another one. */
    private boolean mayStay;

    /** Set while the server of the current session has no quorum. */
    private EventLoop.@Nullable Timer quorumSearch;

    private @Nullable String lastAddress;
    private @Nullable String lastError;
    private volatile ServerStatus status = new ServerStatus(ServerStatus.State.CONNECTING, null, null, null, null);

    public Connector(EventLoop loop, Target target, RandomGenerator random, SessionListener listener) {
        this.loop = loop;
        this.target = target;
        this.random = random;
        this.listener = listener;
        addresses = new ServerAddresses(target.servers(), random);
        backoff = new Backoff(RECONNECT_FIRST_MS, RECONNECT_MAX_MS, random);
    }

    /** Any thread. */
    public ServerStatus status() {
        return status;
    }

    /** Opens a session unless one is being opened. The session in use stays in use until the new one is ready. */
    public void connect() {
        assert loop.inLoop();
        retry = null;
        open(false);
    }

    private void open(boolean needsQuorum) {
        if (isClosing || candidate != null) {
            return;
        }
        ServerAddress address = addresses.next();
        if (current != null && address.equals(current.address())) {
            address = addresses.next();
        }
        lastAddress = address.toString();
        updateStatus();
        try {
            candidate = new Session(loop, address, target.channels().open(address), target.identity(), this);
            candidate.open(
                    helloTo(address)
                            .setFollowsQuorum(true)
                            .setNeedsQuorum(needsQuorum)
                            .build(),
                    hasFailed);
        } catch (RuntimeException e) {
            log.warn("cannot connect to {}", address, e);
            candidate = null;
            lastError = "cannot connect to " + address + ": " + e.getMessage();
            retryLater(0);
        }
    }

    /**
     * A new session continues the last one, also at another server of the cluster. Only a session that still exists at the same
     * server is left alone: it would end before the new one is ready.
     */
    private Hello.Builder helloTo(ServerAddress address) {
        if (last == null) {
            return target.hello().toBuilder();
        }
        boolean isSameServer = last.address().equals(address);
        Hello.Builder hello = target.hello().toBuilder().setWasConnected(!isSameServer || current != null);
        return current != null && isSameServer
                ? hello
                : hello.setSession(last.id()).setSessionNumber(++sessionNumber);
    }

    /** Ends all sessions. The future completes when their streams have ended, after {@link Session#LEAVE_TIMEOUT_MS} at the latest. */
    public CompletableFuture<Void> close() {
        assert loop.inLoop();
        isClosing = true;
        cancel(retry);
        endQuorumSearch();
        cancel(steady);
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
        endQuorumSearch();
        Welcome welcome = session.welcome();
        last = new SessionId(session.address(), welcome.getSession());
        addresses.connected(welcome.getServersList());
        log.info(
                "{} to {} (server {}, client {})",
                welcome.getResumed() ? "reconnected" : "connected",
                session.address(),
                welcome.getServerId(),
                welcome.getClientId());
        cancel(steady);
        steady = loop.schedule(RECONNECT_MAX_MS, () -> attempt = 0);
        updateStatus();
        if (old != null) {
            old.retire();
        }
        listener.onReady(session);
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
            addresses.learn(servers);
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
        }
    }

    /** The client stays until another server accepts it. Behind a load balancer, the same address may lead to one. */
    private void searchQuorumLater() {
        quorumSearch = loop.schedule(random.nextLong(QUORUM_SEARCH_MS), () -> {
            searchQuorumLater();
            if (retry == null && candidate == null) {
                mayStay = true;
                open(true);
            }
        });
    }

    /** Whether the server has said that it has no quorum. */
    public boolean lacksQuorum() {
        return quorumSearch != null;
    }

    private void endQuorumSearch() {
        cancel(quorumSearch);
        quorumSearch = null;
    }

    @Override
    public void onGoAway(Session session, GoAway goAway) {
        if (session != current || isClosing || retry != null || candidate != null) {
            return;
        }
        lastError = session.address() + " asked the client to reconnect (" + goAway.getReason() + "): "
                + goAway.getMessage();
        log.info("{}", lastError);
        mayStay = goAway.getReason() == GoAway.Reason.REASON_BALANCE;
        retry = loop.schedule(leaveDelayMs(goAway), this::connect);
    }

    @Override
    public void onDenied() {
        listener.onDenied();
    }

    /** The former session must not keep the instances registered. */
    @Override
    public void onDeregister(Deregister instances) {
        if (leaving != null) {
            leaving.send(ClientMessage.newBuilder().setDeregister(instances), reply -> {});
        }
    }

    /**
     * The client connects to another server at once, unless the servers send it to each other repeatedly. To the only server it
     * returns after the delay that the server asks for.
     */
    private long leaveDelayMs(GoAway goAway) {
        if (addresses.haveAnother()) {
            return attempt++ == 0 ? 0 : backoff.delayMs(attempt);
        }
        long requestedMs = Math.min(Math.max(goAway.getReconnectDelayMs(), 0), Backoff.MAX_REQUESTED_MS);
        return requestedMs + random.nextLong(requestedMs / 2 + 1) + backoff.delayMs(attempt++);
    }

    @Override
    public void onEnd(Session session, String cause, long retryAfterMs) {
        boolean isInUse = session == current || session == candidate;
        String event = isClosing
                ? "disconnected from "
                : session == current ? "lost the connection to " : "cannot connect to ";
        String error = event + session.address() + ": " + cause;
        if (session == current) {
            log.info("{}", error);
            current = null;
            endQuorumSearch();
            addresses.lost();
            listener.onLost();
        } else if (session == candidate) {
            logFailedAttempt(error);
            hasFailed = true;
            candidate = null;
        } else if (session == leaving) {
            leaving = null;
        }
        if (isInUse) {
            lastError = error;
        }
        if (isClosing) {
            completeIfClosed();
        } else if (isInUse && !(mayStay && current != null)) {
            retryLater(addresses.haveAnother() ? 0 : retryAfterMs);
        }
        updateStatus();
    }

    /** Logs the first of several failed attempts at info, so that a wrong address or certificate is visible. */
    private void logFailedAttempt(String error) {
        if (attempt == 0 && !isClosing && quorumSearch == null) {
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

    private void retryLater(long requestedMs) {
        cancel(steady);
        if (candidate == null && retry == null) {
            retry = loop.schedule(backoff.delayMs(attempt++, requestedMs), this::connect);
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
