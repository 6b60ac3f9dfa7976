// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * When each recent change of an instance was due. A server merges the changes that a subscriber has not read yet, so one
 * push can stand for several, and the oldest of them has waited longest. Thread: any.
 */
final class ChangeTimes {

    /** Longer than any wait for a push. */
    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(2);

    /** For each instance and due time, whether the change is a deregistration. */
    private final Map<Address, NavigableMap<Long, Boolean>> changes = new ConcurrentHashMap<>();

    /** Must be called before the change is sent. */
    void add(Address instance, long dueNs, boolean isRemoval) {
        NavigableMap<Long, Boolean> own = changes.computeIfAbsent(instance, first -> new ConcurrentSkipListMap<>());
        own.put(dueNs, isRemoval);
        own.headMap(dueNs - KEPT_NS).clear();
    }

    /**
     * Reports the due times of the changes that lead from one state of an instance to the next.
     *
     * @param former null if the subscriber's list lacked the instance
     * @param next null if it lacks it now
     */
    void forEachBetween(Address instance, @Nullable Listed former, @Nullable Listed next, LongConsumer dueNs) {
        NavigableMap<Long, Boolean> own = changes.get(instance);
        if (own == null) {
            return;
        }
        long afterNs = former == null ? Long.MIN_VALUE : ChurnRequests.dueNs(former.version());
        if (next == null) {
            for (Map.Entry<Long, Boolean> change : own.tailMap(afterNs, false).entrySet()) {
                dueNs.accept(change.getKey());
                if (change.getValue()) {
                    return;
                }
            }
            return;
        }
        long untilNs = ChurnRequests.dueNs(next.version());
        for (Map.Entry<Long, Boolean> change :
                own.headMap(untilNs, true).descendingMap().entrySet()) {
            // A list without the instance already had the effect of the last deregistration, and of all before it.
            if (change.getKey() <= afterNs || (former == null && change.getValue())) {
                return;
            }
            dueNs.accept(change.getKey());
        }
    }
}
