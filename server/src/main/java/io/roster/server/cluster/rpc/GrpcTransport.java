// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import com.google.common.base.Throwables;
import com.google.common.collect.EvictingQueue;
import com.google.common.net.InetAddresses;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.roster.proto.cluster.v1.Answer;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.proto.cluster.v1.LogStatusRequest;
import io.roster.proto.cluster.v1.Question;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.OldRelease;
import io.roster.server.cluster.replication.MemberTransport;
import io.roster.server.shared.HostResolver;
import io.roster.server.text.Text;
import io.roster.server.transport.netty.ConnectFailure;
import io.roster.server.transport.netty.NettyEventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Opens calls to another member over gRPC. Thread: any. */
public final class GrpcTransport implements MemberTransport {

    /** Messages of one call that wait to be applied. */
    private static final int WINDOW = 64;

    /** Enough for 500 instances, the most in one message, with about 130 KB each. */
    static final int MAX_MESSAGE_BYTES = 64 << 20;

    private static final Set<Status.Code> REJECTIONS =
            Set.of(Status.Code.FAILED_PRECONDITION, Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

    /** An old address of a member may lose all packets. The system would try it for much longer. */
    private static final int CONNECT_TIMEOUT_MS = 1_000;

    /** The time between two attempts to open a {@link LogCallStream}. */
    private static final long STREAM_RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /** How long a member may take to report its format version. The first call on a busy machine needs seconds. */
    private static final long VERSION_TIMEOUT_MS = 10_000;

    private static final LogCall STATUS = LogCall.newBuilder()
            .setStatus(LogStatusRequest.getDefaultInstance())
            .build();

    private final Member member;
    private final NettyEventLoops loops;
    private final @Nullable SslContext tls;
    private final ReleaseCheck releases;
    private final List<ClientInterceptor> interceptors;
    private volatile ManagedChannel channel;

    /** Where the member has called from last. Guarded by this, like all fields below. */
    private CallerAddresses.@Nullable Run known;

    /** Its recent runs, whose calls may still arrive late. */
    private final Queue<CallerAddresses.Run> runs = EvictingQueue.create(8);

    /** Whether its latest run has another address than before, which DNS may not have yet. */
    private boolean hasMoved;

    private boolean usesName = true;
    private @Nullable LogCallStream logCalls;
    private long nextStreamNs = System.nanoTime();

    /** @param tls null for plain text */
    GrpcTransport(
            Member member,
            NettyEventLoops loops,
            @Nullable SslContext tls,
            ReleaseCheck releases,
            List<ClientInterceptor> interceptors) {
        this.member = member;
        this.loops = loops;
        this.tls = tls;
        this.releases = releases;
        this.interceptors = interceptors;
        this.channel = connect(member.host());
    }

    private ManagedChannel connect(String host) {
        NettyChannelBuilder builder = HostResolver.channelTo(host, member.port(), tls != null)
                // The JVM's HTTPS proxy is meant for outside services, such as an OIDC provider.
                .proxyDetector(address -> null)
                .eventLoopGroup(loops.group())
                .channelFactory(loops::newGrpcConnection)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .directExecutor()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                // The first one is nearest to the channel.
                .intercept(new IdleRaceGuard())
                .intercept(interceptors);
        if (!host.equals(member.host())) {
            // The certificate must have its name all the same.
            builder.overrideAuthority(Text.address(member.host(), member.port()));
        }
        return (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
    }

    /** The member has called this server. If it has started at another address, calls go there at once. */
    synchronized void onCall(CallerAddresses.Run run) {
        CallerAddresses.Run before = known;
        // A run that is not known is the latest one. Its start says nothing, because its clock may be behind.
        if (!runs.contains(run)) {
            runs.add(run);
            known = run;
            if (before != null
                    && !before.address().equals(run.address())
                    && !InetAddresses.isInetAddress(member.host())) {
                hasMoved = true;
                use(run.address());
            }
            // It may have started with another release.
            loops.group().execute(() -> {
                var unused = askVersion();
            });
        }
    }

    private synchronized void use(String host) {
        ManagedChannel former = channel;
        if (!former.isShutdown()) {
            usesName = host.equals(member.host());
            channel = connect(host);
            former.shutdownNow();
        }
    }

    @Override
    public MemberTransport.Call open(MemberTransport.Receiver receiver) {
        // The link waits between its attempts, so gRPC need not do so.
        channel.resetConnectBackoff();
        if (releases.isRejected(member.name())) {
            var unused = askVersion();
            receiver.onEnd(OldRelease.rejection(member.name()), MemberTransport.Ending.UNKNOWN);
            return new EndedCall();
        }
        GrpcCall call = new GrpcCall(receiver);
        ClusterGrpc.newStub(channel).follow(call);
        return call;
    }

    /** Completes when the {@link ReleaseCheck} knows the member's format version, or the member has not told it. Never fails. */
    CompletableFuture<?> askVersion() {
        return callLog(STATUS, VERSION_TIMEOUT_MS).handle((answer, failure) -> member);
    }

    /** The name is looked up again. For a member that has moved, its name and its last address take turns. */
    @Override
    public synchronized void reconnect() {
        if (hasMoved && known != null) {
            use(usesName ? known.address() : member.host());
        } else {
            channel.enterIdle();
            if (logCalls != null) {
                // It would stay on the former connection.
                logCalls.cancel("the member is connected again");
            }
        }
    }

    /** Makes a call of the durable log. The frequent ones share a stream as soon as there is one. */
    CompletableFuture<LogAnswer> callLog(LogCall call, long timeoutMs) {
        // A member that has just started must not get entries that its release cannot apply.
        return call.hasStatus() || releases.isKnown(member.name())
                ? sendToLog(call, timeoutMs)
                : sendToLog(STATUS, timeoutMs).thenCompose(accepted -> sendToLog(call, timeoutMs));
    }

    private CompletableFuture<LogAnswer> sendToLog(LogCall call, long timeoutMs) {
        boolean isFrequent = call.hasAppend() || call.hasWrite();
        CompletableFuture<LogAnswer> answer =
                isFrequent && !releases.isRejected(member.name()) ? logCalls().call(call, timeoutMs) : null;
        return answer != null
                ? answer
                : call(DurableLogGrpc.getCallMethod(), call, timeoutMs).thenApply(parts -> parts.get(0));
    }

    private synchronized LogCallStream logCalls() {
        if (logCalls == null || (logCalls.hasEnded() && System.nanoTime() - nextStreamNs > 0)) {
            nextStreamNs = System.nanoTime() + STREAM_RETRY_NS;
            logCalls = LogCallStream.open(channel);
        }
        return logCalls;
    }

    /** Makes a call and collects the parts of its answer. A member of an old release counts as down. */
    <Q, A> CompletableFuture<List<A>> call(MethodDescriptor<Q, A> method, Q question, long timeoutMs) {
        if (question instanceof LogCall log && log.hasStatus()) {
            return callWithProof(method, question, timeoutMs).whenComplete((parts, failure) -> {
                if (failure != null) {
                    releases.onFailure(member.name(), failure);
                } else if (parts.get(0) instanceof LogAnswer answer && answer.hasStatus()) {
                    onStatus(answer.getStatus());
                }
            });
        }
        return releases.isRejected(member.name())
                ? CompletableFuture.failedFuture(rejection())
                : callWithProof(method, question, timeoutMs);
    }

    /** Throws if the status is of an old release. */
    private void onStatus(LogStatus status) {
        boolean wasRejected = releases.isRejected(member.name());
        releases.onVersion(member.name(), status.getVersion());
        if (releases.isRejected(member.name())) {
            if (!wasRejected) {
                endOpenCalls();
            }
            throw rejection();
        }
    }

    private synchronized void endOpenCalls() {
        use(usesName || known == null ? member.host() : known.address());
    }

    private StatusRuntimeException rejection() {
        return Status.UNAVAILABLE
                .withDescription(OldRelease.rejection(member.name()))
                .asRuntimeException();
    }

    /** Repeats a call if the member needs a new proof; see {@link KeyProofs}. */
    private <Q, A> CompletableFuture<List<A>> callWithProof(MethodDescriptor<Q, A> method, Q question, long timeoutMs) {
        return callOnce(method, question, timeoutMs)
                .exceptionallyCompose(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNAUTHENTICATED
                        ? callOnce(method, question, timeoutMs)
                        : CompletableFuture.failedFuture(failure));
    }

    private <Q, A> CompletableFuture<List<A>> callOnce(MethodDescriptor<Q, A> method, Q question, long timeoutMs) {
        Answers<A> answers = new Answers<>(new ArrayList<>(), new CompletableFuture<>());
        ClientCall<Q, A> call =
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS));
        if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            ClientCalls.asyncUnaryCall(call, question, answers);
        } else {
            ClientCalls.asyncServerStreamingCall(call, question, answers);
        }
        return answers.all;
    }

    @Override
    public CompletableFuture<List<Answer>> ask(Question question, long timeoutMs) {
        return call(ClusterGrpc.getAskMethod(), question, timeoutMs);
    }

    /** Collects the answers to a call. */
    private record Answers<T>(List<T> received, CompletableFuture<List<T>> all) implements StreamObserver<T> {

        @Override
        public void onNext(T answer) {
            received.add(answer);
        }

        @Override
        public void onError(Throwable failure) {
            all.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            all.complete(received);
        }
    }

    /** A call that was never made. */
    private record EndedCall() implements MemberTransport.Call {
        @Override
        public void send(FollowerMessage message) {}

        @Override
        public void requestOne() {}

        @Override
        public void cancel(String reason) {}
    }

    /** One call, on gRPC's side. */
    private static final class GrpcCall
            implements MemberTransport.Call, ClientResponseObserver<FollowerMessage, FeedMessage> {

        private final MemberTransport.Receiver receiver;

        @SuppressWarnings("NullAway.Init") // gRPC calls beforeStart before it returns the call.
        private ClientCallStreamObserver<FollowerMessage> requests;

        GrpcCall(MemberTransport.Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<FollowerMessage> stream) {
            requests = stream;
            stream.disableAutoRequestWithInitial(WINDOW);
        }

        @Override
        public void onNext(FeedMessage message) {
            receiver.onMessage(message);
        }

        @Override
        public void onError(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            // Below the first line, gRPC lists its handlers.
            String reason = status.getDescription() == null
                    ? status.getCode().toString()
                    : status.getDescription().lines().findFirst().orElse("") + cause(status.getCause());
            MemberTransport.Ending ending = ending(status);
            receiver.onEnd(inPlainWords(reason, ending), ending);
        }

        private static MemberTransport.Ending ending(Status status) {
            return switch (ConnectFailure.of(status.getCause())) {
                case REFUSED -> MemberTransport.Ending.ENDED;
                case TIMEOUT, NO_ROUTE -> MemberTransport.Ending.UNREACHABLE;
                case RESET, LOCAL, OTHER -> endingOfAcceptedCall(status);
            };
        }

        private static MemberTransport.Ending endingOfAcceptedCall(Status status) {
            if (REJECTIONS.contains(status.getCode())) {
                return MemberTransport.Ending.REJECTED;
            }
            return Throwables.getCausalChain(status.asException()).stream().anyMatch(SSLException.class::isInstance)
                    ? MemberTransport.Ending.UNTRUSTED
                    : MemberTransport.Ending.UNKNOWN;
        }

        /** The two usual reasons are that a member has not started yet, and that it stops. */
        private static String inPlainWords(String reason, MemberTransport.Ending ending) {
            if (ending == MemberTransport.Ending.ENDED) {
                return "Connection refused. It is not running, or has a different cluster port";
            }
            return reason.matches("RST_STREAM .*CANCEL") ? "it has closed the connection" : reason;
        }

        /** TLS gives the reason, such as a certificate that has expired, only in the last cause. */
        private static String cause(@Nullable Throwable first) {
            Throwable last = first;
            while (last != null && last.getCause() != null) {
                last = last.getCause();
            }
            return last == null ? "" : " (" + last.getClass().getSimpleName() + ": " + last.getMessage() + ')';
        }

        @Override
        public void onCompleted() {
            receiver.onEnd("it has closed the connection", MemberTransport.Ending.UNKNOWN);
        }

        @Override
        public void send(FollowerMessage message) {
            requests.onNext(message);
        }

        @Override
        public void requestOne() {
            requests.request(1);
        }

        @Override
        public void cancel(String reason) {
            requests.cancel(reason, null);
        }
    }

    boolean isClosed() {
        return channel.isShutdown();
    }

    @Override
    public synchronized void close() {
        channel.shutdownNow();
    }
}
