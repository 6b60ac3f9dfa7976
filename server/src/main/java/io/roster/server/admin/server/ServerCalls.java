// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import com.google.common.collect.Lists;
import io.roster.proto.v1.AddMemberResponse;
import io.roster.proto.v1.EndStartupGraceResponse;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RemoveMemberResponse;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.SetLogLevelResponse;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.Question;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Answers;
import io.roster.server.core.state.HeldRemovals;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of the Operator service about the server and its cluster. Thread: any. */
public final class ServerCalls {

    private ServerCalls() {}

    public static void addTo(UnaryMethods methods, AdminContext context, ServerOperations control) {
        addServer(methods, context, control);
        addMembers(methods, context, control);
    }

    private static void addServer(UnaryMethods methods, AdminContext context, ServerOperations control) {
        var summaries = new Question<>(
                context, OperatorGrpc.getGetServerMethod(), request -> total(context, control, Answers.none()));
        methods.later(OperatorGrpc.getGetServerMethod(), (request, caller) -> {
            context.authorize(caller, "GetServer");
            return request.getAllServers()
                    ? summaries.askOthers(request).thenCompose(others -> total(context, control, others))
                    : CompletableFuture.completedFuture(
                            control.summary(List.of()).build());
        });
        methods.now(
                OperatorGrpc.getEndStartupGraceMethod(),
                (request, caller) -> EndStartupGraceResponse.newBuilder()
                        .setEnded(control.endStartupGrace(caller))
                        .build());
        methods.now(
                OperatorGrpc.getSetLogLevelMethod(),
                (request, caller) -> SetLogLevelResponse.newBuilder()
                        .setPrevious(control.setLogLevel(caller, request.getLogger(), request.getLevel()))
                        .build());
    }

    /** The sum over this server and others. What all of them hold back of a lost member counts once. */
    private static CompletableFuture<ServerSummary> total(
            AdminContext context, ServerOperations control, Answers<ServerSummary> others) {
        ServerSummary.Builder total = control.summary(others.values()).setProblem(others.problem());
        if (total.getHeldRemovals() == 0) {
            return CompletableFuture.completedFuture(total.build());
        }
        return context.registry().heldRemovals().thenApply(held -> {
            var replicas = others.values().stream()
                    .mapToLong(ServerSummary::getHeldReplicas)
                    .summaryStatistics();
            replicas.accept(held.stream().mapToLong(HeldRemovals::replicas).sum());
            return total.setHeldRemovals(total.getHeldRemovals() - replicas.getSum() + replicas.getMax())
                    .setHeldReplicas(replicas.getMax())
                    .build();
        });
    }

    private static void addMembers(UnaryMethods methods, AdminContext context, ServerOperations control) {
        methods.now(
                OperatorGrpc.getListMembersMethod(),
                (request, caller) -> ListMembersResponse.newBuilder()
                        .addAllMembers(Lists.transform(control.members(caller), ServerEncoder::member))
                        .setChangeable(context.server()
                                .settings()
                                .getOrDefault("cluster-members", "")
                                .startsWith("file:"))
                        .setDurableLog(ServerEncoder.durableLog(
                                context.server().durableLog().get()))
                        .build());
        methods.later(
                OperatorGrpc.getAddMemberMethod(),
                (request, caller) -> control.changeMembers(caller, request.getMember(), true)
                        .thenApply(failed -> AddMemberResponse.newBuilder()
                                .addAllFailed(failed)
                                .build()));
        methods.later(
                OperatorGrpc.getRemoveMemberMethod(),
                (request, caller) -> control.changeMembers(caller, request.getMember(), false)
                        .thenApply(failed -> RemoveMemberResponse.newBuilder()
                                .addAllFailed(failed)
                                .build()));
        methods.empty(
                OperatorGrpc.getTransferLeaderMethod(),
                (request, caller) -> control.transferLeader(caller, request.getMember()));
        methods.empty(
                OperatorGrpc.getForgetMemberMethod(),
                (request, caller) -> control.forgetMember(caller, request.getMember()));
    }
}
