// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

import io.roster.bench.wire.ClientTransport;
import io.roster.bench.wire.WireProtocol;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The counters and latencies of one round. Each event loop has counters of its own, so that loops do not share cache
 * lines. The totals are exact only after the round.
 */
public final class RequestStats {

    private static final long LONGEST_NS = 120_000_000_000L;
    private static final int DIGITS = 3;

    private final WireProtocol wire;
    private final Map<Object, LoopStats> byLoop = new ConcurrentHashMap<>();

    public RequestStats(WireProtocol wire) {
        this.wire = wire;
    }

    /** The counters for the loop of a transport. Any thread. */
    public LoopStats forLoopOf(ClientTransport transport) {
        return byLoop.computeIfAbsent(transport.loop(), loop -> new LoopStats(wire));
    }

    /** All latencies in nanoseconds. */
    public Histogram latency() {
        Histogram sum = new Histogram(LONGEST_NS, DIGITS);
        byLoop.values().forEach(loopStats -> sum.add(loopStats.latency));
        return sum;
    }

    /** The number of successful requests. */
    public long succeeded() {
        return byLoop.values().stream()
                .mapToLong(loopStats -> loopStats.succeeded)
                .sum();
    }

    /** The number of refused requests. */
    public long refused() {
        return byLoop.values().stream()
                .mapToLong(loopStats -> loopStats.refused)
                .sum();
    }

    /** The error of one refused request, or null if there is none. Also during the round. */
    public @Nullable String refusal() {
        return byLoop.values().stream()
                .map(loopStats -> loopStats.firstRefusal)
                .filter(Objects::nonNull)
                .findFirst()
                .map(wire::describe)
                .orElse(null);
    }

    /** The counters of one event loop. Confined to the loop during the round. */
    public static final class LoopStats {

        private final WireProtocol wire;
        private final Histogram latency = new Histogram(LONGEST_NS, DIGITS);
        private long succeeded;
        private long refused;
        private volatile byte @Nullable [] firstRefusal;

        private LoopStats(WireProtocol wire) {
            this.wire = wire;
        }

        /** Records the reply to a request. */
        public void recordReply(long latencyNs, byte[] reply) {
            recordLatency(latencyNs);
            if (wire.isSuccess(reply)) {
                succeeded++;
            } else if (refused++ == 0) {
                firstRefusal = reply;
            }
        }

        /** Records an event that is not a reply, such as a push. */
        public void recordEvent(long latencyNs) {
            recordLatency(latencyNs);
            succeeded++;
        }

        /** Records a latency without counting a request. */
        public void recordLatency(long latencyNs) {
            latency.recordValue(Math.min(Math.max(latencyNs, 0), LONGEST_NS));
        }
    }
}
