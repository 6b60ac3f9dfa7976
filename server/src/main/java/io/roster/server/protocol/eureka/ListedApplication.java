// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.security.principal.Role;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/** One application of a {@link Catalog}. Catalogs share the same object while it does not change. Immutable. */
final class ListedApplication {

    /** By their IDs, for a consumer without a zone that may read them all. */
    final SortedMap<String, EurekaInstance> instances;

    /** The services that have its instances. */
    final List<ListedService> services;

    private final List<ListedService> withZones;
    private final ApplicationElement whole;

    ListedApplication(String name, SortedMap<String, EurekaInstance> instances, Collection<ListedService> services) {
        this.instances = instances;
        this.services = List.copyOf(services);
        this.withZones = services.stream().filter(ListedService::hasZones).toList();
        this.whole = new ApplicationElement(name, List.copyOf(instances.values()));
    }

    boolean hasZones() {
        return !withZones.isEmpty();
    }

    /** The instances that a client gets. */
    ApplicationElement seenBy(Audience audience) {
        boolean isWhole = audience.zone().isEmpty() || !hasZones();
        for (ListedService each : services) {
            isWhole &= audience.principal().may(Role.READ, each.name());
        }
        return isWhole
                ? whole
                : whole.filter(each -> each.isReadableBy(audience.principal()) && !isHidden(each, audience.zone()));
    }

    /** Whether zone-aware routing keeps an instance from the consumers in a zone. */
    boolean isHidden(EurekaInstance instance, String zone) {
        return !zone.isEmpty()
                && withZones.stream()
                        .anyMatch(each -> instance.services().contains(each.name())
                                && each.hiddenFrom(zone)
                                        .contains(instance.values().key()));
    }
}
