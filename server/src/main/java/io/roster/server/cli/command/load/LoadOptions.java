// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import com.google.common.math.IntMath;
import io.roster.bench.sizing.Load;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.TimeArgument;
import java.math.RoundingMode;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options that describe the load of a test. */
final class LoadOptions {

    private static final int MAX_COUNT = 1_000_000;

    /** With more, the requests that one client may have under way could limit the rate. */
    private static final long MAX_CHANGES_PER_CLIENT = 100;

    /** The clients do not renew a login, which lasts 30 minutes by default. */
    private static final Duration LONGEST = Duration.ofMinutes(20);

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
            description =
                    "How many instances change, leave or return each second, over all services. At most 100 for each client.")
    private int changes;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            description = "roster, or nacos for the gRPC protocol of Nacos's clients. Default: roster.")
    private Protocol protocol = Protocol.roster;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "How long the full load is measured, after it has been raised in steps. Default: 1m.")
    private TimeArgument duration = new TimeArgument("1m");

    @Option(
            names = "--max-latency",
            paramLabel = "TIME",
            description =
                    "The time within which 99 percent of the changes must be acknowledged and pushed. Default: 1s.")
    private TimeArgument maxLatency = new TimeArgument("1s");

    Protocol protocol() {
        return protocol;
    }

    /** Checks the options. */
    Load load() {
        check("--clients", clients, 1, MAX_COUNT);
        check(
                "--services",
                services,
                IntMath.divide(clients, Load.MAX_INSTANCES_PER_SERVICE, RoundingMode.UP),
                MAX_COUNT);
        check("--subscriptions", subscriptions, 0, services);
        check("--changes", changes, 1, (int) Math.min(MAX_COUNT, MAX_CHANGES_PER_CLIENT * clients));
        Duration measured = Duration.ofMillis(duration.durationMs("--duration"));
        if (measured.toSeconds() < 2 || measured.compareTo(LONGEST) > 0) {
            throw new CommandException("--duration: " + duration + " (expected: 2s to 20m)");
        }
        Duration allowed = Duration.ofMillis(maxLatency.durationMs("--max-latency"));
        if (allowed.toSeconds() > 60) {
            throw new CommandException("--max-latency: " + maxLatency + " (expected: at most 1m)");
        }
        return new Load(clients, services, subscriptions, changes, measured, allowed);
    }

    private static void check(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new CommandException(option + ": " + value + " (expected: " + min + " to " + max + ')');
        }
    }
}
