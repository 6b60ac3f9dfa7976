// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.roster.client.internal.loop.EventLoop;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Deregister;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Receipt;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Welcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream to one server, from the handshake to its end, on a channel of its own.
 *
 * <pre>
 *   NEW --open--> OPENING --Welcome and its reply--> READY --leave--> LEAVING
 *                    '------- refused, broken, timed out --------------'--> ENDED (once)
 * </pre>
 *
 * All state belongs to the loop; all methods are loop only.
 */
public final class Session {
    /** The time from the first packet to the server's Welcome; a slower server is skipped. */
    public static final long CONNECT_TIMEOUT_MS = 3_000;

    /**
     * The same for a server that has accepted the connection, if the attempt before has failed. After a restart, all clients
     * connect at once. A client that gave up would waste the work of the server, and wait at the end of its queue again.
     */
    public static final long BUSY_TIMEOUT_MS = 10_000;

    /** The time for the last replies after the client has closed its side. */
    public static final long LEAVE_TIMEOUT_MS = 1_000;

    /** Limits the requests to a server that stays connected and does not reply; beyond it the stream is ended. */
    private static final int MAX_UNANSWERED = 4 * Calls.MAX_PENDING;

    /** gRPC servers accept no more by default; one larger message would end the whole stream. */
    public static final int MAX_OUTBOUND_BYTES = 4 << 20;

    /** Is called about one session, on the loop. */
    interface Owner {
        void onReady(Session session);

        void onPush(Session session, ServerMessage push);

        /** The server knows other servers of its cluster, each as host:port. */
        void onServers(Session session, List<String> servers);

        /** The server has been without a quorum for long, or has one again. */
        void onQuorum(Session session, boolean hasQuorum);

        void onGoAway(Session session, GoAway goAway);

        /** A server has rejected the credentials, or has ended a session for a missing permission. */
        void onDenied();

        /** The login or the stream has failed with a missing class, method or field. */
        void onIncompatibleGrpc(LinkageError cause);

        /** The session is about to deregister ephemeral instances. */
        void onDeregister(Deregister instances);

        /**
         * The session has ended; called once, and nothing afterwards.
         *
         * @param retryAfterMs the delay that the server asks for before the next attempt, or 0
         */
        void onEnd(Session session, String cause, long retryAfterMs);
    }

    /** Is called on the loop when a call beside the stream has failed. */
    @FunctionalInterface
    public interface OnFailure {

        /** Gets the status, and the delay that the server asks for before the next attempt, or 0. */
        void accept(Status status, long retryAfterMs);
    }

    private enum State {
        NEW,
        OPENING,
        READY,
        LEAVING,
        ENDED
    }

    private final EventLoop loop;
    private final ServerAddress address;
    private final ManagedChannel channel;
    private final RegistryGrpc.RegistryStub server;
    private final Login login;
    private final Owner owner;
    private final SessionStream stream;

    /** Callbacks by request id, in the order of sending; at most {@link #MAX_UNANSWERED}. */
    private final Map<Long, Consumer<Reply>> unanswered = new LinkedHashMap<>();

    private State state = State.NEW;
    private EventLoop.@Nullable Timer openTimeout;
    private long lastId;
    private Hello hello = Hello.getDefaultInstance();
    private @Nullable Welcome welcome;
    private boolean isRetired;
    private boolean hasReachedServer;
    private long awaitedId;
    private @Nullable Runnable whenAnswered;

    Session(EventLoop loop, ServerAddress address, ManagedChannel channel, ClientIdentity identity, Owner owner) {
        this.loop = loop;
        this.address = address;
        this.channel = channel;
        this.owner = owner;
        login = new Login(loop, channel, identity, this::reportCause);
        server = RegistryGrpc.newStub(channel).withCallCredentials(login.credentials());
        stream = new SessionStream(loop, this::onMessage, this::onFailure, this::onCompleted);
    }

    /**
     * Connects, logs in if needed, and sends the handshake.
     *
     * @param isRetry whether the attempt before has failed; see {@link #BUSY_TIMEOUT_MS}
     */
    void open(Hello hello, boolean isRetry) {
        assert loop.inLoop();
        this.hello = hello;
        state = State.OPENING;
        openTimeout = loop.scheduleExcludingStart(CONNECT_TIMEOUT_MS, () -> {
            if (isRetry && channel.getState(false) == ConnectivityState.READY) {
                openTimeout = loop.schedule(BUSY_TIMEOUT_MS - CONNECT_TIMEOUT_MS, () -> onTimeout(BUSY_TIMEOUT_MS));
            } else {
                onTimeout(CONNECT_TIMEOUT_MS);
            }
        });
        login.start(this::sendHello, this::end);
    }

    /** Gives the attempt up early if no server accepts the connection. One that has accepted it keeps its time. */
    void endUnlessAcceptedWithin(long timeoutMs) {
        loop.schedule(timeoutMs, () -> {
            if (state == State.OPENING && channel.getState(false) != ConnectivityState.READY) {
                onTimeout(timeoutMs);
            }
        });
    }

