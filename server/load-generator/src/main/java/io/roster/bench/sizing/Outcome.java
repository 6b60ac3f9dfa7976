// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.sizing;

import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * What the last step of a load test has measured.
 *
 * @param clients those that had registered and subscribed
 * @param changesPerSecond the rate at which changes were acknowledged
 * @param replies from when a change was due until its acknowledgement
 * @param pushes from when a change was due until a subscriber had it
 * @param failure why the step has not passed, apart from its latencies; null if there is no such reason
 */
public record Outcome(
        int clients,
        double changesPerSecond,
        Latency replies,
        Latency pushes,
        Generator generator,
        @Nullable Failure failure) {

    /** The latencies of one kind of event. */
    public record Latency(long samples, double p50Ms, double p99Ms, double maxMs) {
        static final Latency NONE = new Latency(0, 0, 0, 0);

        static Latency of(Histogram ns) {
            return new Latency(
                    ns.getTotalCount(),
                    ns.getValueAtPercentile(50) / 1e6,
                    ns.getValueAtPercentile(99) / 1e6,
                    ns.getMaxValue() / 1e6);
        }
    }

    /**
     * The state of the generator's busiest event loop.
     *
     * @param longestStallMs the longest time in which it served no client, for any reason
     * @param busyShare its CPU time divided by the elapsed time
     */
    public record Generator(double longestStallMs, double busyShare) {}

    /**
     * What has ended a step.
     *
     * @param delayMs how long a stall of the generator would have to be to cause it
     */
    public record Failure(Kind kind, String reason, double delayMs) {

        /** Whether the load was too much for the server's limits, or a client was too late. */
        public enum Kind {
            /** The server did not accept another client. */
            CLIENT_REJECTED,
            /** The server rejected a change. */
            CHANGE_REJECTED,
            /** Responses or lists were late or missing, or a connection ended. */
            LATE
        }
    }
}
