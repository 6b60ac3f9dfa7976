// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.roster.server.core.model.EurekaStatus;
import io.roster.server.core.model.ServiceName;
import io.roster.server.protocol.eureka.EurekaInstance.Action;
import io.roster.server.security.principal.Role;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The instances of an application that have changed lately, in their present state. A Eureka client does not say which
 * version it has, so every client gets all of them as its delta. Immutable.
 */
final class ApplicationChanges {

    /** As in Eureka. */
    static final long KEPT_MS = 180_000;

    /** The memory of the deleted instances, which the limits of the registry no longer count. */
    final long deletedBytes;

    private final SortedMap<String, Change> byId;
    private final Set<ServiceName> services;
    private final ApplicationElement whole;

    private record Change(long atMs, EurekaInstance instance) {}

    ApplicationChanges(String name) {
        this(name, ImmutableSortedMap.of());
    }

    private ApplicationChanges(String name, SortedMap<String, Change> byId) {
        List<EurekaInstance> instances =
                byId.values().stream().map(Change::instance).toList();
        this.byId = ImmutableSortedMap.copyOfSorted(byId);
        this.whole = new ApplicationElement(name, instances);
        this.services =
                instances.stream().flatMap(each -> each.services().stream()).collect(Collectors.toUnmodifiableSet());
        this.deletedBytes = instances.stream()
                .filter(each -> each.action() == Action.DELETED)
                .mapToLong(EurekaInstance::weight)
                .sum();
    }

    int size() {
        return byId.size();
    }

    /** These changes and those between two versions. With zones, one change can add or remove any instance for some zone. */
    ApplicationChanges with(@Nullable ListedApplication before, ListedApplication after, long nowMs) {
        Map<String, EurekaInstance> former = before == null ? Map.of() : before.instances;
        boolean hasZones = after.hasZones() || (before != null && before.hasZones());
        SortedMap<String, Change> all = new TreeMap<>(byId);
        former.forEach((id, was) -> {
            if (!after.instances.containsKey(id)) {
                all.put(id, new Change(nowMs, was.as(Action.DELETED)));
            }
        });
        after.instances.forEach((id, is) -> {
            EurekaInstance was = former.get(id);
            if (hasZones || !is.equals(was)) {
                all.put(id, new Change(nowMs, is.as(action(was, is))));
            }
        });
        return new ApplicationChanges(whole.name, all);
    }

    ApplicationChanges withoutOld(long nowMs) {
        SortedMap<String, Change> kept = Maps.filterValues(byId, each -> nowMs - each.atMs() < KEPT_MS);
        return kept.size() == size() ? this : new ApplicationChanges(whole.name, kept);
    }

    /** @param present null if the application has no instances */
    ApplicationElement seenBy(Audience audience, @Nullable ListedApplication present) {
        boolean isWhole =
                present == null || !present.hasZones() || audience.zone().isEmpty();
        for (ServiceName each : services) {
            isWhole &= audience.principal().may(Role.READ, each);
        }
        if (isWhole) {
            return whole;
        }
        return new ApplicationElement(
                whole.name,
                byId.values().stream()
                        .map(Change::instance)
                        .filter(each -> each.isReadableBy(audience.principal()))
                        .map(each -> present != null && present.isHidden(each, audience.zone())
                                ? each.as(Action.DELETED)
                                : each)
                        .toList());
    }

    /** eureka-js-client damages its list if it lacks a modified instance, and it keeps none that is starting. */
    private Action action(@Nullable EurekaInstance was, EurekaInstance is) {
        if (is.equals(was)) {
            Change earlier = byId.get(is.id());
            return earlier == null ? Action.ADDED : earlier.instance().action();
        }
        return was == null || was.status() == EurekaStatus.STARTING ? Action.ADDED : Action.MODIFIED;
    }
}
