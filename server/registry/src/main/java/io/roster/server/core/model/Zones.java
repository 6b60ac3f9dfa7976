// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds the zones of instances, and the part of a list that a caller in a zone gets. Immutable.
 *
 * @param networks the zones of addresses
 */
public record Zones(NetworkMap networks) {

    /** The key in the metadata of an instance, and the label of a client. */
    public static final String KEY = "zone";

    /** The zone of an instance: from its metadata, else from its address, else its cluster; empty if it has none. */
    public String of(Instance instance) {
        String zone = instance.metadata().getOrDefault(KEY, "");
        zone = zone.isEmpty() ? networks.valueOf(instance.key().ip()) : zone;
        String cluster = instance.key().cluster();
        return zone.isEmpty() && !cluster.equals(InstanceKey.DEFAULT_CLUSTER) ? cluster : zone;
    }

    /** The list for a caller in a zone: only the instances of this zone if enough of them are healthy, else the whole list. */
    public ServiceSnapshot select(ServiceSnapshot whole, View view, String zone) {
        if (whole.sameZone() == 0 || zone.isEmpty()) {
            return whole;
        }
        View anyHealth = view.withHealthyOnly(false);
        return whole.derived(anyHealth)
                .get(new PartsKey(anyHealth), () -> parts(whole, anyHealth))
                .getOrDefault(zone, whole);
    }

    /** The key of the lists of all zones in the cache of a snapshot. */
    private record PartsKey(View view) {}

    private Map<String, ServiceSnapshot> parts(ServiceSnapshot whole, View view) {
        Map<String, ServiceSnapshot> parts = new HashMap<>();
        whole.select(view).instances().stream()
                .collect(Collectors.groupingBy(this::of))
                .forEach((zone, instances) -> {
                    ServiceSnapshot part = whole.part(zone, instances);
                    if (countReady(instances) >= whole.sameZone() && !part.all().isProtected()) {
                        parts.put(zone, part);
                    }
                });
        return parts;
    }

    /** How many instances can take their full share of calls. Those that start slowly cannot serve a zone yet. */
    public static long countReady(List<Instance> instances) {
        return instances.stream()
                .filter(each -> each.takesCalls() && each.startingPercent() == 0)
                .count();
    }
}