    private void onTimeout(long afterMs) {
        end("the handshake timed out after " + afterMs + " ms");
    }

    private void sendHello() {
        stream.open(server);
        put(ClientMessage.newBuilder().setRequestId(1).setHello(hello).build(), this::onHelloReply);
    }

    ServerAddress address() {
        return address;
    }

    /** Whether a server had accepted the connection. Known once the session has ended. */
    boolean hasReachedServer() {
        return hasReachedServer;
    }

    /** What the client has said about itself. */
    public Hello hello() {
        return hello;
    }

    /** The server's answer to the handshake; empty before it. */
    public Welcome welcome() {
        return welcome == null ? Welcome.getDefaultInstance() : welcome;
    }

    /**
     * Sends a request. No effect unless the session is ready: requests are sent again on the next session.
     *
     * @param onReply is called once, or for each part of a long list in answer to a query
     */
    public void send(ClientMessage.Builder message, Consumer<Reply> onReply) {
        assert loop.inLoop();
        if (state != State.READY) {
            return;
        }
        if (unanswered.size() >= MAX_UNANSWERED) {
            end(unanswered.size() + " requests got no response");
            return;
        }
        Deregister instances = message.getDeregister();
        boolean isPersistent = instances.hasEphemeral() && !instances.getEphemeral();
        if (message.hasDeregister() && !isPersistent && !isRetired) {
            owner.onDeregister(instances);
        }
        ClientMessage next = message.setRequestId(lastId + 1).build();
        if (next.getSerializedSize() > MAX_OUTBOUND_BYTES) {
            onReply.accept(tooLarge(next.getSerializedSize()));
            return;
        }
        if (!welcome().getAcceptsMetadataViews() && ProtoMapper.hasMetadataView(next)) {
            // That server would send all versions, and take the request for one about the view without metadata.
            onReply.accept(Reply.newBuilder()
                    .setCode(Reply.Code.CODE_UNIMPLEMENTED)
                    .setMessage("the server " + address + " cannot select instances by metadata; upgrade it to 0.10")
                    .build());
            return;
        }
        put(next, onReply);
    }

    /** Sends a receipt, unless the session no longer updates the lists. */
    public void confirm(Receipt.Builder receipt) {
        if (isInUse()) {
            stream.send(ClientMessage.newBuilder().setReceipt(receipt).build());
        }
    }

    /** Makes a unary call beside the stream. Exactly one of the callbacks is called, unless the session ends before. */
    public <Q, R> void call(
            MethodDescriptor<Q, R> method, Q request, long timeoutMs, Consumer<R> onResponse, OnFailure onFailure) {
        assert loop.inLoop();
        CallOptions options = server.getCallOptions().withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(
                channel.newCall(method, options), request, new LoopObserver<>(onResponse, onFailure));
    }

    /**
     * Opens a stream of responses beside the session's own.
     *
     * @param onEnd is called once, unless the session ends before
     * @return ends the stream; the callbacks may still be called
     */
    public <Q, R> Runnable stream(MethodDescriptor<Q, R> method, Q request, Consumer<R> onResponse, OnFailure onEnd) {
        assert loop.inLoop();
        ClientCall<Q, R> call = channel.newCall(method, server.getCallOptions());
        ClientCalls.asyncServerStreamingCall(call, request, new LoopObserver<>(onResponse, onEnd));
        return () -> call.cancel("not needed any more", null);
    }

    /** Renews the login that calls use now; null if the client has no password. */
    public @Nullable Renewal renewalOfLogin() {
        int tokenNumber = login.tokenNumber();
        return login.hasPassword() ? done -> login.onRejected(tokenNumber, done) : null;
    }

    /** Replaces one login, unless that has happened already. Loop only. */
    public interface Renewal {

        /** Tells {@code done} whether there is a newer login, unless the session ends before. */
        void attempt(Consumer<Boolean> done);
    }

    /** Passes responses to the loop. */
    private final class LoopObserver<R> implements StreamObserver<R> {

        private final Consumer<R> onResponse;
        private final OnFailure onEnd;
        private final int tokenNumber = login.tokenNumber();

        /** gRPC serializes the callbacks that use it. */
        private boolean wasAccepted;

        LoopObserver(Consumer<R> onResponse, OnFailure onEnd) {
            this.onResponse = onResponse;
            this.onEnd = onEnd;
        }

        @Override
        public void onNext(R response) {
            wasAccepted = true;
            loop.execute(() -> onResponse.accept(response));
        }

        @Override
        public void onError(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            // An accepted stream also ends like this when its login is revoked. The next attempt shows if access is
            // gone.
            if (!wasAccepted && status.getCode() == Status.Code.UNAUTHENTICATED) {
                loop.execute(() -> login.onRejected(tokenNumber, isRenewed -> onRejected(status, isRenewed)));
            } else {
                loop.execute(() -> onEnd.accept(status, Rejection.retryAfterMsOf(failure)));
            }
        }

