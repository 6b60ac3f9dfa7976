// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.server.core.model.ServiceName;
import io.roster.server.push.NameWatch;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The watches of all WatchServices calls, by group. A change costs nothing for other groups. Thread: any. */
final class GroupWatches {
    record Group(String namespace, String name) {}

    private final Map<Group, Set<NameWatch>> watches = new ConcurrentHashMap<>();

    void add(Group group, NameWatch watch) {
        watches.compute(group, (key, present) -> {
            Set<NameWatch> all = present == null ? ConcurrentHashMap.newKeySet() : present;
            all.add(watch);
            return all;
        });
    }

    void remove(Group group, NameWatch watch) {
        watches.computeIfPresent(group, (key, all) -> {
            all.remove(watch);
            return all.isEmpty() ? null : all;
        });
    }

    /** A service may have begun or ceased to exist. */
    void onChange(ServiceName service) {
        watches.getOrDefault(new Group(service.namespace(), service.group()), Set.of())
                .forEach(watch -> watch.onChange(service));
    }
}
