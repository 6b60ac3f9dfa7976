// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.OverrideLimits;
import io.roster.server.outcome.RegistryException;
import java.util.HashSet;
import java.util.Set;

/** The services of one shard that have overrides; keeps the number of overrides within its limit. Confined to the shard's loop. */
final class OverriddenServices {

    private final OverrideLimits limits;
    private final Set<ServiceState> services = new HashSet<>();
    private int count;

    OverriddenServices(OverrideLimits limits) {
        this.limits = limits;
    }

    /** The services that have an override. */
    Set<ServiceState> services() {
        return services;
    }

    /**
     * Counts further overrides of a service.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there would be too many; none was counted
     */
    void add(ServiceState service, int more) {
        if (more > 0 && count + more > limits.count()) {
            throw RegistryException.exhausted("max-overrides", limits.count(), "remove some");
        }
        addOnDisk(service, more);
    }

    /** Counts further overrides of a service that were accepted and written to disk before. */
    void addOnDisk(ServiceState service, int more) {
        if (more > 0) {
            count += more;
            services.add(service);
        }
    }

    /** An override of a service was removed. */
    void remove(ServiceState service) {
        count--;
        if (service.overrides().isEmpty()) {
            services.remove(service);
        }
    }
}
