// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;

/**
 * A change of the services of a group, relative to the previous event of the same
 * {@linkplain ServiceRegistry#watchServices(String, java.util.function.Consumer) watch}. In the first event, all
 * services count as added. The lists are sorted, and the names have their namespace.
 *
 * @param added services that have appeared, or that the client may now read
 * @param removed services that have disappeared, or that the client may no longer read
 * @param services all services after the change
 */
public record ServiceNamesEvent(List<ServiceName> added, List<ServiceName> removed, List<ServiceName> services) {
    /** Creates an event with immutable copies of the lists. Applications need this only in their tests. */
    public ServiceNamesEvent {
        added = List.copyOf(added);
        removed = List.copyOf(removed);
        services = List.copyOf(services);
    }
}
