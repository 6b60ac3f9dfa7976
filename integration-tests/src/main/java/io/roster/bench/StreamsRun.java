// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import com.sun.management.UnixOperatingSystemMXBean;
import io.roster.bench.load.BenchException;
import io.roster.bench.peer.PeerFigure;
import io.roster.bench.peer.PeerWork;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Result;
import io.roster.bench.result.Round;
import io.roster.bench.result.Spread;
import io.roster.bench.result.Table;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.WireProtocol;
import io.roster.bench.workload.Comparison;
import io.roster.bench.workload.MeasuredServer;
import io.roster.bench.workload.Plan;
import io.roster.bench.workload.Workload;
import io.roster.bench.workload.Workloads;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** {@code roster-bench streams}: the work of the rows for many streams, on Roster alone and explained. Used by one thread. */
final class StreamsRun {
    static final String NAME = "streams";

    /** More connections need a second loopback address, which macOS lacks. */
    private static final int STREAMS = 5_000;

    /** The files that a process needs beside its connections. */
    private static final int SPARE_FILES = 500;

    private final int streams;
    private final PeerWork work;
    private final Plan plan;
    private final int connections;
    private int finishedRounds;

    StreamsRun(Plan given) {
        streams = given.streams(STREAMS);
        work = PeerWork.streams(streams);
        plan = given.orElse(work.sizes());
        connections = (streams + plan.share(1) - 1) / plan.share(1);
    }

    Result run(Servers servers, WireProtocol wire, int clientLoops) {
        Workload workload = Workloads.named(work.workload()).orElseThrow();
        if (!workload.runsOver(wire) || !plan.isPossibleOver(wire)) {
            throw new BenchException("--wire: " + wire.name() + " (expected: native, or nacos with --share=1)");
        }
        checkOpenFiles();
        try (ClientLoops loops = new ClientLoops(clientLoops)) {
            progress("Starting the server.");
            MeasuredServer server = servers.server(wire, loops);
            servers.awaitListening();
            progress(String.format(Locale.ROOT, "Opening %,d streams, each with a subscription.", streams));
            Result result = new Comparison(server, null, (measured, round) -> onRound(round)).run(workload, plan);
            print(result);
            return result;
        } finally {
            servers.stop();
        }
    }

    /** The JVM has raised its limit as far as it may, and the server inherits it. */
    private void checkOpenFiles() {
        int needed = connections + plan.clients(1) + SPARE_FILES;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < needed) {
            throw new BenchException("The open file limit is " + system.getMaxFileDescriptorCount()
                    + ", but this run needs " + needed + ". Raise it with 'ulimit -n " + needed
                    + "', which may need root. Or add '--share 50', so that 50 streams share a connection.");
        }
    }

    private void onRound(Round round) {
        int warmup = plan.warmup(0);
        finishedRounds++;
        String name = finishedRounds <= warmup
                ? "Warm-up " + finishedRounds + " of " + warmup
                : "Round " + (finishedRounds - warmup) + " of " + plan.rounds(1);
        progress(String.format(
                Locale.ROOT,
                "%s: subscribers got %,.0f updates, half of them within %.1f ms%s.",
                name,
                round.figures().getOrDefault(Figure.CHANGES_SEEN, 0.0),
                round.figures().getOrDefault(Figure.P50, 0.0) / 1_000,
                Table.pauseMark(round)));
    }

    private static void progress(String line) {
        System.err.println(line);
    }

    private void print(Result result) {
        Map<Figure, Spread> spreads = result.server().forTables().spreads();
        System.out.printf(
                Locale.ROOT,
                "%n%,d streams on %,d connections, with %,.0f of %,d changes a second. Median and range of the rounds:%n%n",
                streams,
                connections,
                Objects.requireNonNull(spreads.get(Figure.RATE)).median(),
                plan.rate(0));
        for (PeerFigure row : work.figures()) {
            Spread spread = spreads.get(row.figure());
            // Only Linux reports the RSS.
            if (spread != null && (row.figure() != Figure.RSS || spread.max() > 0)) {
                System.out.printf("  %-44s%s%n", row.label(), Table.text(spread.times(row.scale())));
            }
        }
        System.out.println();
        System.out.println(
                Main.hasViolations(result)
                        ? "FAILED: some subscribers got a wrong list. The first ones are named above."
                        : "Every subscriber had the correct list after every round.");
    }
}
