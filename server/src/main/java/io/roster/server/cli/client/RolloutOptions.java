// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.config.Steps;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of each command that starts rollouts. Each command has its own option for the steps. */
final class RolloutOptions {

    @Option(
            names = "--exclude",
            paramLabel = "CLIENT",
            description = "A client to leave out, as in rollout exclude. Repeatable.")
    private List<String> excluded = new ArrayList<>();

    /** Whether any of them has a value. */
    boolean areGiven() {
        return !fields().build().equals(StartRolloutRequest.getDefaultInstance());
    }

    /** @param steps empty for the default */
    StartRolloutRequest request(PublishConfigRequest.Builder publish, String steps) {
        return fields().setPublish(publish).setSteps(canonical(steps)).build();
    }

    private StartRolloutRequest.Builder fields() {
        return StartRolloutRequest.newBuilder()
                .addAllExclusions(
                        excluded.stream().map(RolloutCommands::exclusion).toList());
    }

    /** Older servers read only this form. The server reports malformed steps. */
    private static String canonical(String steps) {
        try {
            return steps.isEmpty() ? steps : Steps.of(steps).text();
        } catch (RegistryException malformed) {
            return steps;
        }
    }
}
