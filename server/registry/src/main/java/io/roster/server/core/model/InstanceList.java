// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The visible instances of a service at one revision, sorted by key. A new list stores only its difference from a
 * recent list or, if much has changed since the last list that was read, all instances unsorted. It builds its sorted array
 * when it is first read. A revision without readers therefore costs little. The contents never change; thread: any.
 */
final class InstanceList extends AbstractList<Instance> implements RandomAccess {

    private static final Comparator<Instance> BY_KEY = Comparator.comparing(Instance::key);

    static final InstanceList EMPTY = new InstanceList(new Instance[0]);

    /** A list stores all instances when more than 1/n of them have changed since the last list that does so. */
    private static final int MAX_CHANGED_DIVISOR = 2;

    /**
     * Small batches share one difference of up to this length. A chain with a link for each batch would stay in memory
     * until the list is read, and the garbage collector would copy it link by link.
     */
    private static final int MAX_JOINED = 16;

    private final int size;

    /** The sorted instances, or null until they are needed. This or one of the next two fields is set at any time. */
    private volatile Instance @Nullable [] array;

    /** The instances in any order. */
    private volatile Instance @Nullable [] unsorted;

    private volatile @Nullable Difference difference;

    /**
     * The difference from an older list.
     *
     * @param changed the oldest change first; an instance may occur several times
     * @param changes how many changes there are between this list and the last one that has all instances
     */
    private record Difference(InstanceList older, List<VisibleInstance> changed, int changes) {}

    private InstanceList(Instance[] array) {
        this.size = array.length;
        this.array = array;
    }

    private InstanceList(int size, Instance @Nullable [] unsorted, @Nullable Difference difference) {
        this.size = size;
        this.unsorted = unsorted;
        this.difference = difference;
    }

    /** A list of these instances, in any order. */
    static InstanceList of(List<Instance> instances) {
        return new InstanceList(sorted(instances.toArray(new Instance[0])));
    }

    private static Instance[] sorted(Instance[] instances) {
        Instance[] sorted = instances.clone();
        Arrays.sort(sorted, BY_KEY);
        return sorted;
    }

    /**
     * The list after a change.
     *
     * @param all returns all instances after the change, in any order; called now or not at all
     */
    InstanceList with(BatchDelta changed, Supplier<Instance[]> all) {
        Difference mine = difference;
        int changes = changed.size() + (mine == null ? 0 : mine.changes());
        int newSize = size + changed.growth();
        if (changes > size / MAX_CHANGED_DIVISOR) {
            return new InstanceList(newSize, all.get(), null);
        }
        if (mine == null || mine.changed().size() + changed.size() > MAX_JOINED) {
            return new InstanceList(newSize, null, new Difference(this, changed.appendedTo(List.of()), changes));
        }
        return new InstanceList(
                newSize, null, new Difference(mine.older(), changed.appendedTo(mine.changed()), changes));
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Instance get(int index) {
        return array()[index];
    }

    /** The instance of a key, or null if there is none. */
    @Nullable
    Instance find(InstanceKey key) {
        InstanceList list = this;
        Difference last = difference;
        if (last != null && last.changed().size() <= MAX_JOINED) {
            for (int i = last.changed().size() - 1; i >= 0; i--) {
                if (last.changed().get(i).key().equals(key)) {
                    return last.changed().get(i).instance();
                }
            }
            list = last.older();
        }
        Instance[] sorted = list.array();
        int at = search(key, sorted, 0);
        return at < 0 ? null : sorted[at];
    }

    private Instance[] array() {
        Instance[] built = array;
        return built == null ? build() : built;
    }

    /** Goes back to the last list with all instances and applies the changes since then. Two threads may do this at once. */
    private Instance[] build() {
        Deque<List<VisibleInstance>> since = new ArrayDeque<>();
        InstanceList list = this;
        Instance[] sorted = list.sortedArray();
        while (sorted == null) {
            Difference last = list.difference;
            if (last != null) {
                since.push(last.changed());
                list = last.older();
            }
            sorted = list.sortedArray();
        }
        if (since.isEmpty()) {
            return sorted;
        }
        Instance[] built = apply(merged(since), sorted, size);
        // The order matters: a concurrent reader must find one of the two.
        array = built;
        difference = null;
        return built;
    }

    /** The sorted instances, or null if this list only has a difference. */
    private Instance @Nullable [] sortedArray() {
        Instance[] all = unsorted;
        if (all != null) {
            array = sorted(all);
            unsorted = null;
        }
        return array;
    }

    /** Sorts changes by key. The newest state of each key counts. */
    private static VisibleInstance[] merged(Collection<List<VisibleInstance>> oldestFirst) {
        List<VisibleInstance> each = new ArrayList<>();
        oldestFirst.forEach(each::addAll);
        VisibleInstance[] all = each.toArray(new VisibleInstance[0]);
        Arrays.sort(all, VisibleInstance.BY_KEY);
        int size = 0;
        for (int i = 0; i < all.length; i++) {
            if (i + 1 == all.length || !all[i].key().equals(all[i + 1].key())) {
                all[size++] = all[i];
            }
        }
        return Arrays.copyOf(all, size);
    }

    private static Instance[] apply(VisibleInstance[] changed, Instance[] sorted, int size) {
        Instance[] result = new Instance[size];
        int from = 0;
        int to = 0;
        for (VisibleInstance seen : changed) {
            int at = search(seen.key(), sorted, from);
            int until = at >= 0 ? at : -at - 1;
            System.arraycopy(sorted, from, result, to, until - from);
            to += until - from;
            from = at >= 0 ? until + 1 : until;
            Instance now = seen.instance();
            if (now != null) {
                result[to++] = now;
            }
        }
        System.arraycopy(sorted, from, result, to, sorted.length - from);
        return result;
    }

    /** The index of a key in a sorted array, searched from an index on, or {@code -(insertion point) - 1}. */
    private static int search(InstanceKey key, Instance[] sorted, int from) {
        int low = from;
        int high = sorted.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = sorted[middle].key().compareTo(key);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }
}
