// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.roster.bench.result.Figure;
import io.roster.bench.workload.Plan;
import java.util.List;

/**
 * Work that all registries do in the comparison.
 *
 * @param name the name for {@code --work}; all work with one name is done by the same servers
 * @param nodes the servers of each registry
 * @param workload the name of the workload
 * @param sizes the sizes if the command line gives none; the slowest registry handles them in seconds
 * @param figures the rows of the table
 */
public record PeerWork(String name, int nodes, String workload, Plan sizes, List<PeerFigure> figures) {

    private static final double US_TO_MS = 1e-3;
    private static final double MS_TO_S = 1e-3;
    private static final double US_TO_S = 1e-6;
    private static final double B_TO_KIB = 1 / 1024.0;
    private static final double PERCENT = 100;
    private static final int CHANGES_PER_SECOND = 200;

    /** Further streams share connections, which stay within a common open file limit. */
    private static final int MAX_CONNECTIONS = 10_000;

    /** All work, in the order of the table. */
    public static List<PeerWork> all() {
        return List.of(
                register(),
                freshRegister(),
                query(),
                configReads(),
                fanout(),
                idle(),
                kill(),
                startup(),
                outage(),
                // Single writes alone would take many minutes to warm a JVM, so the concurrent ones come first.
                writes(1, "config-publishes", "configurations", 64),
                writes(1, "durable", "persistent instances", 64),
                writes(1, "config-publishes", "configurations", 1),
                writes(1, "durable", "persistent instances", 1),
                writes(3, "config-publishes", "configurations", 64),
                writes(3, "durable", "persistent instances", 64),
                writes(3, "config-publishes", "configurations", 1),
                writes(3, "durable", "persistent instances", 1),
                durableFailover(),
                streams(1_000),
                streams(10_000),
                streams(100_000));
    }

    /** Work for a server of its own. */
    public PeerWork(String workload, Plan sizes, List<PeerFigure> figures) {
        this(workload, 1, workload, sizes, figures);
    }

    private static PeerWork writes(int nodes, String workload, String what, int clients) {
        // Concurrent writes share log entries, so the code for each entry is still cold when the single ones begin.
        int firstWarmup = clients > 1 ? 10 + 10 * nodes : 30 * nodes;
        int warmup = workload.equals("config-publishes") ? firstWarmup : 10;
        return new PeerWork(
                nodes == 1 ? "durable" : "cluster",
                nodes,
                workload,
                Plan.of(clients, 1, 1, 1, warmup, 5, 1).oneAtATime(),
                List.of(new PeerFigure(what + ", " + clients + " at a time, 1/s", Figure.RATE, 1)));
    }

    private static PeerWork durableFailover() {
        return new PeerWork(
                "cluster",
                3,
                "durable-failover",
                Plan.of(1, 1, 1, 1, 0, 3, 1),
                List.of(new PeerFigure("no writes after a kill of the leader, ms", Figure.TIME, 1)));
    }

    /** Each stream subscribes to one service, which has five instances and ten subscribers. */
    public static PeerWork streams(int count) {
        return new PeerWork(
                "streams-" + count / 1_000 + "k",
                1,
                "churn",
                Plan.of(100, Math.max(1, count / 10), 5, 10, 4, 9, 5)
                        .withStreams(count, Math.max(1, count / MAX_CONNECTIONS), CHANGES_PER_SECOND),
                List.of(
                        new PeerFigure("push latency p50, ms", Figure.P50, US_TO_MS),
                        new PeerFigure("push latency p99, ms", Figure.OVERALL_P99, US_TO_MS),
                        new PeerFigure("rounds with a load generator's pause", Figure.PAUSED_ROUNDS, 1),
                        new PeerFigure("push latency p99 in the other rounds, ms", Figure.UNPAUSED_P99, US_TO_MS),
                        new PeerFigure("server CPU, % of a core", Figure.SERVER_CPU, PERCENT),
                        new PeerFigure("server RSS, MiB", Figure.RSS, 1),
                        new PeerFigure("live heap, MiB", Figure.HEAP, 1),
                        new PeerFigure("server GC pauses, % of the time", Figure.COLLECTION, 1),
                        new PeerFigure("load generator's GC pauses, % of the time", Figure.CLIENT_COLLECTION, 1),
                        new PeerFigure("load generator's longest GC pause, ms", Figure.CLIENT_PAUSE, 1),
                        new PeerFigure("incorrect lists", Figure.VIOLATIONS, 1)));
    }

