// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names of services in xDS: {@code orders}, {@code group/orders} or {@code namespace/group/orders}. What is left out is the
 * default one.
 */
final class ResourceNames {

    private ResourceNames() {}

    /** The shortest name of a service. */
    static String of(ServiceName service) {
        boolean isDefaultNamespace = service.namespace().equals(ServiceName.DEFAULT_NAMESPACE);
        // The first slashes separate the parts.
        if (!isDefaultNamespace || service.name().indexOf('/') >= 0) {
            return service.toString();
        }
        return service.group().equals(ServiceName.DEFAULT_GROUP)
                ? service.name()
                : service.group() + '/' + service.name();
    }

    /** All names of a service, beginning with the shortest. */
    static List<String> all(ServiceName service) {
        int shortest = of(service).length();
        return Stream.of(service.name(), service.group() + '/' + service.name(), service.toString())
                .filter(name -> name.length() >= shortest)
                .toList();
    }

    /** The service with this name; null if no service can have it. */
    static @Nullable ServiceName service(String name, Limits limits) {
        String[] parts = name.split("/", 3);
        try {
            return limits.service(
                    parts.length < 3 ? ServiceName.DEFAULT_NAMESPACE : parts[0],
                    parts.length < 2 ? ServiceName.DEFAULT_GROUP : parts[parts.length - 2],
                    parts[parts.length - 1]);
        } catch (RegistryException invalid) {
            return null;
        }
    }
}
