// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.WireProtocol;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The sizes of a workload: the values of the command line, or else the workload's defaults. Records the values that a
 * workload has read, so that the report can list them. Used by one thread.
 */
public final class Plan {

    private static final int MANY_STREAMS = 1_000;

    private final Map<String, String> used = new LinkedHashMap<>();

    @Option(
            names = "--clients",
            paramLabel = "COUNT",
            description = "Number of clients. Each has its own connection, unless --share is given.")
    private @Nullable Integer clients;

    @Option(
            names = "--share",
            paramLabel = "COUNT",
            description = "Streams that share a connection (idle, churn, streams and fanout only).")
    private @Nullable Integer share;

    @Option(
            names = "--streams",
            paramLabel = "COUNT",
            description = "Streams over which the subscriptions are spread (churn and streams only).")
    private @Nullable Integer streams;

    @Option(
            names = "--background",
            paramLabel = "COUNT",
            description = "Instances that are registered before the work, ten in each service. Default: none.")
    private @Nullable Integer background;

    @Option(names = "--depth", paramLabel = "COUNT", description = "Outstanding requests of each client.")
    private @Nullable Integer depth;

    @Option(names = "--services", paramLabel = "COUNT", description = "Number of services.")
    private @Nullable Integer services;

    @Option(
            names = "--instances",
            paramLabel = "COUNT",
            description = "Instances of each service; for register and million, in total.")
    private @Nullable Integer instances;

