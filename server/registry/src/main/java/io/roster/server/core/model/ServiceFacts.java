// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * All that decides the lists of a service; see {@link Listing}. Immutable.
 *
 * @param instances in any order
 * @param parent the same service in the parent namespace, or null
 */
public record ServiceFacts(
        ServiceName service,
        ServiceSettings settings,
        Zones zones,
        List<InstanceFacts> instances,
        @Nullable ServiceFacts parent) {
    /** Its own instances that a key names in any spelling: those listed there, else all that have it as another name. */
    public List<InstanceFacts> named(InstanceKey key) {
        List<InstanceFacts> exact =
                instances.stream().filter(each -> each.key().isSame(key)).toList();
        return exact.isEmpty()
                ? instances.stream().filter(each -> each.isNamed(key)).toList()
                : exact;
    }

    /** The zone of an instance, or empty. */
    public String zoneOf(InstanceFacts instance) {
        return zones.of(instance.effective());
    }

    /** Whether the selector and the scope of a drain match an instance. */
    public boolean matches(Drain drain, InstanceFacts instance) {
        return drain.matches(
                service,
                instance.registered().key().canonical(),
                instance.key().canonical(),
                zoneOf(instance),
                instance.application());
    }

    /** The facts whose instances consumers get: these, or those of an ancestor while no instance is enabled. */
    public ServiceFacts source() {
        return parent == null
                        || VipAddresses.listed(this).stream()
                                .anyMatch(each -> each.effective().isEnabled())
                ? this
                : parent.source();
    }

    /** Throws FAILED_PRECONDITION if a key names an inherited instance: changing it here would have no effect. */
    public void checkNotInherited(InstanceKey key) {
        ServiceFacts source = source();
        if (named(key).isEmpty() && !source.named(key).isEmpty()) {
            throw RegistryException.precondition("instance " + key + " of " + service + " is inherited from namespace "
                    + source.service.namespace() + "; change it there");
        }
    }

    /** These facts with each own instance changed. */
    public ServiceFacts withEach(UnaryOperator<InstanceFacts> change) {
        return new ServiceFacts(
                service, settings, zones, instances.stream().map(change).toList(), parent);
    }

    public ServiceFacts withParent(@Nullable ServiceFacts other) {
        return new ServiceFacts(service, settings, zones, instances, other);
    }
}
