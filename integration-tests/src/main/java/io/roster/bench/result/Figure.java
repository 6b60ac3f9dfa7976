// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

/** The figures that a round can measure, in the order of the table. */
public enum Figure {
    RATE("operations", "1/s"),
    P50("latency p50", "us"),
    P90("latency p90", "us"),
    P99("latency p99", "us"),
    OVERALL_P99("p99 of all rounds together", "us"),
    UNPAUSED_P99("the same without client pauses", "us"),
    P999("latency p99.9", "us"),
    MAX("latency max", "us"),
    NOTIFIED_P50("last client notified p50", "us"),
    NOTIFIED_MAX("last client notified max", "us"),
    ANSWER_P50("answer to the publisher p50", "us"),
    ANSWER_P99("answer to the publisher p99", "us"),
    LAST_P50("last subscriber p50", "us"),
    LAST_P99("last subscriber p99", "us"),
    LAST_MAX("last subscriber max", "us"),
    TIME("time", "ms"),
    TIME_AFTER_START("of that, after the servers listen", "ms"),
    FIRST_TENTH("of that, for the first tenth", "ms"),
    FIRST_HALF("of that, for the first half", "ms"),
    RETRIES_PER_CLIENT("repeated requests per client", ""),
    PUSHES_PER_CLIENT("pushes per client", ""),
    MOVED("clients of the killed server", ""),
    LATE_CHECKS("checks more than 500 ms late", "%"),
    DISK_SYNCS("forced writes of the disk", "1/s"),
    PER_DISK_SYNC("operations per forced write", ""),
    PER_LIST("operations per read list of the same length", ""),
    SERVER_CPU_PER_OPERATION("server CPU per operation", "us"),
    OTHER_CPU_PER_OPERATION("second server, CPU per operation", "us"),
    SERVER_CPU("server CPU", "cores"),
    CLIENT_CPU("client CPU", "cores"),
    CLIENT_SHARE("client share of CPU", "%"),
    ALLOCATED_PER_OPERATION("server allocations per operation", "B"),
    WRITTEN_PER_OPERATION("bytes to disk per operation", "B"),
    SENT_PER_OPERATION("bytes to server per operation", "B"),
    RECEIVED_PER_OPERATION("bytes to clients per operation", "B"),
    RECEIVED("bytes to clients", "KiB/s"),
    WHOLE_LIST("size of the whole list", "KiB"),
    DELTA("size of a delta", "KiB"),
    HEAP_PER_INSTANCE("heap per instance", "B"),
    HEAP_PER_LEASED_INSTANCE("heap per leased instance", "B"),
    HEALTH_CHECK_CPU("loop CPU per 5 s (health check)", "ms"),
    HEAP_PER_STREAM("heap per stream", "B"),
    RSS_PER_STREAM("RSS per stream", "B"),
    RSS("server RSS", "MiB"),
    HEAP("server heap after GC", "MiB"),
    COLLECTION("server GC share", "%"),
    CLIENT_COLLECTION("client GC share", "%"),
    CLIENT_PAUSE("longest client GC pause", "ms"),
    PAUSED_ROUNDS("rounds with a client GC pause", ""),
    STARTUP_CPU("CPU until ready", "ms"),
    RETURN_CPU("of that, after they listen", "ms"),
    CLIENT_RETURN_CPU("client CPU until then", "ms"),
    CHOICE_UNSUBSCRIBED("choice of 100, no subscribe", "ns"),
    CHOICE_10("choice of 10", "ns"),
    CHOICE_100("choice of 100", "ns"),
    CHOICE_1000("choice of 1,000", "ns"),
    CHOICE_BY_METADATA("choice of 1,000 by metadata", "ns"),
    CHOICE_10_CONCURRENT("choice of 10, 4 threads", "ns"),
    CHOICE_100_CONCURRENT("choice of 100, 4 threads", "ns"),
    CHOICE_1000_CONCURRENT("choice of 1,000, 4 threads", "ns"),
    PUSH_CPU("CPU per weight change of 1,000", "us"),
    JOIN_CPU("CPU per join or leave of 1,000", "us"),
    RSS_IDLE("RSS after start", "MiB"),
    RSS_AFTER("RSS after the round", "MiB"),
    JAR("jar", "MiB"),
    CHANGES_SEEN("changes seen by subscribers", ""),
    SHORTEST_LIST("instances in the shortest list", ""),
    FULL_LISTS("full lists sent", ""),
    REFUSED("refused", ""),
    VIOLATIONS("incorrect updates and lists", "");

    private final String label;
    private final String unit;

    Figure(String label, String unit) {
        this.label = label;
        this.unit = unit;
    }

    /** The name in tables. */
    public String label() {
        return label;
    }

    /** The unit, or empty for counts. */
    public String unit() {
        return unit;
    }

    /** Whether the ratio of two servers is meaningful for this figure. */
    boolean isComparable() {
        return unit.length() > 0
                && this != CLIENT_CPU
                && this != CLIENT_SHARE
                && this != COLLECTION
                && this != CLIENT_COLLECTION
                && this != CLIENT_PAUSE;
    }
}