    private static PeerWork freshRegister() {
        return new PeerWork(
                "fresh-register",
                Plan.of(100, 1_000, 20_000, 0, 0, 3, 1),
                List.of(
                        new PeerFigure("the first 20,000, 1/s", Figure.RATE, 1),
                        new PeerFigure("RSS with them, MiB", Figure.RSS_AFTER, 1)));
    }

    private static PeerWork query() {
        return new PeerWork(
                "query",
                Plan.of(10, 10, 100, 0, 3, 5, 1),
                List.of(new PeerFigure("lists of 100 instances, 1/s", Figure.RATE, 1)));
    }

    /** A native list of 20 instances has about 1 KB. */
    private static PeerWork configReads() {
        return new PeerWork(
                "config-reads",
                Plan.of(1, 1, 20, 0, 5, 5, 1),
                List.of(new PeerFigure("configurations of 1 KB, 64 at a time, 1/s", Figure.RATE, 1)));
    }

    private static PeerWork outage() {
        return new PeerWork(
                "outage",
                Plan.of(1, 500, 10, 0, 0, 3, 1),
                List.of(
                        new PeerFigure("restart until 5,000 clients are back, s", Figure.TIME, MS_TO_S),
                        new PeerFigure("of that, after the server listens, s", Figure.TIME_AFTER_START, MS_TO_S),
                        new PeerFigure("server CPU until then, s", Figure.STARTUP_CPU, MS_TO_S)));
    }

    private static PeerWork register() {
        return new PeerWork(
                "register",
                Plan.of(100, 1_000, 5_000, 0, 10, 5, 1),
                List.of(
                        new PeerFigure("new instances, 1/s", Figure.RATE, 1),
                        new PeerFigure("server CPU for each, us", Figure.SERVER_CPU_PER_OPERATION, 1),
                        new PeerFigure("latency p99, ms", Figure.P99, US_TO_MS)));
    }

    private static PeerWork fanout() {
        return new PeerWork(
                "fanout",
                Plan.of(1, 1, 100, 1_000, 15, 5, 1),
                List.of(
                        new PeerFigure("until the last subscriber has a change, p50, ms", Figure.LAST_P50, US_TO_MS),
                        new PeerFigure("server CPU for each subscriber, us", Figure.SERVER_CPU_PER_OPERATION, 1)));
    }

    private static PeerWork idle() {
        return new PeerWork(
                "idle",
                Plan.of(2_000, 1, 1, 1, 0, 1, 5),
                List.of(
                        new PeerFigure("server RSS, MiB", Figure.RSS, 1),
                        new PeerFigure("RSS for each client, KiB", Figure.RSS_PER_STREAM, B_TO_KIB),
                        new PeerFigure("heap for each client, KiB", Figure.HEAP_PER_STREAM, B_TO_KIB),
                        new PeerFigure("server CPU, % of a core", Figure.SERVER_CPU, PERCENT)));
    }

    private static PeerWork kill() {
        return new PeerWork(
                "kill",
                Plan.of(100, 10, 10, 10, 0, 1, 1),
                List.of(new PeerFigure("until the last subscriber knows it, s", Figure.MAX, US_TO_S)));
    }

    private static PeerWork startup() {
        return new PeerWork(
                "startup",
                Plan.of(1, 1, 1, 1, 0, 3, 1),
                List.of(
                        new PeerFigure("until the first client is accepted, ms", Figure.TIME, 1),
                        new PeerFigure("RSS after the start, MiB", Figure.RSS_IDLE, 1)));
    }
}