        /** With a newer token the failure is temporary, so the caller repeats the call. */
        private void onRejected(Status status, boolean isRenewed) {
            if (isRenewed) {
                // UNAVAILABLE would mean an outage, and a read would be answered from memory.
                onEnd.accept(Status.CANCELLED.withDescription(status.getDescription()), 0);
            } else {
                owner.onDenied();
                onEnd.accept(status, 0);
            }
        }

        @Override
        public void onCompleted() {}
    }

    boolean isInUse() {
        return state == State.READY && !isRetired;
    }

    /** Runs a task later, unless the session has ended or was replaced by then. */
    void ifInUseAfter(long delayMs, Runnable task) {
        loop.schedule(delayMs, () -> {
            if (isInUse()) {
                task.run();
            }
        });
    }

    /** Runs a task when everything sent until now is answered; it replaces a task given before. */
    void whenAnswered(Runnable task) {
        awaitedId = lastId;
        whenAnswered = task;
        runIfAnswered();
    }

    /** Another session is in use: from now on this one only keeps its registrations alive. */
    void retire() {
        isRetired = true;
        unanswered.clear();
    }

    /** Closes the client's side: the server handles what was sent before, and then closes the stream. */
    void leave() {
        assert loop.inLoop();
        if (state == State.OPENING) {
            end("left");
        } else if (state == State.READY) {
            state = State.LEAVING;
            retire();
            stream.halfClose();
            loop.schedule(LEAVE_TIMEOUT_MS, () -> end("left"));
        }
    }

    private void put(ClientMessage message, Consumer<Reply> onReply) {
        lastId = message.getRequestId();
        unanswered.put(lastId, onReply);
        stream.send(message);
    }

    private void onMessage(ServerMessage message) {
        if (state == State.ENDED) {
            return;
        }
        switch (message.getBodyCase()) {
            case WELCOME -> welcome = message.getWelcome();
            case REPLY -> onReply(message.getReply());
            case SNAPSHOT, DIFF, RECEIPT_REQUEST -> {
                if (!isRetired) {
                    owner.onPush(this, message);
                }
            }
            case SERVERS -> {
                if (message.getServers().hasHasQuorum()) {
                    owner.onQuorum(this, message.getServers().getHasQuorum());
                } else {
                    owner.onServers(this, message.getServers().getServersList());
                }
            }
            case GO_AWAY -> owner.onGoAway(this, message.getGoAway());
            case BODY_NOT_SET -> {
                // A message type of a newer server, which this client does not need.
            }
        }
    }

    private void onHelloReply(Reply reply) {
        if (ProtoMapper.isDenial(reply)) {
            owner.onDenied();
        }
        if (reply.getCode() != Reply.Code.CODE_OK || welcome == null) {
            end("the server rejected the handshake: " + ProtoMapper.text(reply), reply.getRetryAfterMs());
            return;
        }
        cancelTimeout();
        state = State.READY;
        owner.onReady(this);
    }

    private void onReply(Reply reply) {
        if (reply.getCode() == Reply.Code.CODE_UNAUTHENTICATED) {
            owner.onDenied();
        }
        // A long list comes in several replies; the request is unanswered until the last one.
        Consumer<Reply> onReply = reply.getSnapshot().getMore()
                ? unanswered.get(reply.getRequestId())
                : unanswered.remove(reply.getRequestId());
        if (onReply != null) {
            onReply.accept(reply);
        }
        runIfAnswered();
    }

    private void runIfAnswered() {
        Runnable task = whenAnswered;
        if (task != null
                && (unanswered.isEmpty() || unanswered.keySet().iterator().next() > awaitedId)) {
            whenAnswered = null;
            task.run();
        }
    }

    private void onFailure(Throwable failure) {
        reportCause(failure);
        end(ConnectionError.text(failure), Rejection.retryAfterMsOf(failure));
    }

    private void reportCause(Throwable failure) {
        if (ProtoMapper.isDenial(failure)) {
            owner.onDenied();
        }
        LinkageError incompatibility = GrpcJars.incompatibility(failure);
        if (incompatibility != null) {
            owner.onIncompatibleGrpc(incompatibility);
        }
    }

    private void onCompleted() {
        end(state == State.LEAVING ? "closed by the client" : "closed by the server");
    }

    private void end(String cause) {
        end(cause, 0);
    }

    private void end(String cause, long retryAfterMs) {
        assert loop.inLoop();
        if (state == State.ENDED) {
            return;
        }
        state = State.ENDED;
        hasReachedServer = welcome != null || retryAfterMs > 0 || channel.getState(false) == ConnectivityState.READY;
        cancelTimeout();
        unanswered.clear();
        login.close();
        stream.cancel(cause);
        channel.shutdownNow();
        owner.onEnd(this, cause, retryAfterMs);
    }

    private void cancelTimeout() {
        if (openTimeout != null) {
            openTimeout.cancel();
        }
    }

    private static Reply tooLarge(int bytes) {
        return Reply.newBuilder()
                .setCode(Reply.Code.CODE_RESOURCE_EXHAUSTED)
                .setMessage(
                        "the request is too large: it has " + bytes + " bytes, and the limit is " + MAX_OUTBOUND_BYTES)
                .build();
    }
}
