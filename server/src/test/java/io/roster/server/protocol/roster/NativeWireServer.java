// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.NativeFeature;
import io.roster.server.SharedParts;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.fixture.BearerToken;
import io.roster.server.fixture.GrpcCleanup;
import io.roster.server.fixture.TestNode;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.text.Sentence;
import io.roster.server.transport.grpc.AuthInterceptors;
import io.roster.server.transport.grpc.ConnectRateLimiter;
import io.roster.server.transport.grpc.StreamLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A server for the native protocol on manual event loops. A call returns when all commands that follow from it have
 * run. It uses no other threads.
 */
final class NativeWireServer implements AutoCloseable {

    static final int MAX_MESSAGE_BYTES = 100_000;
    static final long MAX_GRACE_MS = 60_000;
    static final int MAX_STREAMS = 10;

    /** 1,000 subscriptions and 5 instances per client, 1,000 characters of metadata. */
    static final Limits LIMITS = new Limits(
            64,
            128,
            512,
            64,
            1_000,
            5,
            1_000,
            5_000,
            100,
            new OverrideLimits(10, 60_000),
            MemoryLimits.NONE,
            SelfPreservationLimits.DEFAULT,
            HeartbeatLimits.DEFAULT,
            CheckedNetworks.REMOTE);

    private final TestNode node;
    private final NativeServices services;
    private final GrpcCleanup cleanup = new GrpcCleanup();
    private final ManagedChannel channel;

    /** The thread that has sent the server's latest message. The client may get it on another one. */
    private volatile String lastSender = "";

    NativeWireServer() {
        this(1);
    }

    /** Assigns new streams to the loops in turn. */
    NativeWireServer(int loops) {
        this(loops, 0, AccessControl.off());
    }

    /** A server with a startup grace. */
    static NativeWireServer settling(long startupGraceMs) {
        return new NativeWireServer(2, startupGraceMs, AccessControl.off());
    }

    /** A server with access control. */
    static NativeWireServer secured(AccessControl access) {
        return new NativeWireServer(2, 0, access);
    }

    /** A server with access control on an existing node. */
    static NativeWireServer secured(TestNode node, AccessControl access) {
        return new NativeWireServer(node, access);
    }

    private NativeWireServer(int loops, long startupGraceMs, AccessControl access) {
        this(new TestNode(loops, LIMITS, startupGraceMs), access);
    }

    /** A server without authentication on an existing node. */
    NativeWireServer(TestNode node) {
        this(node, AccessControl.off());
    }

