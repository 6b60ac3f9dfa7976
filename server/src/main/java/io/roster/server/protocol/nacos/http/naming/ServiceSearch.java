// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.model.NamePattern;
import io.roster.server.transport.http.Parameters;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds services by name. A search may take long if there are many services, so it must not run on an event loop.
 * Thread: any other.
 */
final class ServiceSearch {

    /** The most namespaces that one answer contains. */
    private static final int MAX_NAMESPACES = 1_000;

    private final Registry registry;

    ServiceSearch(Registry registry) {
        this.registry = registry;
    }

    /**
     * The matching services of a namespace, sorted.
     *
     * @param group the group, or null for all
     */
    List<ServiceName> names(String namespace, @Nullable String group, Predicate<ServiceName> wanted) {
        List<ServiceName> found = new ArrayList<>();
        for (Iterator<ServiceName> names = registry.names(namespace, group, null); names.hasNext(); ) {
            ServiceName name = names.next();
            if (wanted.test(name)) {
                found.add(name);
            }
        }
        return found;
    }

    /** The namespaces that have a service. */
    List<String> namespaces() {
        return registry.namespaces(MAX_NAMESPACES);
    }

    /** The search pattern in a parameter; matches everything if the parameter is absent. */
    static Predicate<String> pattern(Parameters parameters, String name) {
        String pattern = parameters.find(name);
        return pattern == null ? text -> true : NamePattern.search(name, pattern)::matches;
    }
}
