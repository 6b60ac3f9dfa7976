// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.rollout.RolloutStatus;
import io.roster.server.admin.rollout.Rollouts;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Steps;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.RosterContext;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.util.List;

/**
 * The calls of the Config service about rollouts. Thread: any.
 */
record RolloutCalls(RosterContext context, Rollouts rollouts) {

    void addTo(UnaryMethods methods) {
        methods.waiting(ConfigGrpc.getStartRolloutMethod(), context.waiting(), this::start);
        methods.now(
                ConfigGrpc.getGetRolloutMethod(),
                (request, caller) -> message(rollouts.status(key(caller, request.getKey(), "GetRollout"))));
        methods.waiting(ConfigGrpc.getEndRolloutMethod(), context.waiting(), (request, caller) -> {
            ConfigKey key = key(caller, request.getKey(), "EndRollout");
            RolloutStatus ended = request.getFinish() ? rollouts.promote(caller, key) : rollouts.abort(caller, key);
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
        var admin = context.shared().operator();
        var change = admin.configs().change(caller, ConfigRules.message(given.getMessage()));
        var accepted = admin.configChecks().accept(caller, key, given).join();
        var publish = new ConfigCommand.Publish(
                key, "", null, accepted.content(), accepted.attributes(), ConfigCommand.Condition.NONE, change);
        return message(rollouts.start(caller, publish, steps, List.of()));
    }

    private static Rollout message(RolloutStatus status) {
        Outcome outcome = status.rollout().outcome();
        return Rollout.newBuilder()
                .setState(
                        outcome == null
                                ? Rollout.State.STATE_RUNNING
                                : outcome.kind() == Outcome.Kind.PROMOTED
                                        ? Rollout.State.STATE_FINISHED
                                        : Rollout.State.STATE_WITHDRAWN)
                .setSteps(status.rollout().steps().text())
                .setReason(status.reason())
                .setPercent(outcome == null ? status.rollout().step().percent() : 0)
                .setPrograms(status.listening())
                .setReached(status.delivered())
                .setHealthyMs(status.healthyMs())
                .setStepMs(outcome == null ? status.rollout().step().timeMs() : 0)
                .build();
    }
}
