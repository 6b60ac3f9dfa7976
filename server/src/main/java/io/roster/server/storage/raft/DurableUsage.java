// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Drain;
import java.util.List;
import java.util.function.LongBinaryOperator;

/**
 * What durable data uses of the server's limits.
 *
 * @param bytes the estimated memory of services, settings, instances and overrides
 * @param drained the instances with drains of their own
 * @param drainBytes the estimated memory of all drains
 */
record DurableUsage(
        long services, long instances, long bytes, long overrides, long drained, long heldDrains, long drainBytes) {

    static final DurableUsage NONE = new DurableUsage(0, 0, 0, 0, 0, 0, 0);

    static DurableUsage ofHeld(Drain drain) {
        return new DurableUsage(0, 0, 0, 0, 0, 1, bytesOf(drain));
    }

    static long bytesOf(List<Drain> drains) {
        return drains.stream().mapToLong(DurableUsage::bytesOf).sum();
    }

    private static long bytesOf(Drain drain) {
        return Budget.bytes(
                drain.author(),
                drain.reason(),
                drain.selector().value(),
                drain.scope().toString());
    }

    DurableUsage plus(DurableUsage other) {
        return combine(other, Long::sum);
    }

    DurableUsage minus(DurableUsage other) {
        return combine(other, (own, theirs) -> own - theirs);
    }

    DurableUsage negated() {
        return NONE.minus(this);
    }

    /** What has been added since an earlier usage. What has shrunk counts as 0. */
    DurableUsage growthSince(DurableUsage earlier) {
        return combine(earlier, (own, theirs) -> Math.max(0, own - theirs));
    }

    private DurableUsage combine(DurableUsage other, LongBinaryOperator how) {
        return new DurableUsage(
                how.applyAsLong(services, other.services),
                how.applyAsLong(instances, other.instances),
                how.applyAsLong(bytes, other.bytes),
                how.applyAsLong(overrides, other.overrides),
                how.applyAsLong(drained, other.drained),
                how.applyAsLong(heldDrains, other.heldDrains),
                how.applyAsLong(drainBytes, other.drainBytes));
    }
}
