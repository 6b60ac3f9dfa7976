// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.services;

import io.roster.proto.v1.HeldRemovals;
import io.roster.proto.v1.ListHeldRemovalsResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.ResolveHeldRemovalsResponse;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The calls of the Operator service about suspended evictions. Thread: any. */
public final class EvictionCalls {

    /** The most services in one response. */
    private static final int MAX_HELD_REMOVALS = 1_000;

    private final AccessControl access;
    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final NativeDecoder decoder;
    private final OtherServers others;

    public EvictionCalls(
            AccessControl access,
            Registry registry,
            AuthorizedRegistry commands,
            NativeDecoder decoder,
            OtherServers others) {
        this.access = access;
        this.registry = registry;
        this.commands = commands;
        this.decoder = decoder;
        this.others = others;
    }

    /** Each of these calls also has its former name. */
    public void addTo(UnaryMethods methods) {
        var held = Question.of(others, OperatorGrpc.getListHeldRemovalsMethod(), request -> {
            ServiceName service = request.hasService() ? decoder.service(request.getService()) : null;
            return registry.heldRemovals()
                    .thenApply(all -> largest(all.stream()
                                    .filter(each ->
                                            service == null || each.service().equals(service))
                                    .map(EvictionCalls::encoded)
                                    .toList())
                            .build());
        });
        methods.later(OperatorGrpc.getListHeldRemovalsMethod(), (request, caller) -> {
            if (request.hasService()) {
                access.authorize(caller, Role.OPERATE, decoder.service(request.getService()), "ListHeldRemovals");
            } else {
                access.authorizeAll(caller, Role.OPERATE, "ListHeldRemovals");
            }
            return held.askAll(request).thenApply(EvictionCalls::merged);
        });
        methods.later(OperatorGrpc.getResolveHeldRemovalsMethod(), (request, caller) -> {
            HeldRemovalsDecision decision = decision(request);
            return resolve(caller, new ResolveHeldRemovals(decoder.service(request.getService()), decision));
        });
    }

    private static ListHeldRemovalsResponse.Builder largest(Collection<HeldRemovals> held) {
        return ListHeldRemovalsResponse.newBuilder()
                .setTotal(held.size())
                .addAllHeldRemovals(held.stream()
                        .sorted(Comparator.comparingInt(HeldRemovals::getHeld).reversed())
                        .limit(MAX_HELD_REMOVALS)
                        .toList());
    }

    private static ListHeldRemovalsResponse merged(Answers<ListHeldRemovalsResponse> answers) {
        Map<ServiceRef, HeldRemovals> byService = new LinkedHashMap<>();
        int total = 0;
        for (ListHeldRemovalsResponse answer : answers.values()) {
            answer.getHeldRemovalsList().forEach(each -> byService.merge(each.getService(), each, EvictionCalls::sum));
            total = Math.max(total, answer.getTotal());
        }
        return largest(byService.values())
                .setTotal(Math.max(total, byService.size()))
                .setProblem(answers.problem())
                .addAllSilentMembers(answers.silent())
                .build();
    }

    /** A server takes what another one holds back for alive, but both hold back the instances of a lost member. */
    private static HeldRemovals sum(HeldRemovals one, HeldRemovals other) {
        int held = one.getHeld() + other.getHeld() - Math.min(one.getHeldReplicas(), other.getHeldReplicas());
        return one.toBuilder()
                .setHeld(held)
                .setHeldReplicas(Math.max(one.getHeldReplicas(), other.getHeldReplicas()))
                .setAlive(Math.max(0, one.getAlive() + one.getHeld() - held))
                .setExpected(Math.max(one.getExpected(), other.getExpected()))
                .setKept(one.getKept() && other.getKept())
                .build();
    }

    /** Every member gets the decision, because each suspends the evictions that it would make itself. */
    private CompletableFuture<ResolveHeldRemovalsResponse> resolve(Caller caller, ResolveHeldRemovals decision) {
        ServiceName service = decision.service();
        commands.authorize(caller, ResolveHeldRemovals.class, service);
        CompletableFuture<Outcome<@Nullable Void>> here = new CompletableFuture<>();
        registry.apply(decision, here::complete);
        return here.thenCombine(others.resolve(decision), (own, answers) -> {
            RegistryException refusal = refusal(own.refusal(), answers);
            String outcome = refusal == null ? "OK" : refusal.text();
            if (answers.failed().isEmpty()) {
                access.auditOperation(caller, "ResolveHeldRemovals", service.toString(), outcome);
            } else {
                access.audit().operatedInParts(caller, "ResolveHeldRemovals", service.toString(), outcome);
            }
            Futures.rethrow(refusal);
            return ResolveHeldRemovalsResponse.newBuilder()
                    .setRevision(
                            own.isApplied()
                                    ? own.revision()
                                    : registry.snapshot(service).revision())
                    .setProblem(answers.problem())
                    .build();
        });
    }

    /** Null if the decision has taken effect: all connected servers have it, and one of them held something back. */
    private static @Nullable RegistryException refusal(@Nullable RegistryException own, Answers<Boolean> others) {
        if (!others.failed().isEmpty()) {
            return RegistryException.unavailable(
                    others.problem() + "; the other servers have applied the decision. Repeat it to reach all servers");
        }
        if (own == null || own.code() != RegistryException.Code.NOT_FOUND) {
            return own;
        }
        return others.values().contains(true) ? null : others.notFound(own.text());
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

    private static HeldRemovals encoded(io.roster.server.core.report.HeldRemovals held) {
        return HeldRemovals.newBuilder()
                .setService(NativeEncoder.ref(held.service()))
                .setExpected(held.expected())
                .setAlive(held.alive())
                .setHeld(held.held())
                .setHeldReplicas(held.replicas())
                .setKept(held.isKept())
                .build();
    }
}
