// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.convergence.ListChangeListener;
import io.roster.bench.convergence.Violations;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.RequestStats;
import io.roster.bench.stall.SlowPushes;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.WireProtocol;
import org.jspecify.annotations.Nullable;

/** Measures the time from when a change was due until a subscriber sees it. */
final class PropagationTimer {

    private final Violations violations;
    private final @Nullable SlowPushes slowPushes;
    private volatile RequestStats stats;

    PropagationTimer(WireProtocol wire, Violations violations, @Nullable SlowPushes slowPushes) {
        this.slowPushes = slowPushes;
        this.violations = violations;
        this.stats = new RequestStats(wire);
    }

    Violations violations() {
        return violations;
    }

    /** Sets the statistics for the next round. Any thread. */
    void recordInto(RequestStats newStats) {
        stats = newStats;
    }

    void onRound() {
        if (slowPushes != null) {
            slowPushes.onRound();
        }
    }

    /** Reports the slow pushes, if they were asked for. */
    void close() {
        if (slowPushes != null) {
            slowPushes.close();
        }
    }

    /** The listener for the lists of one subscriber. */
    ListChangeListener listenerFor(BenchClient client) {
        return new ListChangeListener() {
            @Override
            public void onUpserted(Listed instance) {
                long dueNs = ChurnRequests.dueNs(instance.version());
                if (dueNs != Long.MIN_VALUE) {
                    long seenNs = System.nanoTime();
                    stats.forLoopOf(client.transport()).recordEvent(seenNs - dueNs);
                    if (slowPushes != null) {
                        slowPushes.onPush(dueNs, seenNs);
                    }
                }
            }

            @Override
            public void onViolation(String violation) {
                violations.add("client " + client.number() + ": " + violation);
            }
        };
    }
}
