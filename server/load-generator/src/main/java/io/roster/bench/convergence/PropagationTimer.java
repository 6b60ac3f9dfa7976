// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.RequestStats;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.WireProtocol;
import org.jspecify.annotations.Nullable;

/** Measures the time from when a change of {@link ChurnRequests} was due until a subscriber sees it. Thread: any. */
public final class PropagationTimer {

    private final ChangeTimes times;
    private final Violations violations;
    private final Observer observer;
    private volatile RequestStats stats;

    /** Gets each measured push, on the subscriber's loop. */
    @FunctionalInterface
    public interface Observer {
        Observer NONE = (dueNs, seenNs) -> {};

        void onPush(long dueNs, long seenNs);
    }

    public PropagationTimer(WireProtocol wire, ExpectedLists expected, Violations violations, Observer observer) {
        this.times = expected.times();
        this.observer = observer;
        this.violations = violations;
        this.stats = new RequestStats(wire);
    }

    public Violations violations() {
        return violations;
    }

    /** Sets the statistics for the next round. */
    public void recordInto(RequestStats newStats) {
        stats = newStats;
    }

    /** The listener for the lists of one subscriber. */
    public ListChangeListener listenerFor(BenchClient client) {
        return new ListChangeListener() {
            @Override
            public void onChanged(Address instance, @Nullable Listed former, @Nullable Listed next) {
                long seenNs = System.nanoTime();
                times.forEachBetween(instance, former, next, dueNs -> {
                    stats.forLoopOf(client.transport()).recordEvent(seenNs - dueNs);
                    observer.onPush(dueNs, seenNs);
                });
            }

            @Override
            public void onViolation(String violation) {
                violations.add("client " + client.number() + ": " + violation);
            }
        };
    }
}
