// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.services;

import io.roster.proto.v1.ListHeldRemovalsResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.ResolveHeldRemovalsResponse;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.state.HeldRemovals;
import io.roster.server.outcome.RegistryException;
import java.util.List;

/** The calls of the Operator service about suspended evictions. Thread: any. */
public final class EvictionCalls {

    /** The most services in one response. */
    private static final int MAX_HELD_REMOVALS = 1_000;

    private EvictionCalls() {}

    /** Each of these calls also has its former name. */
    public static void addTo(UnaryMethods methods, AdminContext context, ServiceOperations services) {
        NativeDecoder decoder = context.decoder();
        for (var list : List.of(OperatorGrpc.getListHeldRemovalsMethod(), OperatorGrpc.getListHeldLossesMethod())) {
            methods.later(
                    list,
                    (request, caller) -> services.heldRemovals(
                                    caller, request.hasService() ? decoder.service(request.getService()) : null)
                            .thenApply(EvictionCalls::held));
        }
        for (var resolve :
                List.of(OperatorGrpc.getResolveHeldRemovalsMethod(), OperatorGrpc.getResolveHeldLossMethod())) {
            methods.later(resolve, (request, caller) -> {
                HeldRemovalsDecision decision = decision(request);
                return context.execute(caller, new ResolveHeldRemovals(decoder.service(request.getService()), decision))
                        .thenApply(outcome -> ResolveHeldRemovalsResponse.newBuilder()
                                .setRevision(outcome.revision())
                                .build());
            });
        }
    }

    private static ListHeldRemovalsResponse held(List<HeldRemovals> held) {
        ListHeldRemovalsResponse.Builder answer =
                ListHeldRemovalsResponse.newBuilder().setTotal(held.size());
        held.stream().limit(MAX_HELD_REMOVALS).map(EvictionCalls::heldRemovals).forEach(answer::addHeldRemovals);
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

    private static io.roster.proto.v1.HeldRemovals heldRemovals(HeldRemovals held) {
        return io.roster.proto.v1.HeldRemovals.newBuilder()
                .setService(NativeEncoder.ref(held.service()))
                .setExpected(held.expected())
                .setAlive(held.alive())
                .setHeld(held.held())
                .setKept(held.isKept())
                .build();
    }
}
