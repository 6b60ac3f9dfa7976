// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.server.core.model.InstanceKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A set of instances of one service. A sorted list needs a fifth of the memory of a hash set, and one client registers only a
 * limited number of instances. Confined to one loop.
 */
final class SortedKeys {

    private final ArrayList<InstanceKey> keys;

    /** The removals since the list last gave up its unused capacity. */
    private int removals;

    /**
     * @param expected how many instances there will probably be
     */
    SortedKeys(int expected) {
        this.keys = new ArrayList<>(expected);
    }

    boolean contains(InstanceKey key) {
        return Collections.binarySearch(keys, key) >= 0;
    }

    /** Adds an instance; false if it is there already. */
    boolean add(InstanceKey key) {
        int index = Collections.binarySearch(keys, key);
        if (index < 0) {
            keys.add(-index - 1, key);
        }
        return index < 0;
    }

    /** Removes an instance; false if it is not there. */
    boolean remove(InstanceKey key) {
        int index = Collections.binarySearch(keys, key);
        if (index >= 0) {
            keys.remove(index);
            if (++removals > keys.size()) {
                keys.trimToSize();
                removals = 0;
            }
        }
        return index >= 0;
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    /** The instances, as a copy. */
    List<InstanceKey> all() {
        return List.copyOf(keys);
    }
}
