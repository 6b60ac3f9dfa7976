// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import io.roster.bench.sizing.Load;
import io.roster.bench.sizing.Outcome;
import io.roster.bench.sizing.Verdict;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a load test. Its components are the fields of the JSON output.
 *
 * @param version that of the server which the command has asked
 * @param achieved null if the test did not begin
 */
record LoadReport(
        String date,
        List<String> targets,
        String version,
        Requested requested,
        @Nullable Achieved achieved,
        Verdict.Result verdict,
        String reason) {

    record Requested(
            String protocol,
            int clients,
            int services,
            int subscriptions,
            int changesPerSecond,
            long durationMs,
            long maxLatencyMs) {
        Requested(LoadOptions.Protocol protocol, Load load) {
            this(
                    protocol.name(),
                    load.clients(),
                    load.services(),
                    load.subscriptions(),
                    load.changesPerSecond(),
                    load.duration().toMillis(),
                    load.maxLatency().toMillis());
        }
    }

    /** The figures of the last step. */
    record Achieved(
            int clients,
            double changesPerSecond,
            Outcome.Latency replies,
            Outcome.Latency pushes,
            Outcome.Generator generator,
            List<MemberUsage.Figures> members) {
        Achieved(Outcome outcome, List<MemberUsage.Figures> members) {
            this(
                    outcome.clients(),
                    outcome.changesPerSecond(),
                    outcome.replies(),
                    outcome.pushes(),
                    outcome.generator(),
                    members);
        }
    }

    void print(PrintWriter out) {
        out.println(
                Table.printable("Load test of " + String.join(", ", targets) + ", Roster " + version + ", " + date));
        out.printf(
                Locale.ROOT,
                "%s and %s for each client, over the protocol %s%n%n",
                Table.count(requested.services(), "service"),
                Table.count(requested.subscriptions(), "subscription"),
                requested.protocol());
        if (achieved != null) {
            for (Table table : List.of(load(achieved), latencies(achieved), members(achieved.members()))) {
                table.print(out);
                out.println();
            }
            achieved.members().stream()
                    .filter(each -> !each.problem().isEmpty())
                    .forEach(each -> out.println(Table.printable(each.member() + ": " + each.problem())));
            out.printf(
                    Locale.ROOT,
                    "The generator was %.0f %% busy, and its longest stall took %.0f ms.%n",
                    100 * achieved.generator().busyShare(),
                    achieved.generator().longestStallMs());
        }
        out.println(Table.printable(verdict.name().replace('_', ' ') + ": " + reason));
    }

    private Table load(Achieved last) {
        Table table = new Table("LOAD", "REQUESTED", "ACHIEVED");
        table.row("clients", requested.clients(), last.clients());
        table.row("changes a second", requested.changesPerSecond(), number(last.changesPerSecond(), 1, ""));
        return table;
    }

    private static Table latencies(Achieved last) {
        Table table = new Table("FROM A CHANGE UNTIL", "SAMPLES", "P50", "P99", "MAX");
        addRow(table, "its acknowledgement", last.replies());
        addRow(table, "a subscriber has it", last.pushes());
        return table;
    }

    private static void addRow(Table table, String name, Outcome.Latency latency) {
        if (latency.samples() == 0) {
            table.row(name, 0, "-", "-", "-");
        } else {
            table.row(
                    name,
                    latency.samples(),
                    number(latency.p50Ms(), 1, " ms"),
                    number(latency.p99Ms(), 1, " ms"),
                    number(latency.maxMs(), 1, " ms"));
        }
    }

    private static Table members(List<MemberUsage.Figures> members) {
        Table table = new Table("MEMBER", "CPU", "RESIDENT MEMORY", "HEAP", "MAXIMUM HEAP");
        for (MemberUsage.Figures each : members) {
            table.row(
                    each.member(),
                    number(each.cpuCores(), 2, " cores"),
                    number(each.residentMib(), 0, " MiB"),
                    number(each.heapMib(), 0, " MiB"),
                    number(each.maxHeapMib(), 0, " MiB"));
        }
        return table;
    }

    private static String number(@Nullable Double value, int decimals, String unit) {
        return value == null ? "-" : BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP) + unit;
    }
}
