// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.roster.proto.cluster.v1.Answer;
import io.roster.proto.cluster.v1.AwaitSubscribersRequest;
import io.roster.proto.cluster.v1.CheckResult;
import io.roster.proto.cluster.v1.ClientReportsRequest;
import io.roster.proto.cluster.v1.ClientReportsResult;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.ConfirmChangesRequest;
import io.roster.proto.cluster.v1.ConfirmChangesResult;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.FormerClaimsRequest;
import io.roster.proto.cluster.v1.HeldRemovalsRequest;
import io.roster.proto.cluster.v1.HeldRemovalsResult;
import io.roster.proto.cluster.v1.ListeningClientsRequest;
import io.roster.proto.cluster.v1.ListeningClientsResult;
import io.roster.proto.cluster.v1.MemberChange;
import io.roster.proto.cluster.v1.MemberChangeResult;
import io.roster.proto.cluster.v1.ProbeAnswer;
import io.roster.proto.cluster.v1.ProbeRequest;
import io.roster.proto.cluster.v1.Question;
import io.roster.proto.cluster.v1.SubscriberReport;
import io.roster.server.cluster.replication.FeedServer;
import io.roster.server.cluster.replication.Follower;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.health.probe.ProbeResult;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;

/** Receives the calls of other members over gRPC. Thread: any. */
public final class FeedService extends ClusterGrpc.ClusterImplBase {

    /**
     * A call has about one task waiting, and members make few calls at once. If a lane is full nevertheless, the call
     * runs into its deadline. Each lane has one thread, so that the parts of a response are sent in order.
     */
    private static final int MAX_WAITING = 100_000;

    private static final Purpose REPLICAS = new Purpose("member-replicas", "replicas", 1, MAX_WAITING);
    private static final Purpose ANSWERS = new Purpose("member-answers", "responses", 1, MAX_WAITING);

    private final MemberChanges changes;
    private final MemberAgreement agreement;
    private final Membership membership;
    private final ActiveChecks checks;
    private final SubscriberReports subscribers;
    private final OperatorQuestions questions;
    private final ConfigClients configClients;
    private final Registry registry;

    /** Encodes all registrations of a member, which takes long. */
    private final Lane replicas;

    /** Sends all other responses. */
    private final Lane answers;

    /**
     * A member that has left so many bytes unread gets messages of its own until it has read them. With gRPC's default of 32
     * KiB this happens all the time under load, and then each change is encoded for each member.
     */
    private static final int UNREAD_BYTES = 1 << 20;

    /** @param checks connects to instances for other members */
    public FeedService(
            MemberChanges changes,
            MemberAgreement agreement,
            Membership membership,
            ActiveChecks checks,
            SubscriberReports subscribers,
            OperatorQuestions questions,
            ConfigClients configClients,
            Registry registry,
            Workers workers) {
        this.checks = checks;
        this.subscribers = subscribers;
        this.questions = questions;
        this.configClients = configClients;
        this.registry = registry;
        this.changes = changes;
        this.agreement = agreement;
        this.membership = membership;
        this.replicas = workers.open(REPLICAS);
        this.answers = workers.open(ANSWERS);
    }

    @Override
    public void getFormerClaims(FormerClaimsRequest request, StreamObserver<FormerClaims> response) {
        answerInParts(membership.links().answers().formerClaims(request, replicas), replicas, response);
    }

    @Override
    public void ask(Question question, StreamObserver<Answer> response) {
        if (question.hasCheckResult()) {
            CheckResult result = question.getCheckResult();
            checks.onShared(
                    StoredMapper.name(result.getService()),
                    StoredMapper.key(result.getInstance()),
                    result.getFailing());
            response.onCompleted();
        } else if (question.hasMembers()) {
            response.onNext(agreement.answer(question.getMembers()));
            response.onCompleted();
        } else if (question.hasOperatorCall()) {
            answerInParts(questions.answer(question.getOperatorCall()), answers, response);
        } else if (question.hasSubscribersOf()) {
            answerInParts(
                    subscribers
                            .own(StoredMapper.name(question.getSubscribersOf()))
                            .thenApply(OperatorQuestions::answers),
                    answers,
                    response);
        } else {
            answerInParts(membership.links().answers().answer(question, replicas), replicas, response);
        }
    }

    /** The next part is made when the caller has read the last one. */
    private static <T> void answerInParts(
            CompletableFuture<Iterator<T>> answer, Lane lane, StreamObserver<T> response) {
        ServerCallStreamObserver<T> stream = (ServerCallStreamObserver<T>) response;
        stream.setOnReadyHandler(() -> {
            var unused = answer.whenCompleteAsync(
                    (parts, failure) -> {
                        if (failure == null) {
                            send(parts, stream);
                        } else {
                            stream.onError(failure);
                        }
                    },
                    lane);
        });
    }