    private NativeWireServer(TestNode node, AccessControl access) {
        this.node = node;
        String name = InProcessServerBuilder.generateName();
        StreamLimits streams = new StreamLimits(
                MAX_STREAMS, 1_000, new ConnectRateLimiter(1_000_000, System::nanoTime), Integer.MAX_VALUE);
        SharedParts parts = node.parts(access, streams);
        services = NativeFeature.of(node.node(), parts, MAX_GRACE_MS, MAX_MESSAGE_BYTES, true, instance -> false);
        InProcessServerBuilder builder =
                InProcessServerBuilder.forName(name).directExecutor().maxInboundMessageSize(64 << 20);
        Stream.of(
                        services,
                        node.operator(parts)
                                .calls(
                                        service -> Sentence.EMPTY,
                                        service -> CompletableFuture.completedFuture(Sentence.EMPTY),
                                        namespace -> false))
                .flatMap(feature -> feature.definitions().stream())
                .forEach(service -> builder.addService(AuthInterceptors.before(service, access)));
        builder.addStreamTracerFactory(new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new ServerStreamTracer() {
                    @Override
                    public void outboundMessage(int number) {
                        lastSender = Thread.currentThread().getName();
                    }
                };
            }
        });

        try {
            cleanup.register(builder.build().start());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        channel = cleanup.register(InProcessChannelBuilder.forName(name)
                .directExecutor()
                .maxInboundMessageSize(64 << 20)
                .build());
    }

    TestNode node() {
        return node;
    }

    /** Opens a stream without a handshake. */
    TestStream connects() {
        TestStream stream = new TestStream(node, channel.newCall(RegistryGrpc.getConnectMethod(), CallOptions.DEFAULT));
        node.settle();
        return stream;
    }

    /** Opens a stream that reads only when the test asks for it. */
    TestStream connectsWithoutReading() {
        return new TestStream(node, channel.newCall(RegistryGrpc.getConnectMethod(), CallOptions.DEFAULT), 0);
    }

    RawStream connectsRaw() {
        return new RawStream(node, channel);
    }

    /** Opens a stream with a handshake. */
    TestStream greets(ClientKind kind) {
        TestStream stream = connects();
        stream.hello(kind);
        return stream;
    }

    /** Opens a stream with this token and a handshake. */
    TestStream greets(ApiToken token) {
        TestStream stream = new TestStream(
                node, BearerToken.of(token, channel).newCall(RegistryGrpc.getConnectMethod(), CallOptions.DEFAULT));
        stream.hello(ClientKind.CLIENT_KIND_CONNECTION);
        return stream;
    }

    /** Opens a stream with a handshake that requests a grace period. */
    TestStream greets(long graceMs) {
        TestStream stream = connects();
        stream.requestOk(ClientMessages.hello(graceMs, ByteString.EMPTY));
        return stream;
    }

    /** Opens a stream that resumes the session of an earlier one. */
    TestStream returns(long graceMs, TestStream before) {
        TestStream stream = connects();
        stream.requestOk(ClientMessages.hello(graceMs, before.welcome().getSession()));
        return stream;
    }

    ReceivedMessages<ServerMessage> watches(WatchRequest request) {
        return watches(channel, request);
    }

    ReceivedMessages<ServerMessage> watches(ApiToken token, WatchRequest request) {
        return watches(BearerToken.of(token, channel), request);
    }

    private ReceivedMessages<ServerMessage> watches(Channel as, WatchRequest request) {
        return receives(as, RegistryGrpc.getWatchMethod(), request);
    }

    /** Makes a call with one request and any number of messages. */
    <Q, R> ReceivedMessages<R> receives(MethodDescriptor<Q, R> method, Q request) {
        return receives(channel, method, request);
    }

    <Q, R> ReceivedMessages<R> receives(ApiToken token, MethodDescriptor<Q, R> method, Q request) {
        return receives(BearerToken.of(token, channel), method, request);
    }

    private <Q, R> ReceivedMessages<R> receives(Channel as, MethodDescriptor<Q, R> method, Q request) {
        ReceivedMessages<R> received = new ReceivedMessages<>(ReceivedMessages.EVERYTHING);
        ClientCalls.asyncServerStreamingCall(as.newCall(method, CallOptions.DEFAULT), request, received);
        node.settle();
        return received;
    }

    /** Makes a unary call. */
    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return answer(start(method, request));
    }

    /**
     * The thread that does the work of a unary call. If it is done before the calling thread asks for the result, the caller sends the
     * answer; then the call is repeated.
     */
    <Q, R> String answeringThread(MethodDescriptor<Q, R> method, Q request) {
        int attempts = 0;
        do {
            var unused = ClientCalls.blockingUnaryCall(
                    channel, method, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS), request);
        } while (lastSender.equals(Thread.currentThread().getName()) && ++attempts < 10_000);
        return lastSender;
    }

    /** Makes a unary call that the server may answer later. */
    <Q, R> Future<R> start(MethodDescriptor<Q, R> method, Q request) {
        return start(channel, method, request);
    }

    <Q, R> Future<R> start(ApiToken token, MethodDescriptor<Q, R> method, Q request) {
        return start(BearerToken.of(token, channel), method, request);
    }

    private <Q, R> Future<R> start(Channel as, MethodDescriptor<Q, R> method, Q request) {
        Future<R> answer = ClientCalls.futureUnaryCall(as.newCall(method, CallOptions.DEFAULT), request);
        node.settle();
        return answer;
    }

    /** The answer to a call; fails if there is none yet. */
    static <R> R answer(Future<R> answer) {
        if (!answer.isDone()) {
            throw new AssertionError("a call was not answered");
        }
        try {
            return answer.get();
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof StatusRuntimeException refusal) {
                throw refusal;
            }
            throw new AssertionError(failure);
        } catch (InterruptedException interruption) {
            throw new AssertionError(interruption);
        }
    }

    void goAway(GoAway reason) {
        services.goAway(reason);
        node.settle();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        node.settle();
        cleanup.close();
    }

    /** Runs what a member does each second. */
    void balance() {
        services.balance(0);
        node.settle();
    }

    /** Asks one client to move to another member. */
    void askToLeave() {
        services.balance(1);
        node.settle();
    }

    boolean awaitsLeavingClients() {
        return services.awaitsLeavingClients();
    }

    /** Starts a call whose client has not closed its side, and reads so many messages. */
    <Q, R> ReceivedMessages<R> sends(MethodDescriptor<Q, R> method, Q request, int room) {
        ReceivedMessages<R> received = new ReceivedMessages<>(room);
        MethodDescriptor<Q, R> streaming = method.toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        ClientCalls.asyncBidiStreamingCall(channel.newCall(streaming, CallOptions.DEFAULT), received)
                .onNext(request);
        node.settle();
        return received;
    }
}
