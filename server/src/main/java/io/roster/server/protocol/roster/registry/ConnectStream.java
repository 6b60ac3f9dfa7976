// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Servers;
import io.roster.server.client.ClientStream;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.PrincipalUsage;
import io.roster.server.config.ListenerSession;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.Text;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.StreamCall;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Connect call. Each message of the client gets one reply, and a refused message does not end the stream. The
 * {@link SessionOpener} runs the handshake, and then the {@link ConnectSession} handles the messages. Only the stream's
 * loop changes the fields, except for {@link #isAskedToLeave}.
 */
public final class ConnectStream extends StreamCall<InboundMessage> implements OpenStreams.OpenStream, ClientStream {

    /** A client may still complete its move for this time after the quorum is back. */
    private static final long SEARCH_MS = 10_000;

    private static final Logger log = LoggerFactory.getLogger(ConnectStream.class);

    private static final long MOVED_MS = 1_000;

    /** What the client was last told about this member's quorum. */
    private enum Quorum {
        NOT_FOLLOWED,
        PRESENT,
        LOST
    }

    private final ConnectParts parts;
    private final Caller caller;
    private final ReplyWriter replies;
    private final SessionOpener opener;

    /** The ID that the client has reported in its hello; else empty. */
    private String process = "";

    private volatile Quorum toldQuorum = Quorum.NOT_FOLLOWED;

    /** Whether the client is known to change servers by itself. A stopping member does not wait for others. */
    private volatile boolean movesByItself;

    /** Until when the client may move because it was told of a lost quorum. */
    private long searchEndMs = Long.MIN_VALUE;

    // The four ways in which a stream begins to end. They can occur in any combination.
    private final AtomicBoolean isAskedToLeave = new AtomicBoolean();
    private volatile boolean hasMovedToAnotherServer;
    private boolean isServerStopping;
    private boolean isHalfClosed;

    ConnectStream(ConnectParts parts, ServerCall<?, Object> call) {
        super(call, parts.fanouts().here(), parts.limits());
        this.parts = parts;
        this.caller = CallerAttributes.of(parts.access(), call.getAttributes());
        this.replies = new ReplyWriter(loop(), out(), this::endIfDone);
        this.opener = new SessionOpener(parts, caller, this, fanout(), out(), replies);
    }

    @Override
    protected void onOpen() {
        parts.streams().addSession(this, peer().address());
    }

    @Override
    protected @Nullable PrincipalUsage usage() {
        ConnectionBasedClient client = opener.client();
        return client == null ? null : client.usage();
    }

    @Override
    protected void handle(InboundMessage message) {
        if (opener.defer(message)) {
            return;
        }
        reply(message);
        if (!out().isReady()) {
            fanout().slowConsumers().add(out());
        }
        out().handled();
    }

    void reply(InboundMessage inbound) {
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
        if (isServerStopping) {
            throw RegistryException.unavailable("the server is stopping; connect again");
        }
        ConnectSession session = opener.session();
        if (inbound instanceof InboundMessage.Decoded decoded
                && decoded.message().hasHello()) {
            if (opener.client() != null) {
                throw RegistryException.precondition("a second hello (expected: one, as the first message)")
                        .within("hello");
            }
            Handshake handshake = Handshake.read(parts, caller, decoded.message());
            Hello hello = decoded.message().getHello();
            process = Text.shown(hello.getProcess());
            toldQuorum = hello.getFollowsQuorum() ? Quorum.PRESENT : Quorum.NOT_FOLLOWED;
            movesByItself = hello.getFollowsQuorum();
            opener.start(handshake);
        } else if (session == null) {
            throw RegistryException.precondition(
                    inbound.bodyCase() + " before hello (expected: hello as the first message)");
        } else {
            session.handle(inbound);
        }
    }

    @Override
    public void handOver(Runnable then) {
        onLoop(() -> {
            close(
                    Status.ABORTED.withDescription(
                            "this client has connected again on another stream, which replaces this one"),
                    CloseReason.LOST,
                    "its client has connected again on another stream");
            opener.afterHandshake(then);
        });
    }

    @Override
    public void endSoon() {
        onLoop(() -> {
            if (!hasMovedToAnotherServer) {
                hasMovedToAnotherServer = true;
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
        ConnectSession session = opener.session();
        if (session != null) {
            session.onWritable();
        }
    }

    @Override
    protected void onHalfClosed() {
        isHalfClosed = true;
        if (isAskedToLeave.get()) {
            // The client may have just registered with another member. Its instances must arrive before they end here.
            replies.expect();
            var unused = parts.members().catchUp().thenRun(() -> replies.complete(() -> {}));
        } else {
            endIfDone();
        }
    }

    @Override
    public void goAway(GoAway reason) {
        onLoop(() -> {
            if (isServing()) {
                isServerStopping = true;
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
            if (isServing()) {
                out().send(ServerMessage.newBuilder().setGoAway(reason).build());
            }
        });
        return true;
    }

    @Override
    public boolean isSeekingServer() {
        return isAskedToLeave.get() && movesByItself && !hasMovedToAnotherServer;
    }

    @Override
    public void announce() {
        onLoop(() -> {
            if (opener.session() != null && isServing()) {
                out().send(ServerMessage.newBuilder()
                        .setServers(Servers.newBuilder()
                                .addAllServers(parts.addresses().listForClient(out().port())))
                        .build());
            }
        });
    }

    @Override
    public void onQuorum(boolean hasQuorum) {
        onLoop(() -> {
            Quorum now = hasQuorum ? Quorum.PRESENT : Quorum.LOST;
            if (toldQuorum != Quorum.NOT_FOLLOWED && toldQuorum != now && opener.session() != null && isServing()) {
                toldQuorum = now;
                searchEndMs = hasQuorum ? loop().nowMs() + SEARCH_MS : Long.MAX_VALUE;
                out().send(ServerMessage.newBuilder()
                        .setServers(Servers.newBuilder().setHasQuorum(hasQuorum))
                        .build());
            }
        });
    }

    @Override
    public void reauthorize() {
        whileOpen(() -> {
            ConnectSession session = opener.session();
            if (session != null) {
                session.reauthorize();
            }
        });
    }

    private boolean isServing() {
        return !isServerStopping && !out().isClosed();
    }

    /** Ends a stream that the client or the server has closed, once every request has its answer. */
    private void endIfDone() {
        if (replies.outstanding() > 0) {
            return;
        }
        if (isServerStopping) {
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
        opener.onEnd();
        ConnectionBasedClient client = opener.client();
        boolean hasLeft = isHalfClosed || reason == CloseReason.GRACEFUL;
        ConnectSession session = opener.session();
        if (session != null) {
            session.end(hasLeft ? CloseReason.GRACEFUL : reason);
        }
        parts.endings().onEnd(process, ending(hasLeft));
        // A client that has found another member closes this stream in order, but its registrations may not have
        // arrived from there yet.
        boolean mayHaveMoved = loop().nowMs() < searchEndMs
                || (isAskedToLeave.get() && parts.clients().situation().isInMinority());
        if (client != null && hasLeft && !mayHaveMoved) {
            parts.clients().onStreamClosed(client, this, message);
        } else if (client != null) {
            parts.clients().gracePeriods().onStreamLost(client, this, loop(), message);
        }
    }

    private ListenerSession.End ending(boolean hasLeft) {
        if (isServerStopping) {
            return ListenerSession.End.BY_SERVER;
        }
        return hasLeft ? ListenerSession.End.ORDERLY : ListenerSession.End.BROKEN;
    }
}
