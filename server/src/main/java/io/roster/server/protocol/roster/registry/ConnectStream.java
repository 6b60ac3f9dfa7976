// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Servers;
import io.roster.server.client.ClientStream;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.PrincipalUsage;
import io.roster.server.config.ListenerSession;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.protocol.roster.call.ServerAddresses;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.Text;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.StreamCall;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Connect call. Each message of the client gets one reply, and a refused message does not end the stream. After the
 * handshake the {@link ConnectSession} handles the messages.
 */
public final class ConnectStream extends StreamCall<InboundMessage> implements OpenStreams.OpenStream, ClientStream {

    private static final Logger log = LoggerFactory.getLogger(ConnectStream.class);

    private static final long MOVED_MS = 1_000;

    private final ConnectParts parts;
    private final Caller caller;

    /** The ID that the client has reported in its hello; else empty. */
    private String process = "";

    private final ReplyWriter replies;
    private final AtomicBoolean isAskedToLeave = new AtomicBoolean();
    private @Nullable ConnectionBasedClient client;
    private @Nullable ConnectSession session;

    /**
     * The handshake of a client that has returned, until its earlier stream has ended, or of one that comes from another server,
     * until this one knows what the client may have seen there.
     */
    private @Nullable Handshake pendingHandshake;

    /** Whether the client comes from another server, and has not subscribed here yet. */
    private boolean mayHaveNewerLists;

    /**
     * Messages that wait for {@link #pendingHandshake} or {@link #catchUpAgain}, or null if there are none. The flow
     * control of the stream limits their number.
     */
    private @Nullable Queue<InboundMessage> early;

    /** Continues the handshake of a stream that has taken over this one's client; runs when this stream has ended. */
    private @Nullable Runnable successor;

    private boolean isLeaving;

    /** Whether another server has taken the client over. */
    private volatile boolean isMoving;

    private boolean isHalfClosed;

    /** What the client was told about the quorum; null if it does not follow that. */
    private volatile @Nullable Boolean toldQuorum;

    ConnectStream(ConnectParts parts, ServerCall<?, Object> call) {
        super(call, parts.fanouts().here(), parts.limits());
        this.parts = parts;
        this.caller = CallerAttributes.of(parts.access(), call.getAttributes());
        this.replies = new ReplyWriter(loop(), out(), this::endIfDone);
    }

    @Override
    protected void onOpen() {
        parts.streams().addSession(this, peer().address());
    }

    @Override
    protected @Nullable PrincipalUsage usage() {
        return client == null ? null : client.usage();
    }

    @Override
    protected void handle(InboundMessage message) {
        if (mayHaveNewerLists && message.bodyCase() == ClientMessage.BodyCase.SUBSCRIBE) {
            catchUpAgain();
        }
        if (pendingHandshake != null || early != null) {
            early = early == null ? new ArrayDeque<>() : early;
            early.add(message);
            return;
        }
        reply(message);
        if (!out().isReady()) {
            fanout().slowConsumers().add(out());
        }
        out().handled();
    }

    /** A client follows its former server until it has the welcome, so it may have seen changes after the handshake. */
    private void catchUpAgain() {
        mayHaveNewerLists = false;
        CompletableFuture<Boolean> catchUp = parts.members().catchUp();
        if (!catchUp.isDone()) {
            early = new ArrayDeque<>();
            replies.expect();
            var unused = catchUp.thenRun(() -> loop().execute(this::replyToEarlyMessages));
        }
    }

    private void reply(InboundMessage inbound) {
        if (inbound instanceof InboundMessage.Malformed unreadable) {
            replies.refuse(unreadable.requestId(), unreadable.refusal());
            return;
        }
        try {
            dispatch(inbound);
        } catch (RegistryException refusal) {
            replies.refuse(inbound.requestId(), refusal);
        } catch (RuntimeException failure) {
            log.error("{} of {} failed", inbound.bodyCase(), peer().address(), failure);
            replies.refuse(inbound.requestId(), RegistryException.serverFailed());
        }
    }

