// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import com.google.common.math.IntMath;
import io.roster.bench.sizing.Load;
import io.roster.server.cli.command.common.Invocation;
import io.roster.server.cli.command.common.Table;
import java.math.RoundingMode;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options that describe the load of a test. */
final class LoadOptions {

    private static final int MAX_COUNT = 1_000_000;
    private static final Duration LONGEST = Duration.ofHours(1);

    /** The clients that a load test imitates. */
    enum Protocol {
        roster,
        nacos
    }

    @Option(
            names = "--clients",
            paramLabel = "COUNT",
            required = true,
            description = "The number of clients. Each has its own connection, and registers an instance.")
    private int clients;

    @Option(
            names = "--services",
            paramLabel = "COUNT",
            required = true,
            description = "The number of services. If there are more than clients, each service gets one instance.")
    private int services;

    @Option(
            names = "--subscriptions",
            paramLabel = "COUNT",
            required = true,
            description = "The number of services to which each client subscribes.")
    private int subscriptions;

    @Option(
            names = "--changes",
            paramLabel = "PER_SECOND",
            required = true,
            description = "How many instances change, leave or return each second, over all services.")
    private int changes;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            description = "roster, or nacos for the gRPC protocol of Nacos's clients. Default: roster.")
    private Protocol protocol = Protocol.roster;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "How long the full load is measured, after it has been raised in steps. Default: 1m.")
    private Duration duration = Duration.ofMinutes(1);

    @Option(
            names = "--max-latency",
            paramLabel = "DURATION",
            description =
                    "The time within which 99 percent of the changes must be acknowledged and pushed. Default: 1s.")
    private Duration maxLatency = Duration.ofSeconds(1);

    Protocol protocol() {
        return protocol;
    }

    /** Checks the options. */
    Load load(Invocation invocation) {
        check(invocation, "--clients", clients, 1, MAX_COUNT);
        check(
                invocation,
                "--services",
                services,
                IntMath.divide(clients, Load.MAX_INSTANCES_PER_SERVICE, RoundingMode.UP),
                MAX_COUNT);
        check(invocation, "--subscriptions", subscriptions, 0, services);
        check(invocation, "--changes", changes, 1, MAX_COUNT);
        if (duration.toSeconds() < 2 || duration.compareTo(LONGEST) > 0) {
            throw invocation.wrong("--duration: " + Table.duration(duration.toMillis()) + " (expected: 2s to 1h)");
        }
        if (maxLatency.isZero() || maxLatency.toSeconds() > 60) {
            throw invocation.wrong(
                    "--max-latency: " + Table.duration(maxLatency.toMillis()) + " (expected: 1ms to 1m)");
        }
        return new Load(clients, services, subscriptions, changes, duration, maxLatency);
    }

    private static void check(Invocation invocation, String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw invocation.wrong(option + ": " + value + " (expected: " + min + " to " + max + ')');
        }
    }
}
