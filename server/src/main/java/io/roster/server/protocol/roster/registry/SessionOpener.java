// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.ClientMessage;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Fanout;
import io.roster.server.security.principal.Caller;
import io.roster.server.transport.grpc.GrpcOutboundStream;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Takes a stream from its Hello to its session. A returning client may have to wait for its earlier stream to end, or for
 * this server to catch up with the other members. Its messages are deferred meanwhile. Confined to the stream's loop.
 */
final class SessionOpener {

    private enum State {
        /** Messages are handled at once. */
        READY,
        /** The Welcome waits for the client's earlier stream, or for the other members. */
        IN_HANDSHAKE,
        /** The client followed its former server until the Welcome, so its first subscription needs another catch-up. */
        MAY_BE_BEHIND,
        /** That subscription waits for the other members. */
        CATCHING_UP
    }

    private final ConnectParts parts;
    private final Caller caller;
    private final ConnectStream stream;
    private final Fanout fanout;
    private final GrpcOutboundStream out;
    private final ReplyWriter replies;

    private State state = State.READY;
    private @Nullable ConnectionBasedClient client;
    private @Nullable ConnectSession session;

    /** Null while no message waits. */
    private @Nullable DeferredMessages deferred;

    /** Continues the handshake of a stream that has taken over this one's client. */
    private @Nullable Runnable successor;

    SessionOpener(
            ConnectParts parts,
            Caller caller,
            ConnectStream stream,
            Fanout fanout,
            GrpcOutboundStream out,
            ReplyWriter replies) {
        this.parts = parts;
        this.caller = caller;
        this.stream = stream;
        this.fanout = fanout;
        this.out = out;
        this.replies = replies;
    }

    @Nullable
    ConnectionBasedClient client() {
        return client;
    }

    /** Null until the Welcome was sent. */
    @Nullable
    ConnectSession session() {
        return session;
    }

    /**
     * Replies to a Hello, at once or later.
     *
     * @throws RegistryException if it is rejected at once
     */
    void start(Handshake handshake) {
        client = handshake.resume(stream, () -> fanout.loop().execute(() -> adoptRegistrations(handshake)));
        if (client != null) {
            waitIn(State.IN_HANDSHAKE);
            return;
        }
        CompletableFuture<Boolean> catchUp = handshake.catchUp();
        if (catchUp.isDone() && !handshake.hasSession()) {
            create(handshake);
        } else {
            waitIn(State.IN_HANDSHAKE);
            var unused = catchUp.thenAccept(isComplete -> fanout.loop().execute(() -> adopt(handshake, isComplete)));
        }
    }

    /** Queues a message if it has to wait, and returns whether it did. */
    boolean defer(InboundMessage message) {
        if (state == State.MAY_BE_BEHIND && message.bodyCase() == ClientMessage.BodyCase.SUBSCRIBE) {
            catchUpAgain();
        }
        if (deferred == null && (state == State.IN_HANDSHAKE || state == State.CATCHING_UP)) {
            deferred = new DeferredMessages(parts.registry().budgets().heap().reservation(caller.authenticatedName()));
        }
        if (deferred == null) {
            return false;
        }
        deferred.add(message);
        return true;
    }

    /** Runs a task as soon as no handshake is in progress. */
    void afterHandshake(Runnable then) {
        if (state == State.IN_HANDSHAKE) {
            successor = then;
        } else {
            then.run();
        }
    }

    void onEnd() {
        if (deferred != null) {
            deferred.end();
            deferred = null;
        }
    }

    /** The wait counts as an outstanding reply, so that a half-close does not end the stream before it. */
    private void waitIn(State waiting) {
        state = waiting;
        replies.expect();
    }

    /**
     * This server does not have the client, and it has asked the other members for everything new.
     *
     * @param isComplete whether all have responded
     */
    private void adopt(Handshake handshake, boolean isComplete) {
        if (!stream.hasEnded()) {
            if (!isComplete) {
                handshake.mayBeOlder();
            }
            client = handshake.adopt(stream);
        }
        adoptRegistrations(handshake);
    }

    /** The client's earlier stream has ended, so none of its messages can take effect after those of this stream. */
    private void adoptRegistrations(Handshake handshake) {
        if (client != null) {
            handshake.adoptRegistrations(client, () -> fanout.loop().run(() -> finish(handshake)));
        } else {
            finish(handshake);
        }
    }

    private void finish(Handshake handshake) {
        state = State.READY;
        if (successor != null) {
            successor.run();
        }
        if (stream.hasEnded()) {
            return;
        }
        if (client != null) {
            parts.access().rejected().onAccepted(caller, null);
            onWelcomed(handshake, handshake.welcomeBack(client, fanout, out, replies));
        } else {
            try {
                create(handshake);
            } catch (RegistryException refusal) {
                replies.refuse(handshake.requestId(), refusal);
            }
        }
        replyToDeferred();
    }

    private void create(Handshake handshake) {
        Handshake.NewClient created;
        try {
            created = handshake.create(stream);
        } catch (RegistryException refusal) {
            parts.access().rejected().onResult(caller, null, refusal);
            throw refusal;
        }
        parts.access().rejected().onAccepted(caller, null);
        client = created.client();
        onWelcomed(handshake, handshake.welcome(created, fanout, out, replies));
    }

    private void onWelcomed(Handshake handshake, ConnectSession opened) {
        session = opened;
        if (handshake.promisesCurrentLists()) {
            state = State.MAY_BE_BEHIND;
        }
    }

    private void catchUpAgain() {
        state = State.READY;
        CompletableFuture<Boolean> catchUp = parts.members().catchUp();
        if (!catchUp.isDone()) {
            waitIn(State.CATCHING_UP);
            var unused = catchUp.thenRun(() -> fanout.loop().execute(() -> {
                state = State.READY;
                replyToDeferred();
            }));
        }
    }

    private void replyToDeferred() {
        DeferredMessages waiting = deferred;
        deferred = null;
        if (waiting != null) {
            try {
                replyTo(waiting);
            } finally {
                waiting.end();
            }
        }
        replies.complete(() -> {});
    }

    private void replyTo(DeferredMessages waiting) {
        for (InboundMessage next = waiting.poll(); next != null && !out.isClosed(); next = waiting.poll()) {
            // After a rejected Hello, a deferred one may have started another handshake.
            if (state != State.IN_HANDSHAKE || !defer(next)) {
                stream.reply(next);
                out.handled();
            }
        }
    }
}
