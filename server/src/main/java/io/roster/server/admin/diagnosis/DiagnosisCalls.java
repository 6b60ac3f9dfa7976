// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.grpc.ServerServiceDefinition;
import io.roster.proto.v1.CheckAddressesResponse;
import io.roster.proto.v1.DiagnosisGrpc;
import io.roster.server.admin.OperatorService;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.Question;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.core.model.ServiceName;
import io.roster.server.health.probe.AddressProblem;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.roster.call.RosterContext;
import io.roster.server.security.Role;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The Diagnosis service. Thread: any. */
public final class DiagnosisCalls {

    private static final int MAX_ADDRESSES = 1_000;

    private DiagnosisCalls() {}

    /** The service with all its calls. */
    public static ServerServiceDefinition definition(RosterContext context) {
        ProtocolContext shared = context.shared();
        OperatorService operator = shared.operator();
        UnaryMethods methods = new UnaryMethods(shared, DiagnosisGrpc.getServiceDescriptor());
        FailedCalls failed = new FailedCalls(context);
        methods.waiting(DiagnosisGrpc.getWhyMethod(), context.waiting(), (request, caller) -> {
            operator.authorize(caller, "Why");
            return failed.explain(request);
        });
        Callers callers = new Callers(context);
        methods.later(DiagnosisGrpc.getListCallersMethod(), (request, caller) -> {
            ServiceName service = context.decoder().service(request.getService());
            shared.access().authorize(caller, Role.OPERATE, service, "ListCallers");
            return callers.of(service);
        });
        methods.waiting(DiagnosisGrpc.getListUnusedMethod(), context.waiting(), (request, caller) -> {
            operator.authorize(caller, "ListUnused");
            return callers.unused(request);
        });
        var addresses = new Question<>(
                operator,
                DiagnosisGrpc.getCheckAddressesMethod(),
                request -> operator.health().doctor().checkAgain().thenApply(DiagnosisCalls::message));
        methods.later(DiagnosisGrpc.getCheckAddressesMethod(), (request, caller) -> {
            operator.authorize(caller, "CheckAddresses");
            return addresses
                    .askAll(request)
                    .thenApply(answers -> CheckAddressesResponse.newBuilder()
                            .addAllAddresses(answers.byServer().values().stream()
                                    .flatMap(answer -> answer.getAddressesList().stream())
                                    .sorted(Comparator.comparing(each -> !each.getUnreachable()))
                                    .toList())
                            .setProblem(answers.problem())
                            .build());
        });
        var versions = new Question<>(
                operator,
                DiagnosisGrpc.getListClientVersionsMethod(),
                request -> CompletableFuture.supplyAsync(
                        () -> ClientVersions.of(shared.clients().after("")), context.waiting()));
        methods.later(DiagnosisGrpc.getListClientVersionsMethod(), (request, caller) -> {
            operator.authorize(caller, "ListClientVersions");
            return versions.askAll(request).thenApply(ClientVersions::sum);
        });
        return methods.service().build();
    }

    private static CheckAddressesResponse message(List<AddressProblem> problems) {
        CheckAddressesResponse.Builder answer = CheckAddressesResponse.newBuilder();
        problems.stream()
                .limit(MAX_ADDRESSES)
                .forEach(each -> answer.addAddressesBuilder()
                        .setService(NativeEncoder.ref(each.service()))
                        .setInstance(NativeEncoder.key(each.instance()))
                        .setUnreachable(each.isUnreachable())
                        .setConnectedFrom(each.connectedFrom())
                        .setLikelyIp(each.likely())
                        .setText(each.text()));
        return answer.build();
    }
}
