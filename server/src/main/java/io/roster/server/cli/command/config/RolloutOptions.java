// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RolloutExclusion;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Invocation;
import io.roster.server.cli.command.common.TimeArgument;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of each command that starts rollouts. Each command has its own option for the steps. */
final class RolloutOptions {

    @Option(
            names = "--exclude",
            paramLabel = "CLIENT",
            description = "Clients to leave out: a client ID, app:NAME or user:NAME. Repeatable.")
    private List<String> excluded = new ArrayList<>();

    @Option(
            names = "--fail-if",
            paramLabel = "QUERY",
            description =
                    "Roll back when this PromQL query returns a result. In it, instance=~\"$instances\" selects the"
                            + " chosen clients. Guard against missing data with absent(), as in the example of rollout start."
                            + " The servers need prometheus-url.")
    private @Nullable String failIf;

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            description = "Roll back if a step has not passed after this time. Default: three times the step's time,"
                    + " and at least 5m.")
    private @Nullable TimeArgument deadline;

    @Option(
            names = "--require-start",
            description = "If a value may need a restart, wait until a client has started with the content. The"
                    + " rollout names the instance to restart.")
    private boolean requiresStart;

    static RolloutExclusion exclusion(String typed) {
        RolloutExclusion.Builder exclusion = RolloutExclusion.newBuilder();
        int nameStart = typed.indexOf(':') + 1;
        return switch (typed.substring(0, nameStart)) {
            case "app:" -> exclusion.setApp(typed.substring(nameStart)).build();
            case "user:" -> exclusion.setUser(typed.substring(nameStart)).build();
            default -> exclusion.setClient(typed).build();
        };
    }

    /** Whether any of them has a value. */
    boolean areGiven() {
        return !fields().build().equals(StartRolloutRequest.getDefaultInstance());
    }

    /** A shell replaces the placeholder between double quotes. The query then matches nothing, and always passes. */
    void warnOfMissingPlaceholder(Invocation invocation) {
        if (failIf != null && !failIf.contains("$instances")) {
            invocation.warn("--fail-if has no $instances, so it does not select the chosen clients;"
                    + " if the shell has replaced it, put the query in single quotes");
        }
    }

    /** @param steps empty for the default */
    StartRolloutRequest request(PublishConfigRequest.Builder publish, String steps) {
        return fields().setPublish(publish).setSteps(steps).build();
    }

    private StartRolloutRequest.Builder fields() {
        if (failIf != null && failIf.isBlank()) {
            throw new CommandException("--fail-if is empty (expected: a PromQL query)");
        }
        return StartRolloutRequest.newBuilder()
                .setFailIf(failIf == null ? "" : failIf)
                .setDeadlineMs(deadline == null ? 0 : deadline.durationMs("--deadline"))
                .setRequireStart(requiresStart)
                .addAllExclusions(
                        excluded.stream().map(RolloutOptions::exclusion).toList());
    }
}
