// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.Sets;
import io.roster.server.core.model.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The instances that have changed lately. A Eureka client does not say which version it has, so every client gets all of
 * them as its delta. Immutable.
 *
 * @param sinceMs no change after this time is missing, unless it is older than {@link #KEPT_MS}
 */
record CatalogHistory(long sinceMs, List<Change> changes) {

    /** As in Eureka. */
    static final long KEPT_MS = 180_000;

    /** A larger delta would save little. */
    private static final int MAX_CHANGES = 20_000;

    /** @param instance before or after the change; its present state comes from the catalog */
    record Change(long atMs, EurekaInstance instance) {}

    static CatalogHistory beginning(long nowMs) {
        return new CatalogHistory(nowMs, List.of());
    }

    /** Whether the delta has all that a client may have missed, also if it has its list from another server. */
    boolean isComplete(long nowMs) {
        return nowMs - sinceMs >= KEPT_MS;
    }

    /** This history with the differences between two catalogs. */
    CatalogHistory with(Map<ServiceName, ListedService> before, Map<ServiceName, ListedService> after, long nowMs) {
        List<Change> all = changes.stream()
                .filter(each -> nowMs - each.atMs() < KEPT_MS)
                .collect(Collectors.toCollection(ArrayList::new));
        for (ServiceName name : Sets.union(before.keySet(), after.keySet())) {
            changed(before.get(name), after.get(name)).forEach(each -> all.add(new Change(nowMs, each)));
        }
        return all.size() > MAX_CHANGES ? beginning(nowMs) : new CatalogHistory(sinceMs, List.copyOf(all));
    }

    /** With zone-aware routing, one change can add or remove any instance in the list of some zone. */
    private static Set<EurekaInstance> changed(@Nullable ListedService before, @Nullable ListedService after) {
        if (before == null || after == null) {
            return Set.copyOf(
                    Objects.requireNonNull(before == null ? after : before).instances());
        } else if (before.equals(after)) {
            return Set.of();
        }
        Set<EurekaInstance> former = Set.copyOf(before.instances());
        Set<EurekaInstance> present = Set.copyOf(after.instances());
        return before.hasZones() || after.hasZones()
                ? Sets.union(former, present)
                : Sets.symmetricDifference(former, present);
    }
}
