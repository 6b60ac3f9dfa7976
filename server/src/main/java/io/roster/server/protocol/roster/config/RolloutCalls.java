// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.rollout.RolloutStatus;
import io.roster.server.admin.rollout.Rollouts;
import io.roster.server.admin.rollout.Steps;
import io.roster.server.config.ConfigKey;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.RosterContext;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * The calls of the Config service about rollouts. Thread: any.
 *
 * @param publish the call Publish
 */
record RolloutCalls(
        RosterContext context,
        Rollouts rollouts,
        BiFunction<PublishConfigRequest, Caller, CompletableFuture<PublishConfigResponse>> publish) {

    void addTo(UnaryMethods methods) {
        methods.waiting(ConfigGrpc.getStartRolloutMethod(), context.waiting(), this::start);
        methods.now(
                ConfigGrpc.getGetRolloutMethod(),
                (request, caller) -> message(rollouts.status(key(caller, request.getKey(), "GetRollout"))));
        methods.waiting(ConfigGrpc.getEndRolloutMethod(), context.waiting(), (request, caller) -> {
            ConfigKey key = key(caller, request.getKey(), "EndRollout");
            RolloutStatus ended = rollouts.end(caller, key, request.getFinish());
            context.shared().access().auditOperation(caller, "Config.EndRollout", key.toString(), "OK");
            return message(ended);
        });
    }

    private ConfigKey key(Caller caller, io.roster.proto.v1.ConfigKey given, String action) {
        ConfigKey key = ConfigCalls.key(given, context.decoder());
        context.shared().operator().configs().authorize(caller, Role.OPERATE, key, "Config." + action);
        return key;
    }

    private Rollout start(StartRolloutRequest request, Caller caller) {
        PublishConfigRequest given = request.getPublish();
        ConfigKey key = key(caller, given.getKey(), "StartRollout");
        if (!given.getGray().isEmpty() || given.hasRule() || given.hasExpectedRevision() || given.getCheckOnly()) {
            throw RegistryException.invalid(
                    "publish", "a field for other publications", "no gray, rule, expected_revision or check_only");
        }
        Steps steps = Steps.of(request.getSteps());
        return message(rollouts.start(
                key,
                steps,
                rule -> publish.apply(
                        given.toBuilder()
                                .setGray(steps.gray())
                                .setRule(ConfigEncoder.rule(rule))
                                .setExpectedRevision(0)
                                .build(),
                        caller)));
    }

    private static Rollout message(RolloutStatus status) {
        return Rollout.newBuilder()
                .setState(Rollout.State.valueOf("STATE_" + status.state()))
                .setSteps(status.steps())
                .setReason(status.reason())
                .setPercent(status.percent())
                .setPrograms(status.programs())
                .setReached(status.reached())
                .setHealthyMs(status.healthyMs())
                .setStepMs(status.stepMs())
                .build();
    }
}
