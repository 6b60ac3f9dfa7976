// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Lists;
import io.roster.proto.v1.InstanceCheck;
import io.roster.proto.v1.ListHealthChecksResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ProbeResult;
import io.roster.proto.v1.SetHealthResponse;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.Question;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Answers;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.health.probe.CheckView;
import io.roster.server.security.Role;
import java.util.Map;
import java.util.TreeMap;

/** The calls of the Operator service about the health of instances. Thread: any. */
public final class HealthCalls {

    private HealthCalls() {}

    public static void addTo(UnaryMethods methods, AdminContext context, HealthOperations health) {
        NativeDecoder decoder = context.decoder();
        methods.later(OperatorGrpc.getSetHealthMethod(), (request, caller) -> {
            InstanceKey key = decoder.instanceKey(request.getInstance());
            return health.setHealth(
                            caller, new SetHealth(decoder.service(request.getService()), key, request.getHealthy()))
                    .thenApply(revision ->
                            SetHealthResponse.newBuilder().setRevision(revision).build());
        });
        methods.later(OperatorGrpc.getExplainMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            InstanceKey key = decoder.instanceKey(request.getInstance());
            return health.explain(
                    caller,
                    service,
                    key,
                    decoder.view(request.getView()),
                    request.getUser(),
                    NativeDecoder.label("caller", request.getCaller(), Limits.IP_LENGTH));
        });
        var checks = new Question<>(
                context,
                OperatorGrpc.getListHealthChecksMethod(),
                request -> health.checks(decoder.service(request.getService()))
                        .thenApply(all -> ListHealthChecksResponse.newBuilder()
                                .addAllChecks(Lists.transform(all, HealthCalls::check))
                                .build()));
        methods.later(OperatorGrpc.getListHealthChecksMethod(), (request, caller) -> {
            context.access().authorize(caller, Role.OPERATE, decoder.service(request.getService()), "ListHealthChecks");
            return checks.askAll(request).thenApply(HealthCalls::merged);
        });
    }

    /** Every server knows the check of a persistent instance, but only the one that runs it has its result. */
    private static ListHealthChecksResponse merged(Answers<ListHealthChecksResponse> answers) {
        Map<InstanceKey, InstanceCheck> known = new TreeMap<>();
        Map<InstanceKey, InstanceCheck> run = new TreeMap<>();
        answers.byServer().forEach((server, answer) -> {
            for (InstanceCheck check : answer.getChecksList()) {
                var instance = check.getInstance();
                InstanceKey key = new InstanceKey(instance.getIp(), instance.getPort(), instance.getCluster());
                known.putIfAbsent(key, check);
                if (check.getCheckedBy().isEmpty()) {
                    run.putIfAbsent(key, check.toBuilder().setCheckedBy(server).build());
                }
            }
        });
        known.putAll(run);
        return ListHealthChecksResponse.newBuilder()
                .addAllChecks(known.values())
                .setProblem(answers.problem())
                .build();
    }

    private static InstanceCheck check(CheckView view) {
        InstanceCheck.Builder check = InstanceCheck.newBuilder()
                .setInstance(NativeEncoder.key(view.instance()))
                .setCheck(view.check().toString())
                .setHealthy(view.isHealthy())
                .setSinceMs(view.sinceMs())
                .setNextMs(view.nextMs())
                .setCheckedBy(view.checkedBy())
                .setSkipped(view.skipped());
        if (view.last() != null) {
            check.setLastResult(ProbeResult.newBuilder()
                    .setOutcome(
                            ProbeResult.Outcome.valueOf("OUTCOME_" + view.last().outcome()))
                    .setDetail(view.last().detail())
                    .setTookMs(view.last().tookMs())
                    .setAgoMs(view.lastAgoMs()));
        }
        return check.build();
    }
}
