// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigKey;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.DurationOptions;
import io.roster.server.cli.command.common.ServerCommand;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options of a command that can wait for the listeners of its change. A mixin. Used by one thread. */
final class WaitOptions {

    private static final int MAX_TIMEOUT_S = 3_600;

    @Option(
            names = "--wait",
            description = "Wait until the listeners have the change. Exits with 3 if a listener rejects it. Exits with"
                    + " 1 if the outcome is unknown, as after a timeout.")
    private boolean waits;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = DurationOptions.Seconds.class,
            description = "How long --wait waits, 1 to 3600. Default: 30.")
    private int timeoutS = 30;

    /**
     * Call it before the change: it fails if the command could not wait afterwards.
     *
     * @param keys the configurations that will change; only called with {@code --wait}
     */
    DeliveryWait prepare(ServerCommand command, Connection server, Supplier<List<ConfigKey>> keys) {
        if (!waits) {
            command.invocation.warnOfIgnored("without --wait", "--timeout");
            return DeliveryWait.NONE;
        }
        if (timeoutS < 1 || timeoutS > MAX_TIMEOUT_S) {
            throw command.invocation.wrong("--timeout: " + timeoutS + " (expected: 1 to " + MAX_TIMEOUT_S + ')');
        }
        return new DeliveryFollower(command, server, keys.get(), TimeUnit.SECONDS.toMillis(timeoutS));
    }

    /** The same for an apply. A dry run of it finds the configurations. */
    DeliveryWait prepare(ServerCommand command, Connection server, ApplyConfigsRequest apply) {
        if (apply.getCheckOnly()) {
            command.invocation.warnOfIgnored(
                    apply.getWithRollouts() ? "with --rollout, which always waits" : "with --dry-run",
                    "--wait",
                    "--timeout");
            return DeliveryWait.NONE;
        }
        ApplyConfigsRequest dryRun = apply.toBuilder()
                .setCheckOnly(true)
                .setWithPreviousContents(false)
                .build();
        return prepare(command, server, () -> AppliedKeys.of(server.configs().apply(dryRun)));
    }
}