    private static <T> void send(Iterator<T> parts, ServerCallStreamObserver<T> stream) {
        while (stream.isReady() && !stream.isCancelled()) {
            if (!parts.hasNext()) {
                stream.onCompleted();
                return;
            }
            stream.onNext(parts.next());
        }
    }

    @Override
    public void probe(ProbeRequest request, StreamObserver<ProbeAnswer> response) {
        try {
            InstanceKey instance = registry.limits().key(request.getIp(), request.getPort(), "");
            CompletableFuture<ProbeResult> result = new CompletableFuture<>();
            checks.probe(instance, HealthCheck.parseStored(request.getCheck()), result::complete);
            answerWhen(result.thenApply(SharedChecks::answer), response);
        } catch (RegistryException invalid) {
            response.onError(
                    Status.INVALID_ARGUMENT.withDescription(invalid.text()).asRuntimeException());
        }
    }

    @Override
    public void confirmChanges(ConfirmChangesRequest request, StreamObserver<ConfirmChangesResult> response) {
        answerWhen(
                subscribers
                        .confirmed(request)
                        .thenApply(problem -> ConfirmChangesResult.newBuilder()
                                .setProblem(problem)
                                .build()),
                response);
    }

    @Override
    public void getListeningClients(ListeningClientsRequest request, StreamObserver<ListeningClientsResult> response) {
        answerWhen(configClients.ofThisServer(request), response);
    }

    @Override
    public void getClientReports(ClientReportsRequest request, StreamObserver<ClientReportsResult> response) {
        answerWhen(configClients.reportsOfThisServer(request), response);
    }

    @Override
    public void resolveHeldRemovals(HeldRemovalsRequest request, StreamObserver<HeldRemovalsResult> response) {
        var decision = request.getRemove() ? HeldRemovalsDecision.REMOVE : HeldRemovalsDecision.KEEP;
        registry.apply(new ResolveHeldRemovals(StoredMapper.name(request.getService()), decision), outcome -> {
            response.onNext(HeldRemovalsResult.newBuilder()
                    .setApplied(outcome.isApplied())
                    .build());
            response.onCompleted();
        });
    }

    @Override
    public void awaitSubscribers(AwaitSubscribersRequest request, StreamObserver<SubscriberReport> response) {
        answerWhen(subscribers.ofThisServer(request), response);
    }

    private static <T> void answerWhen(CompletableFuture<T> answer, StreamObserver<T> response) {
        var unused = answer.whenComplete((message, failure) -> {
            if (failure == null) {
                response.onNext(message);
                response.onCompleted();
            } else {
                response.onError(Status.FAILED_PRECONDITION
                        .withDescription(failure.getMessage())
                        .asRuntimeException());
            }
        });
    }

    @Override
    public void changeMembers(MemberChange change, StreamObserver<MemberChangeResult> response) {
        answerWhen(changes.applyHere(change).thenApply(done -> MemberChangeResult.getDefaultInstance()), response);
    }

    @Override
    public StreamObserver<FollowerMessage> follow(StreamObserver<FeedMessage> responses) {
        ServerCallStreamObserver<FeedMessage> stream = (ServerCallStreamObserver<FeedMessage>) responses;
        FeedServer.Call call = membership.server().open(new GrpcStream(stream), MemberPeer.current());
        stream.setOnReadyThreshold(UNREAD_BYTES);
        stream.setOnReadyHandler(call::onReady);
        stream.setOnCancelHandler(call::onEnd);
        stream.setOnCloseHandler(call::onEnd);
        return new StreamObserver<>() {
            @Override
            public void onNext(FollowerMessage message) {
                call.onMessage(message);
            }

            @Override
            public void onError(Throwable failure) {
                call.onEnd();
            }

            @Override
            public void onCompleted() {
                call.onEnd();
            }
        };
    }

    /** The responses of one call. */
    private record GrpcStream(ServerCallStreamObserver<FeedMessage> responses) implements Follower.Stream {

        @Override
        public boolean isReady() {
            return !responses.isCancelled() && responses.isReady();
        }

        @Override
        public void send(FeedMessage message) {
            if (!responses.isCancelled()) {
                responses.onNext(message);
            }
        }

        @Override
        public void end(String reason) {
            if (!responses.isCancelled()) {
                responses.onError(
                        Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException());
            }
        }
    }
}
