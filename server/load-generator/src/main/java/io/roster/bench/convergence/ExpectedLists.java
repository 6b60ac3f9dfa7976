// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The instances that should be registered, as the publishers record them. Each instance has one publisher, and a
 * server handles the requests of one stream in order, so the last request determines the expected state. Thread: any.
 */
public final class ExpectedLists {

    private final Map<String, Map<Address, Listed>> services = new ConcurrentHashMap<>();

    private final ChangeTimes times = new ChangeTimes();

    ChangeTimes times() {
        return times;
    }

    public void put(String service, Listed instance) {
        services.computeIfAbsent(service, name -> new ConcurrentHashMap<>()).put(instance.address(), instance);
    }

    public void remove(String service, Address address) {
        services.computeIfAbsent(service, name -> new ConcurrentHashMap<>()).remove(address);
    }

    /** Whether a list equals the expected list of the service. */
    public boolean matches(String service, Collection<Listed> list) {
        Set<Listed> actual = new HashSet<>(list);
        return actual.size() == list.size()
                && actual.equals(
                        Set.copyOf(services.getOrDefault(service, Map.of()).values()));
    }

    public Set<String> services() {
        return Set.copyOf(services.keySet());
    }
}
