// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import com.google.common.collect.Lists;
import io.roster.proto.v1.AddMemberResponse;
import io.roster.proto.v1.CheckMemberChangeResponse;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RemoveMemberResponse;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.MemberEffect;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Members.Change;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.raft.DurableLogView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The calls of the Operator service about the members of the cluster. Thread: any. */
public final class MembershipCalls {

    private final AccessControl access;
    private final Members members;
    private final Supplier<DurableLogView> durableLog;

    public MembershipCalls(AccessControl access, Members members, Supplier<DurableLogView> durableLog) {
        this.access = access;
        this.members = members;
        this.durableLog = durableLog;
    }

    public void addTo(UnaryMethods methods) {
        methods.now(OperatorGrpc.getListMembersMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "ListMembers");
            return ListMembersResponse.newBuilder()
                    .addAllMembers(Lists.transform(members.all(), ServerEncoder::member))
                    .setChangeable(members.areChangeable())
                    .setDurableLog(ServerEncoder.durableLog(durableLog.get()))
                    .build();
        });
        methods.later(
                OperatorGrpc.getAddMemberMethod(),
                (request, caller) -> change(caller, "AddMember", request.getMember(), Change.ADD)
                        .thenApply(effect -> AddMemberResponse.newBuilder()
                                .addAllFailed(effect.failed())
                                .setEffect(ServerEncoder.effect(effect))
                                .build()));
        methods.later(
                OperatorGrpc.getRemoveMemberMethod(),
                (request, caller) -> change(caller, "RemoveMember", request.getMember(), Change.REMOVE)
                        .thenApply(effect -> RemoveMemberResponse.newBuilder()
                                .addAllFailed(effect.failed())
                                .setEffect(ServerEncoder.effect(effect))
                                .build()));
        methods.later(OperatorGrpc.getCheckMemberChangeMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "ChangeMembers");
            return members.check(request.getMember(), request.getRemove() ? Change.REMOVE : Change.ADD)
                    .thenApply(effect -> CheckMemberChangeResponse.newBuilder()
                            .setEffect(ServerEncoder.effect(effect))
                            .build());
        });
        methods.empty(
                OperatorGrpc.getTransferLeaderMethod(),
                (request, caller) -> audited(
                        caller,
                        "TransferLeader",
                        "TransferLeader",
                        request.getMember(),
                        members::lead,
                        done -> List.of()));
        methods.empty(
                OperatorGrpc.getForgetMemberMethod(),
                (request, caller) -> audited(
                        caller,
                        "ForgetMember",
                        "ForgetMember",
                        request.getMember(),
                        members::forget,
                        done -> List.of()));
    }

    private CompletableFuture<MemberEffect> change(Caller caller, String action, String member, Change change) {
        return audited(
                caller, "ChangeMembers", action, member, name -> members.change(name, change), MemberEffect::failed);
    }

    /**
     * Authorizes a change of a member, and records its request and its outcome. A denial has another name.
     *
     * @param failedIn the members that have not made the change
     */
    private <T> CompletableFuture<T> audited(
            Caller caller,
            String denied,
            String action,
            String member,
            Function<String, CompletableFuture<T>> change,
            Function<T, List<String>> failedIn) {
        access.authorizeAll(caller, Role.OPERATE, denied);
        access.auditOperation(caller, action, member, "requested");
        return CompletableFuture.completedFuture(member).thenCompose(change).whenComplete((result, failure) -> {
            List<String> failed = failure == null ? failedIn.apply(result) : List.of();
            if (failed.isEmpty()) {
                access.auditOperation(caller, action, member, AuditLog.outcome(failure));
            } else {
                access.audit().operatedInParts(caller, action, member, "failed on " + String.join(", ", failed));
            }
        });
    }
}
