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
import io.roster.server.admin.api.SharedCall;
import io.roster.server.admin.api.UnaryMethods;
import java.util.concurrent.CompletableFuture;

/** The calls of the Operator service about the server and its cluster. Thread: any. */
public final class ServerCalls {

    private ServerCalls() {}

    public static void addTo(UnaryMethods methods, AdminContext context, ServerOperations control) {
        addServer(methods, context, control);
        addMembers(methods, context, control);
    }

    private static void addServer(UnaryMethods methods, AdminContext context, ServerOperations control) {
        long epoch = context.registry().epoch();
        var summaries = SharedCall.of(
                context,
                OperatorGrpc.getGetServerMethod(),
                request -> CompletableFuture.completedFuture(
                        ServerEncoder.server(context.server(), control.stats(), epoch)));
        methods.later(OperatorGrpc.getGetServerMethod(), (request, caller) -> {
            ServerSummary own = ServerEncoder.server(context.server(), control.stats(caller), epoch);
            return summaries
                    .ask(request, request.getAllServers())
                    .thenApply(others -> others.values().stream().reduce(own, ServerCalls::sum));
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

    /** Each server has all services and instances, so these are not added. */
    private static ServerSummary sum(ServerSummary own, ServerSummary other) {
        return own.toBuilder()
                .setServers(own.getServers() + 1)
                .setClients(own.getClients() + other.getClients())
                .setStreams(own.getStreams() + other.getStreams())
                .setConnections(own.getConnections() + other.getConnections())
                .setSubscriptions(own.getSubscriptions() + other.getSubscriptions())
                .setHeartbeats(own.getHeartbeats() + other.getHeartbeats())
                .setConfirmedDeregistrations(own.getConfirmedDeregistrations() + other.getConfirmedDeregistrations())
                .setUnconfirmedDeregistrations(
                        own.getUnconfirmedDeregistrations() + other.getUnconfirmedDeregistrations())
                .setRejectedCommands(own.getRejectedCommands() + other.getRejectedCommands())
                .setRejectedStreams(own.getRejectedStreams() + other.getRejectedStreams())
                .setRejectedConnections(own.getRejectedConnections() + other.getRejectedConnections())
                .setSlowConsumers(own.getSlowConsumers() + other.getSlowConsumers())
                .addAllPlainTextClients(other.getPlainTextClientsList().stream()
                        .filter(host -> !own.getPlainTextClientsList().contains(host))
                        .toList())
                .build();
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
