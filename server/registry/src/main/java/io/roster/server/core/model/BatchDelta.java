// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The visible changes that one batch made to a service: the new state of each changed instance, and the effect on the
 * numbers of the list. Immutable.
 */
public final class BatchDelta {

    private final VisibleInstance[] sorted;

    /** For each changed instance what consumers saw before, or null; may be longer than {@link #sorted}. */
    private final @Nullable Instance[] before;

    private final int growth;
    private final int healthyGrowth;
    private final long digestGrowth;

    private BatchDelta(
            VisibleInstance[] sorted, @Nullable Instance[] before, int growth, int healthyGrowth, long digestGrowth) {
        this.sorted = sorted;
        this.before = before;
        this.growth = growth;
        this.healthyGrowth = healthyGrowth;
        this.digestGrowth = digestGrowth;
    }

    /**
     * Compares what consumers saw before a batch with what they see after it. Shard loop only.
     *
     * @param touched the visible state of each instance just before it was changed, in the order of the changes
     * @param visible the visible instance of a key after the batch, or null if consumers do not see it
     */
    public static BatchDelta between(List<VisibleInstance> touched, Function<InstanceKey, @Nullable Instance> visible) {
        VisibleInstance[] before = sorted(touched);
        VisibleInstance[] after = new VisibleInstance[before.length];
        @Nullable Instance[] former = new Instance[before.length];
        int size = 0;
        int growth = 0;
        int healthyGrowth = 0;
        long digestGrowth = 0;
        for (int i = 0; i < before.length; i++) {
            VisibleInstance was = before[i];
            if (i > 0 && was.key().equals(before[i - 1].key())) {
                // Changed twice in this batch: the first entry is the published state.
                continue;
            }
            VisibleInstance is = new VisibleInstance(was.key(), visible.apply(was.key()));
            if (!Objects.equals(was.instance(), is.instance())) {
                former[size] = was.instance();
                after[size++] = is;
                growth += is.count() - was.count();
                healthyGrowth += is.healthy() - was.healthy();
                digestGrowth += is.digest() - was.digest();
            }
        }
        return new BatchDelta(
                size == after.length ? after : Arrays.copyOf(after, size), former, growth, healthyGrowth, digestGrowth);
    }

    /** Some earlier changes, followed by those of this batch. */
    List<VisibleInstance> appendedTo(List<VisibleInstance> earlier) {
        if (earlier.isEmpty()) {
            return Arrays.asList(sorted);
        }
        VisibleInstance[] all = earlier.toArray(new VisibleInstance[earlier.size() + sorted.length]);
        System.arraycopy(sorted, 0, all, earlier.size(), sorted.length);
        return Arrays.asList(all);
    }

    /** Sorts by key. Entries with the same key keep their order. */
    private static VisibleInstance[] sorted(List<VisibleInstance> touched) {
        VisibleInstance[] sorted = touched.toArray(new VisibleInstance[0]);
        if (sorted.length > 1) {
            Arrays.sort(sorted, VisibleInstance.BY_KEY);
        }
        return sorted;
    }

    public int size() {
        return sorted.length;
    }

    /** The change in the number of instances. */
    int growth() {
        return growth;
    }

    /** The change in the number of healthy instances. */
    int healthyGrowth() {
        return healthyGrowth;
    }

    /** The number to add to the digest of the list. */
    long digestGrowth() {
        return digestGrowth;
    }

    /** What consumers see of the changed instance with this number, from 0 to {@link #size} - 1. */
    public VisibleInstance after(int index) {
        return sorted[index];
    }

    /** What they saw of it before the batch, or null if they did not see it. */
    public @Nullable Instance before(int index) {
        return before[index];
    }

    /** Whether an instance that took calls takes none any more. */
    boolean hasLoss() {
        for (int i = 0; i < sorted.length; i++) {
            Instance was = before[i];
            Instance is = sorted[i].instance();
            if (was != null && was.takesCalls() && (is == null || !is.takesCalls())) {
                return true;
            }
        }
        return false;
    }

    InstanceKey[] keys() {
        InstanceKey[] keys = new InstanceKey[sorted.length];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = sorted[i].key();
        }
        return keys;
    }
}
