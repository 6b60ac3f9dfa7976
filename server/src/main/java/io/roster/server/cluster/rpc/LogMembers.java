// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.proto.cluster.v1.LogStatusRequest;
import io.roster.server.client.Situation;
import io.roster.server.cluster.member.KnownMembers;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.LogPeers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Carries the calls of the durable log between the members over gRPC. Thread: any. */
public final class LogMembers extends DurableLogGrpc.DurableLogImplBase implements LogPeers {

    /**
     * A server that does not know the log of the others would return no durable data, so it gives them more time than a busy machine
     * needs. Those that do not run refuse the connection at once.
     */
    private static final long STATUS_TIMEOUT_MS = 10_000;

    private final KnownMembers known;
    private final MemberCalls calls;

    /** Null if this server keeps no durable data. */
    private final @Nullable DurableStore durable;

    private final Supplier<Situation> situation;
    private volatile @Nullable Handler handler;
    private volatile boolean isStopping;

    public LogMembers(
            KnownMembers known, MemberCalls calls, @Nullable DurableStore durable, Supplier<Situation> situation) {
        this.situation = situation;
        this.durable = durable;
        this.known = known;
        this.calls = calls;
    }

    public MemberList list() {
        return known.present().members();
    }

    @Override
    public String self() {
        return list().self().name();
    }

    @Override
    public List<String> others() {
        return list().others().stream().map(Member::name).toList();
    }

    @Override
    public int size() {
        return list().size();
    }

    @Override
    public boolean keepsCopy(String server) {
        return known.keepsCopy(server);
    }

    @Override
    public boolean areInLog() {
        return known.present().isInLog();
    }

    @Override
    public void onLogId(String id) {
        known.onLogId(id);
    }

    @Override
    public CompletableFuture<LogAnswer> call(String member, LogCall call, long timeoutMs) {
        return calls.reach(member, transport -> transport.callLog(call, timeoutMs));
    }

    @Override
    public boolean isUnreachable() {
        return situation.get().isIsolated();
    }

    @Override
    public boolean isStopping() {
        return isStopping;
    }

    public void onStopping() {
        isStopping = true;
    }

    /** Completes with the last entry of the log that a majority has; -1 if no other member that can be reached leads it. */
    CompletableFuture<Long> committed() {
        return statuses()
                .thenApply(all -> all.values().stream()
                        .mapToLong(LogStatus::getCommitted)
                        .max()
                        .orElse(-1));
    }

    /** What the members that can be reached say of their copies of the log. */
    CompletableFuture<Map<String, LogStatus>> statuses() {
        LogCall question = LogCall.newBuilder()
                .setStatus(LogStatusRequest.getDefaultInstance())
                .build();
        return calls.ask(others(), DurableLogGrpc.getCallMethod(), question, STATUS_TIMEOUT_MS)
                .thenApply(answers ->
                        answers.map((member, answer) -> answer.getStatus()).byServer());
    }

    /** See {@link Handler#onRefused}. */
    public void onRefused(String member) {
        Handler present = handler;
        if (present != null) {
            present.onRefused(member);
        }
    }

    @Override
    public void answerWith(@Nullable Handler next) {
        handler = next;
    }

    @Override
    public void call(LogCall call, StreamObserver<LogAnswer> response) {
        var unused = answer(call).whenComplete((answer, failure) -> {
            if (failure == null) {
                response.onNext(answer);
                response.onCompleted();
            } else {
                response.onError(
                        Status.UNAVAILABLE.withDescription(failure.getMessage()).asRuntimeException());
            }
        });
    }

    @Override
    public StreamObserver<LogCall> calls(StreamObserver<LogAnswer> response) {
        return LogAnswerStream.accept((ServerCallStreamObserver<LogAnswer>) response, this::answer);
    }

    private CompletableFuture<LogAnswer> answer(LogCall call) {
        Handler present = handler;
        return present == null ? answerWhileClosed(call) : present.answer(call);
    }

    private CompletableFuture<LogAnswer> answerWhileClosed(LogCall call) {
        if (call.hasStatus() && !call.getStatus().getBegins()) {
            return CompletableFuture.completedFuture(LogAnswer.newBuilder()
                    .setStatus(LogStatus.newBuilder()
                            .setHasLog(durable != null && durable.log().exists())
                            .setHadData(durable != null && durable.log().hasLostData())
                            .setVersion(FormatVersions.KNOWN.newest())
                            .setCommitted(-1))
                    .build());
        }
        if (durable != null) {
            durable.log().openForOthers();
        }
        return CompletableFuture.failedFuture(new IllegalStateException("the Raft log of " + self() + " is not open"));
    }
}
