// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.ServiceEvent;
import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.SubscriptionKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares two lists of a service. */
final class ListComparison {
    private ListComparison() {}

    /** Whether two lists have the same instances and conditions. */
    static boolean areEqual(InstanceList a, InstanceList b) {
        return a.conditions().equals(b.conditions())
                && a.cacheAge().isPresent() == b.cacheAge().isPresent()
                && a.equals(b);
    }

    /**
     * The event that leads from one list to another.
     *
     * @param before null if there was none
     */
    static ServiceEvent event(SubscriptionKey key, @Nullable InstanceList before, InstanceList after) {
        Map<InstanceKey, Instance> removed = new LinkedHashMap<>();
        if (before != null) {
            before.forEach(instance -> removed.put(InstanceKey.of(instance), instance));
        }
        List<Instance> added = new ArrayList<>();
        List<Instance> changed = new ArrayList<>();
        for (Instance instance : after) {
            Instance earlier = removed.remove(InstanceKey.of(instance));
            if (earlier == null) {
                added.add(instance);
            } else if (!earlier.equals(instance)) {
                changed.add(instance);
            }
        }
        return new ServiceEvent(key.service(), key.view(), added, List.copyOf(removed.values()), changed, after);
    }
}