    @Option(names = "--subscribers", paramLabel = "COUNT", description = "Number of subscribers of each service.")
    private @Nullable Integer subscribers;

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            description =
                    "Operations per second; latencies count from when each was due. Default: as many as possible.")
    private @Nullable Integer rate;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "Number of measured rounds.")
    private @Nullable Integer rounds;

    @Option(names = "--warmup", paramLabel = "COUNT", description = "Number of rounds before the measured ones.")
    private @Nullable Integer warmup;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Approximate length of a round.")
    private @Nullable Double seconds;

    @Option(
            names = "--new-names",
            description =
                    "Each pass registers services and instances that the server has not seen before (register only).")
    private boolean hasNewNames;

    @Option(
            names = "--measure-heap",
            description = "Measure the server's heap after each round, not only after the last.")
    private boolean measuresHeap;

    @Option(names = "--allocations", description = "Measure the bytes that the server allocates (register only).")
    private boolean measuresAllocations;

    @Option(
            names = "--slow-pushes",
            paramLabel = "FILE",
            description =
                    "Write each push over 5 ms with its cause to this CSV file (churn and streams only, on Linux).")
    private @Nullable Path slowPushes;

    @Option(names = "--seed", paramLabel = "NUMBER", description = "Seed of the random numbers. Default: 1.")
    private long seed = 1;

    private boolean warmsUntilSteady;

    /** A plan with these numbers. */
    public static Plan of(
            int clients, int services, int instances, int subscribers, int warmup, int rounds, double seconds) {
        Plan plan = new Plan();
        plan.clients = clients;
        plan.services = services;
        plan.instances = instances;
        plan.subscribers = subscribers;
        plan.rounds = rounds;
        plan.warmup = warmup;
        plan.seconds = seconds;
        return plan;
    }

    /** This plan with one outstanding request for each client. */
    public Plan oneAtATime() {
        Plan plan = orElse(this);
        plan.depth = 1;
        return plan;
    }

    /** This plan with so many subscribing streams, and a fixed rate of changes. */
    public Plan withStreams(int count, int perConnection, int changesPerSecond) {
        Plan plan = orElse(this);
        plan.streams = count;
        plan.share = perConnection;
        plan.rate = changesPerSecond;
        return plan;
    }

    /** Only native streams can share a connection. */
    public boolean isPossibleOver(WireProtocol wire) {
        return share == null || share == 1 || wire instanceof NativeProtocol;
    }

    /** Whether the idle streams of one server would disturb the rounds of another, or exceed the open file limit. */
    boolean hasManyStreams() {
        return streams != null && streams >= MANY_STREAMS;
    }

    /** Whether the rounds of the warm-up are only a minimum. */
    boolean warmsUntilSteady() {
        return warmsUntilSteady;
    }

    /** This plan with the values of another one where the command line gives none. */
    public Plan orElse(Plan defaults) {
        Plan plan = new Plan();
        plan.clients = clients == null ? defaults.clients : clients;
        plan.share = share == null ? defaults.share : share;
        plan.streams = streams == null ? defaults.streams : streams;
        plan.background = background;
        plan.depth = depth == null ? defaults.depth : depth;
        plan.services = services == null ? defaults.services : services;
        plan.instances = instances == null ? defaults.instances : instances;
        plan.subscribers = subscribers == null ? defaults.subscribers : subscribers;
        plan.rate = rate == null ? defaults.rate : rate;
        plan.warmsUntilSteady = warmup == null && plan.rate == null;
        plan.rounds = rounds == null ? defaults.rounds : rounds;
        plan.warmup = warmup == null ? defaults.warmup : warmup;
        plan.seconds = seconds == null ? defaults.seconds : seconds;
        plan.hasNewNames = hasNewNames;
        plan.measuresHeap = measuresHeap;
        plan.measuresAllocations = measuresAllocations;
        plan.slowPushes = slowPushes;
        plan.seed = seed;
        return plan;
    }

    public int clients(int defaultValue) {
        return use("clients", clients, defaultValue, 1, 100_000);
    }

    int depth(int defaultValue, WireProtocol wire) {
        return use("depth", depth, Math.min(defaultValue, wire.depth()), 1, wire.depth());
    }

    /** The number of streams on one connection. */
    public int share(int defaultValue) {
        return use("share", share, defaultValue, 1, 100);
    }

    public int streams(int defaultValue) {
        return use("streams", streams, defaultValue, 1, 1_000_000);
    }

    int background() {
        return background == null ? 0 : use("background", background, 0, 0, 10_000_000);
    }

    int services(int defaultValue) {
        return use("services", services, defaultValue, 1, 1_000_000);
    }

    int instances(int defaultValue) {
        return use("instances", instances, defaultValue, 1, 10_000_000);
    }

    int subscribers(int defaultValue) {
        return use("subscribers", subscribers, defaultValue, 0, 100_000);
    }

    /** Requests per second, or 0 for as many as possible. */
    public int rate(int defaultValue) {
        return use("rate", rate, defaultValue, 0, 10_000_000);
    }

    public int rounds(int defaultValue) {
        return use("rounds", rounds, defaultValue, 1, 1_000);
    }

    public int warmup(int defaultValue) {
        return use("warmup", warmup, defaultValue, 0, 1_000);
    }

    public double seconds(double defaultValue) {
        double value = seconds == null ? defaultValue : seconds;
        used.put("seconds", String.valueOf(value));
        return value;
    }

    /** Whether no name is used twice. */
    boolean hasNewNames() {
        if (hasNewNames) {
            used.put("new-names", "true");
        }
        return hasNewNames;
    }

    /** Whether the heap is measured after each round. */
    boolean measuresHeap() {
        return measuresHeap;
    }

    boolean measuresAllocations() {
        return measuresAllocations;
    }

    public @Nullable Path slowPushes() {
        return slowPushes;
    }

    long seed() {
        return seed;
    }

    /** The values that were read so far. */
    public Map<String, String> used() {
        return new LinkedHashMap<>(used);
    }

    /** Clears the record of values. */
    public void forget() {
        used.clear();
    }

    private int use(String name, @Nullable Integer given, int defaultValue, int min, int max) {
        int value = given == null ? defaultValue : given;
        if (value < min || value > max) {
            throw new IllegalArgumentException("--" + name + ": " + value + " (expected: " + min + " to " + max + ')');
        }
        used.put(name, String.valueOf(value));
        return value;
    }
}