    private void dispatch(InboundMessage inbound) {
        if (isLeaving) {
            throw RegistryException.unavailable("the server is stopping; connect again");
        }
        if (inbound instanceof InboundMessage.Decoded decoded
                && decoded.message().hasHello()) {
            if (client != null) {
                throw RegistryException.precondition("a second hello (expected: one, as the first message)")
                        .within("hello");
            }
            Handshake handshake = Handshake.read(parts, caller, decoded.message());
            process = Text.shown(decoded.message().getHello().getProcess());
            toldQuorum = decoded.message().getHello().getFollowsQuorum() ? Boolean.TRUE : null;
            shakeHands(handshake);
        } else if (session == null) {
            throw RegistryException.precondition(
                    inbound.bodyCase() + " before hello (expected: hello as the first message)");
        } else {
            session.handle(inbound);
        }
    }

    private void shakeHands(Handshake handshake) {
        client = handshake.resume(this, () -> loop().execute(this::adoptRegistrations));
        if (client != null) {
            pendingHandshake = handshake;
            replies.expect();
            return;
        }
        CompletableFuture<Boolean> catchUp = handshake.catchUp();
        if (catchUp.isDone() && !handshake.hasSession()) {
            create(handshake);
        } else {
            pendingHandshake = handshake;
            replies.expect();
            var unused = catchUp.thenAccept(isComplete -> loop().execute(() -> adopt(isComplete)));
        }
    }

    /**
     * This server does not have the client, and it has asked the other servers of the cluster for everything new.
     *
     * @param isComplete whether all have answered
     */
    private void adopt(boolean isComplete) {
        if (pendingHandshake != null && !hasEnded()) {
            if (!isComplete) {
                pendingHandshake.mayBeOlder();
            }
            client = pendingHandshake.adopt(this);
        }
        adoptRegistrations();
    }

    /** The client's earlier stream has ended, so none of its messages can take effect after those of this stream. */
    private void adoptRegistrations() {
        if (pendingHandshake != null && client != null) {
            pendingHandshake.adoptRegistrations(client, () -> loop().run(this::finishPendingHandshake));
        } else {
            finishPendingHandshake();
        }
    }

    private void create(Handshake handshake) {
        Handshake.NewClient created;
        try {
            created = handshake.create(this);
        } catch (RegistryException refusal) {
            parts.access().rejected().onResult(caller, null, refusal);
            throw refusal;
        }
        parts.access().rejected().onAccepted(caller, null);
        client = created.client();
        session = handshake.welcome(created, fanout(), out(), replies);
        mayHaveNewerLists = handshake.promisesCurrentLists();
    }

    private void finishPendingHandshake() {
        Handshake handshake = pendingHandshake;
        pendingHandshake = null;
        if (successor != null) {
            successor.run();
        }
        if (handshake == null || hasEnded()) {
            return;
        }
        if (client != null) {
            parts.access().rejected().onAccepted(caller, null);
            session = handshake.welcomeBack(client, fanout(), out(), replies);
            mayHaveNewerLists = handshake.promisesCurrentLists();
        } else {
            try {
                create(handshake);
            } catch (RegistryException refusal) {
                replies.refuse(handshake.requestId(), refusal);
            }
        }
        replyToEarlyMessages();
    }

    private void replyToEarlyMessages() {
        Queue<InboundMessage> waiting = early == null ? new ArrayDeque<>(0) : early;
        early = null;
        for (InboundMessage next = waiting.poll(); next != null && !out().isClosed(); next = waiting.poll()) {
            reply(next);
            out().handled();
        }
        replies.complete(() -> {});
    }

    @Override
    public void handOver(Runnable then) {
        onLoop(() -> {
            close(
                    Status.ABORTED.withDescription(
                            "this client has connected again on another stream, which replaces this one"),
                    CloseReason.LOST,
                    "its client has connected again on another stream");
            if (pendingHandshake != null) {
                successor = then;
            } else {
                then.run();
            }
        });
    }

