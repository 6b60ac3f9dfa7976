// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.roster.proto.cluster.v1.Answer;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.HeldRemovalsRequest;
import io.roster.proto.cluster.v1.OperatorCall;
import io.roster.proto.cluster.v1.Question;
import io.roster.proto.cluster.v1.Subscriber;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.RemoteClients;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClient;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.push.SubscriptionView;
import io.roster.server.storage.format.StoredMapper;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Asks other members what operators want to know, and answers them. Thread: any. */
public final class OperatorQuestions implements OtherServers {
    private static final long TIMEOUT_MS = 3_000;

    private final MemberCalls calls;
    private final Membership membership;
    private final ConfigClients configClients;
    private final Map<String, Function<byte[], CompletableFuture<byte[]>>> methods = new ConcurrentHashMap<>();

    public OperatorQuestions(MemberCalls calls, Membership membership, ConfigClients configClients) {
        this.configClients = configClients;
        this.calls = calls;
        this.membership = membership;
    }

    @Override
    public CompletableFuture<Answers<byte[]>> call(String method, byte[] request) {
        return call(method, request, TIMEOUT_MS);
    }

    @Override
    public CompletableFuture<Answers<byte[]>> call(String method, byte[] request, long timeoutMs) {
        Question question = Question.newBuilder()
                .setOperatorCall(OperatorCall.newBuilder().setMethod(method).setRequest(ByteString.copyFrom(request)))
                .build();
        return calls.askAll(membership.view(), ClusterGrpc.getAskMethod(), question, timeoutMs)
                .thenApply(answers ->
                        answers.map((member, answer) -> answer.getResponse().toByteArray()));
    }

    @Override
    public void answer(String method, Function<byte[], CompletableFuture<byte[]>> own) {
        methods.put(method, own);
    }

    CompletableFuture<Iterator<Answer>> answer(OperatorCall call) {
        var own = methods.get(call.getMethod());
        return own == null
                ? CompletableFuture.failedFuture(Status.UNIMPLEMENTED.asException())
                : CompletableFuture.completedFuture(call.getRequest().toByteArray())
                        .thenCompose(own)
                        .thenApply(response -> List.of(Answer.newBuilder()
                                        .setResponse(ByteString.copyFrom(response))
                                        .build())
                                .iterator());
    }

    @Override
    public CompletableFuture<Answers<List<ListeningClient>>> listening(ConfigKey key) {
        return configClients.ofOthers(key);
    }

    @Override
    public CompletableFuture<Answers<Boolean>> awaitApplied() {
        return configClients.awaitApplied();
    }

    @Override
    public CompletableFuture<Answers<Map<String, String>>> reports(String address, @Nullable ConfigKey key) {
        return configClients.reportsOfOthers(address, key);
    }

    @Override
    public CompletableFuture<Answers<Boolean>> resolve(ResolveHeldRemovals decision) {
        HeldRemovalsRequest request = HeldRemovalsRequest.newBuilder()
                .setService(StoredMapper.name(decision.service()))
                .setRemove(decision.decision() == HeldRemovalsDecision.REMOVE)
                .build();
        return calls.askAll(membership.view(), ClusterGrpc.getResolveHeldRemovalsMethod(), request, TIMEOUT_MS)
                .thenApply(answers -> answers.map((member, result) -> result.getApplied()));
    }

    @Override
    public CompletableFuture<Answers<List<SubscriptionView>>> subscribers(ServiceName service) {
        Question question = Question.newBuilder()
                .setSubscribersOf(StoredMapper.name(service))
                .build();
        return calls.askAll(membership.view(), transport -> transport.ask(question, TIMEOUT_MS))
                .thenApply(answers -> answers.map((member, parts) -> {
                    RemoteClients home = new RemoteClients(member, heartbeat -> {});
                    return List.copyOf(Lists.transform(parts, each -> view(home, service, each.getSubscriber())));
                }));
    }

    private static SubscriptionView view(RemoteClients home, ServiceName service, Subscriber sent) {
        ClientInfo info = new ClientInfo(
                        sent.getProtocol(), sent.getAddress(), sent.getApp(), sent.getSdk(), Map.of(), 0)
                .reporting(sent.getReportedIp(), sent.getProcess());
        return new SubscriptionView(
                home.describe(sent.getClientId(), info),
                service,
                View.of(sent.getClustersList(), sent.getHealthyOnly())
                        .withMetadata(sent.getMetadataMap(), sent.getPreferMetadata()),
                sent.getSentRevision(),
                sent.getPending());
    }

    static Iterator<Answer> answers(List<SubscriptionView> own) {
        return Iterators.transform(
                own.iterator(),
                each -> Answer.newBuilder()
                        .setSubscriber(Subscriber.newBuilder()
                                .setClientId(each.client().id())
                                .setProtocol(each.client().info().protocol())
                                .setAddress(each.client().info().address())
                                .setReportedIp(each.client().info().reportedHost())
                                .setProcess(each.client().info().process())
                                .setApp(each.client().info().app())
                                .setSdk(each.client().info().sdk())
                                .addAllClusters(each.view().clusters())
                                .setHealthyOnly(each.view().healthyOnly())
                                .putAllMetadata(each.view().metadata())
                                .setPreferMetadata(each.view().prefersMetadata())
                                .setSentRevision(each.sentRevision())
                                .setPending(each.isPending()))
                        .build());
    }
}
