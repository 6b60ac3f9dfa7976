// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One application as the clients of a zone see it. It equals that of an earlier catalog while its services have not
 * changed. Immutable.
 *
 * @param services usually one; their names differ only in case
 */
record ListedApplication(List<ListedService> services, String zone) {

    /** The applications in which these services have instances, by their names. */
    static SortedMap<String, ListedApplication> of(Collection<ListedService> services, String zone) {
        SortedMap<String, ListedApplication> all = new TreeMap<>();
        for (ListedService each : services) {
            all.merge(each.application(), new ListedApplication(List.of(each), zone), ListedApplication::with);
        }
        all.values().removeIf(each -> each.instances().isEmpty());
        return all;
    }

    String name() {
        return services.get(0).application();
    }

    /** The instances by their IDs, sorted. */
    Map<String, EurekaInstance> instances() {
        return services.size() == 1
                ? services.get(0).byId(zone)
                : EurekaInstance.byId(services.stream().flatMap(each -> each.byId(zone).values().stream()));
    }

    private ListedApplication with(ListedApplication other) {
        return new ListedApplication(
                Stream.concat(services.stream(), other.services.stream()).toList(), zone);
    }
}
