// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin;

import com.google.common.collect.Lists;
import io.grpc.ServerServiceDefinition;
import io.roster.proto.v1.AddMemberResponse;
import io.roster.proto.v1.EndStartupGraceResponse;
import io.roster.proto.v1.ListHeldRemovalsResponse;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RemoveMemberResponse;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.ResolveHeldRemovalsResponse;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.SetLogLevelResponse;
import io.roster.server.admin.access.AccessCalls;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.SharedCall;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.clients.ClientCalls;
import io.roster.server.admin.diagnosis.HistoryCalls;
import io.roster.server.admin.drain.PropagationCalls;
import io.roster.server.admin.namespaces.NamespaceCalls;
import io.roster.server.admin.server.OperatorEncoder;
import io.roster.server.admin.services.ServiceCalls;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.state.HeldRemovals;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.ProtocolContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The Operator service, and its calls about the whole server and its cluster. Thread: any. */
public final class OperatorCalls {

    /** The most services that one answer about held removals contains. */
    private static final int MAX_HELD_REMOVALS = 1_000;

    private OperatorCalls() {}

    /** The service with all its calls. */
    public static ServerServiceDefinition definition(ProtocolContext shared, NativeDecoder decoder) {
        OperatorService operator = shared.operator();
        long epoch = shared.registry().epoch();
        UnaryMethods methods = new UnaryMethods(shared, OperatorGrpc.getServiceDescriptor());
        addServer(methods, operator, epoch);
        addMembers(methods, operator);
        addHeldRemovals(methods, operator, decoder);
        new ServiceCalls(operator, shared.registry(), decoder).addTo(methods);
        ClientCalls.addTo(methods, shared);
        NamespaceCalls.addTo(methods, operator, decoder);
        PropagationCalls.addTo(methods, operator.propagation(), epoch, decoder);
        HistoryCalls.addTo(methods, operator.history(), decoder);
        AccessCalls.addTo(methods, operator.accounts());
        return methods.service().build();
    }

    private static void addServer(UnaryMethods methods, OperatorService operator, long epoch) {
        var summaries = SharedCall.of(
                operator,
                OperatorGrpc.getGetServerMethod(),
                request -> CompletableFuture.completedFuture(
                        OperatorEncoder.server(operator.server(), operator.stats(), epoch)));
        methods.later(OperatorGrpc.getGetServerMethod(), (request, caller) -> {
            ServerSummary own = OperatorEncoder.server(operator.server(), operator.stats(caller), epoch);
            return summaries
                    .ask(request, request.getAllServers())
                    .thenApply(others -> others.values().stream().reduce(own, OperatorCalls::sum));
        });
        methods.now(
                OperatorGrpc.getEndStartupGraceMethod(),
                (request, caller) -> EndStartupGraceResponse.newBuilder()
                        .setEnded(operator.endStartupGrace(caller))
                        .build());
        methods.now(
                OperatorGrpc.getSetLogLevelMethod(),
                (request, caller) -> SetLogLevelResponse.newBuilder()
                        .setPrevious(operator.setLogLevel(caller, request.getLogger(), request.getLevel()))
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

    private static void addMembers(UnaryMethods methods, OperatorService operator) {
        methods.now(
                OperatorGrpc.getListMembersMethod(),
                (request, caller) -> ListMembersResponse.newBuilder()
                        .addAllMembers(Lists.transform(operator.members(caller), OperatorEncoder::member))
                        .setChangeable(operator.server()
                                .settings()
                                .getOrDefault("cluster-members", "")
                                .startsWith("file:"))
                        .setDurableLog(OperatorEncoder.durableLog(
                                operator.server().durableLog().get()))
                        .build());
        methods.later(
                OperatorGrpc.getAddMemberMethod(),
                (request, caller) -> operator.changeMembers(caller, request.getMember(), true)
                        .thenApply(failed -> AddMemberResponse.newBuilder()
                                .addAllFailed(failed)
                                .build()));
        methods.later(
                OperatorGrpc.getRemoveMemberMethod(),
                (request, caller) -> operator.changeMembers(caller, request.getMember(), false)
                        .thenApply(failed -> RemoveMemberResponse.newBuilder()
                                .addAllFailed(failed)
                                .build()));
        methods.empty(
                OperatorGrpc.getTransferLeaderMethod(),
                (request, caller) -> operator.transferLeader(caller, request.getMember()));
        methods.empty(
                OperatorGrpc.getForgetMemberMethod(),
                (request, caller) -> operator.forgetMember(caller, request.getMember()));
    }

    /** Each of these calls also has its former name. */
    private static void addHeldRemovals(UnaryMethods methods, OperatorService operator, NativeDecoder decoder) {
        for (var list : List.of(OperatorGrpc.getListHeldRemovalsMethod(), OperatorGrpc.getListHeldLossesMethod())) {
            methods.later(
                    list,
                    (request, caller) -> operator.heldRemovals(
                                    caller, request.hasService() ? decoder.service(request.getService()) : null)
                            .thenApply(OperatorCalls::held));
        }
        for (var resolve :
                List.of(OperatorGrpc.getResolveHeldRemovalsMethod(), OperatorGrpc.getResolveHeldLossMethod())) {
            methods.later(resolve, (request, caller) -> {
                HeldRemovalsDecision decision = decision(request);
                return operator.execute(
                                caller, new ResolveHeldRemovals(decoder.service(request.getService()), decision))
                        .thenApply(outcome -> ResolveHeldRemovalsResponse.newBuilder()
                                .setRevision(outcome.revision())
                                .build());
            });
        }
    }

    private static ListHeldRemovalsResponse held(List<HeldRemovals> held) {
        ListHeldRemovalsResponse.Builder answer =
                ListHeldRemovalsResponse.newBuilder().setTotal(held.size());
        held.stream()
                .limit(MAX_HELD_REMOVALS)
                .map(OperatorEncoder::heldRemovals)
                .forEach(answer::addHeldRemovals);
        return answer.build();
    }

    private static HeldRemovalsDecision decision(ResolveHeldRemovalsRequest request) {
        return switch (request.getDecision()) {
            case DECISION_REMOVE -> HeldRemovalsDecision.REMOVE;
            case DECISION_KEEP -> HeldRemovalsDecision.KEEP;
            case DECISION_UNSPECIFIED, UNRECOGNIZED ->
                throw RegistryException.invalid(
                        "decision", request.getDecisionValue(), "DECISION_REMOVE or DECISION_KEEP");
        };
    }
}