    @Override
    public void endSoon() {
        onLoop(() -> {
            if (!isMoving) {
                isMoving = true;
                // The client may not have the answer of the other server yet.
                loop().after(
                                MOVED_MS,
                                () -> close(
                                        Status.ABORTED.withDescription("the client is connected to another server"),
                                        CloseReason.LOST,
                                        "its client is connected to another server"));
            }
        });
    }

    @Override
    protected void onWritable() {
        if (session != null) {
            session.onWritable();
        }
    }

    @Override
    protected void onHalfClosed() {
        isHalfClosed = true;
        endIfDone();
    }

    @Override
    public void goAway(GoAway reason) {
        onLoop(() -> {
            if (!isLeaving && !out().isClosed()) {
                isLeaving = true;
                out().send(ServerMessage.newBuilder().setGoAway(reason).build());
                endIfDone();
            }
        });
    }

    @Override
    public boolean canMove() {
        return true;
    }

    @Override
    public boolean askToLeave(GoAway reason) {
        if (!isAskedToLeave.compareAndSet(false, true)) {
            return false;
        }
        onLoop(() -> {
            if (!isLeaving && !out().isClosed()) {
                out().send(ServerMessage.newBuilder().setGoAway(reason).build());
            }
        });
        return true;
    }

    /** Only a client that follows the quorum is known to change servers by itself. */
    @Override
    public boolean isSeekingServer() {
        return isAskedToLeave.get() && toldQuorum != null && !isMoving;
    }

    @Override
    public void announce() {
        onLoop(() -> {
            if (session != null && !isLeaving && !out().isClosed()) {
                out().send(ServerMessage.newBuilder()
                        .setServers(
                                Servers.newBuilder().addAllServers(ServerAddresses.of(parts.members(), out().port())))
                        .build());
            }
        });
    }

    @Override
    public void onQuorum(boolean hasQuorum) {
        onLoop(() -> {
            if (toldQuorum != null && toldQuorum != hasQuorum && session != null && !isLeaving && !out().isClosed()) {
                toldQuorum = hasQuorum;
                out().send(ServerMessage.newBuilder()
                        .setServers(Servers.newBuilder().setHasQuorum(hasQuorum))
                        .build());
            }
        });
    }

    @Override
    public void reauthorize() {
        whileOpen(() -> {
            if (session != null) {
                session.reauthorize();
            }
        });
    }

    /** Ends a stream that the client or the server has closed, once every request has its answer. */
    private void endIfDone() {
        if (replies.outstanding() > 0) {
            return;
        }
        if (isLeaving) {
            close(
                    Status.UNAVAILABLE.withDescription("the server is stopping; connect again"),
                    CloseReason.GRACEFUL,
                    "the server asked it to reconnect");
        } else if (isHalfClosed) {
            close(Status.OK, CloseReason.GRACEFUL, "the client closed its stream");
        }
    }

    @Override
    protected void onEnd(CloseReason reason, String message) {
        parts.streams().removeSession(this, peer().address());
        early = null;
        boolean hasLeft = isHalfClosed || reason == CloseReason.GRACEFUL;
        if (session != null) {
            session.end(hasLeft ? CloseReason.GRACEFUL : reason);
        }
        parts.endings().onEnd(process, ending(hasLeft));
        // A client that has found another member closes this stream in order, but that member may be unreachable.
        boolean mayHaveMoved = (Objects.equals(toldQuorum, false) || isAskedToLeave.get())
                && parts.clients().reconnects().isInMinority();
        if (client != null && hasLeft && !mayHaveMoved) {
            parts.clients().onStreamClosed(client, this, message);
        } else if (client != null) {
            parts.clients().gracePeriods().onStreamLost(client, this, loop(), message);
        }
    }

    private ListenerSession.End ending(boolean hasLeft) {
        if (isLeaving) {
            return ListenerSession.End.BY_SERVER;
        }
        return hasLeft ? ListenerSession.End.ORDERLY : ListenerSession.End.BROKEN;
    }
}
