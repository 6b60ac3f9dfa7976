// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.convergence.ListChangeListener;
import io.roster.bench.convergence.Violations;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.RequestStats;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.WireProtocol;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Measures how long each subscriber still lists the instances of clients that have disappeared. Thread: any. */
final class DepartureTimer {

    private final Violations violations;
    private final Map<Address, Long> timedFromNs = new ConcurrentHashMap<>();
    private volatile RequestStats stats;
    private volatile CountDownLatch removed = new CountDownLatch(0);
    private volatile CountDownLatch registered = new CountDownLatch(0);

    DepartureTimer(WireProtocol wire, Violations violations) {
        this.violations = violations;
        this.stats = new RequestStats(wire);
    }

    long violations() {
        return violations.count();
    }

    /**
     * Starts a round in which subscribers see this many added and then this many removed instances, counted for each
     * subscriber.
     */
    void expect(int expectedEvents, RequestStats newStats) {
        timedFromNs.clear();
        stats = newStats;
        registered = new CountDownLatch(expectedEvents);
        removed = new CountDownLatch(expectedEvents);
    }

    /** Counted down when a subscriber sees a new instance. */
    CountDownLatch registered() {
        return registered;
    }

    /** Counted down when a subscriber sees that an instance was removed. */
    CountDownLatch removed() {
        return removed;
    }

    /** Starts the measurement for an instance whose client disappears now. */
    void start(Address address) {
        timedFromNs.put(address, System.nanoTime());
    }

    /** The listener for the lists of one subscriber. */
    ListChangeListener listenerFor(BenchClient client) {
        return new ListChangeListener() {
            @Override
            public void onChanged(Address address, @Nullable Listed former, @Nullable Listed next) {
                if (next != null) {
                    registered.countDown();
                    return;
                }
                Long since = timedFromNs.get(address);
                if (since != null) {
                    stats.forLoopOf(client.transport()).recordEvent(System.nanoTime() - since);
                    removed.countDown();
                }
            }

            @Override
            public void onViolation(String violation) {
                violations.add(violation);
            }
        };
    }
}
