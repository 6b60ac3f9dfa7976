// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.ServiceEvent;
import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.SubscriptionKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares two lists of a service. */
final class ListComparison {
    private ListComparison() {}

    /** Whether two lists have the same instances and conditions. */
    static boolean areEqual(InstanceList a, InstanceList b) {
        return a.conditions().equals(b.conditions())
                && a.cacheAge().isPresent() == b.cacheAge().isPresent()
                && a.size() == b.size()
                && Arrays.equals(a.toArray(), b.toArray());
    }

    /**
     * The event that leads from one list to another. Both are sorted by their keys, and share the unchanged instances.
     *
     * @param before null if there was none
     */
    static ServiceEvent event(SubscriptionKey key, @Nullable InstanceList before, InstanceList after) {
        List<Instance> earlier = before == null ? List.of() : before;
        List<Instance> added = new ArrayList<>();
        List<Instance> removed = new ArrayList<>();
        List<Instance> changed = new ArrayList<>();
        int i = 0;
        int j = 0;
        while (i < earlier.size() && j < after.size()) {
            Instance former = earlier.get(i);
            Instance present = after.get(j);
            int order = compareKeys(former, present);
            if (order < 0) {
                removed.add(former);
                i++;
            } else if (order > 0) {
                added.add(present);
                j++;
            } else {
                if (!Objects.equals(former, present)) {
                    changed.add(present);
                }
                i++;
                j++;
            }
        }
        removed.addAll(earlier.subList(i, earlier.size()));
        added.addAll(after.subList(j, after.size()));
        return new ServiceEvent(key.service(), key.view(), added, removed, changed, after);
    }

    @SuppressWarnings("ReferenceEquality") // It only saves the comparison.
    private static int compareKeys(Instance a, Instance b) {
        return a == b ? 0 : InstanceKey.of(a).compareTo(InstanceKey.of(b));
    }
}
