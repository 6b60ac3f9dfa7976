// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AddMemberRequest;
import io.roster.proto.v1.AddMemberResponse;
import io.roster.proto.v1.EndStartupGraceRequest;
import io.roster.proto.v1.EndStartupGraceResponse;
import io.roster.proto.v1.ForgetMemberRequest;
import io.roster.proto.v1.ForgetMemberResponse;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.ListHeldRemovalsRequest;
import io.roster.proto.v1.ListHeldRemovalsResponse;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.proto.v1.RemoveMemberRequest;
import io.roster.proto.v1.RemoveMemberResponse;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.ResolveHeldRemovalsResponse;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SetLogLevelRequest;
import io.roster.proto.v1.SetLogLevelResponse;
import io.roster.proto.v1.TransferLeaderRequest;
import io.roster.proto.v1.TransferLeaderResponse;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.operator.OperatorService;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;

/** The calls of the Operator service about the whole server and its cluster. Thread: any. */
final class ServerWideCalls {

    /** The most services that one answer about held removals contains. */
    private static final int MAX_HELD_REMOVALS = 1_000;

    private final OperatorService operator;
    private final Registry registry;
    private final NativeDecoder decoder;

    ServerWideCalls(OperatorService operator, Registry registry, NativeDecoder decoder) {
        this.operator = operator;
        this.registry = registry;
        this.decoder = decoder;
    }

    void getServer(GetServerRequest request, StreamObserver<ServerSummary> call, Caller caller) {
        UnaryReplies.answer(call, OperatorEncoder.server(operator.server(), operator.stats(caller), registry.epoch()));
    }

    void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> call, Caller caller) {
        ListMembersResponse.Builder response = ListMembersResponse.newBuilder();
        operator.members(caller).forEach(member -> response.addMembers(OperatorEncoder.member(member)));
        response.setDurableLog(OperatorEncoder.durableLog(operator.durableLog(caller)));
        UnaryReplies.answer(call, response.build());
    }

    void addMember(AddMemberRequest request, StreamObserver<AddMemberResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operator.changeMembers(caller, request.getMember(), true),
                failed -> AddMemberResponse.newBuilder().addAllFailed(failed).build());
    }

    void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operator.changeMembers(caller, request.getMember(), false),
                failed -> RemoveMemberResponse.newBuilder().addAllFailed(failed).build());
    }

    void transferLeader(TransferLeaderRequest request, StreamObserver<TransferLeaderResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operator.transferLeader(caller, request.getMember()),
                done -> TransferLeaderResponse.getDefaultInstance());
    }

    void forgetMember(ForgetMemberRequest request, StreamObserver<ForgetMemberResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operator.forgetMember(caller, request.getMember()),
                done -> ForgetMemberResponse.getDefaultInstance());
    }

    void listHeldRemovals(
            ListHeldRemovalsRequest request, StreamObserver<ListHeldRemovalsResponse> call, Caller caller) {
        ServiceName only = request.hasService() ? service(request.getService()) : null;
        UnaryReplies.answerWhen(call, operator.heldRemovals(caller, only), held -> {
            ListHeldRemovalsResponse.Builder answer =
                    ListHeldRemovalsResponse.newBuilder().setTotal(held.size());
            held.stream()
                    .limit(MAX_HELD_REMOVALS)
                    .forEach(each -> answer.addHeldRemovals(OperatorEncoder.heldRemovals(each)));
            return answer.build();
        });
    }

    void resolveHeldRemovals(
            ResolveHeldRemovalsRequest request, StreamObserver<ResolveHeldRemovalsResponse> call, Caller caller) {
        HeldRemovalsDecision decision = switch (request.getDecision()) {
            case DECISION_REMOVE -> HeldRemovalsDecision.REMOVE;
            case DECISION_KEEP -> HeldRemovalsDecision.KEEP;
            case DECISION_UNSPECIFIED, UNRECOGNIZED ->
                throw RegistryException.invalid(
                        "decision", request.getDecisionValue(), "DECISION_REMOVE or DECISION_KEEP");
        };
        operator.execute(
                caller,
                new ResolveHeldRemovals(service(request.getService()), decision),
                UnaryReplies.answering(
                        call,
                        outcome -> ResolveHeldRemovalsResponse.newBuilder()
                                .setRevision(outcome.revision())
                                .build()));
    }

    void endStartupGrace(EndStartupGraceRequest request, StreamObserver<EndStartupGraceResponse> call, Caller caller) {
        UnaryReplies.answer(
                call,
                EndStartupGraceResponse.newBuilder()
                        .setEnded(operator.endStartupGrace(caller))
                        .build());
    }

    void setLogLevel(SetLogLevelRequest request, StreamObserver<SetLogLevelResponse> call, Caller caller) {
        String previous = operator.setLogLevel(caller, request.getLogger(), request.getLevel());
        UnaryReplies.answer(
                call, SetLogLevelResponse.newBuilder().setPrevious(previous).build());
    }

    private ServiceName service(ServiceRef ref) {
        return decoder.service(ref, ServiceName.DEFAULT_NAMESPACE);
    }
}
