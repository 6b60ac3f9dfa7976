// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How much memory the content of the registry may use. Limits on numbers alone do not suffice: a small number of
 * instances with much metadata could fill the heap. The sizes are estimates for a 64-bit JVM, rather too high than too
 * low.
 *
 * @param registryBytes all services and registrations together
 * @param clientBytes the registrations of one client
 * @param heapBytes everything that clients make the server hold; see {@link Budget#ofHeap}
 * @param share what one account or namespace can use of what the others leave; 1 without authentication
 */
public record MemoryLimits(long registryBytes, long clientBytes, long heapBytes, double share) {

    /** Limits only the registry. */
    public MemoryLimits(long registryBytes, long clientBytes) {
        this(registryBytes, clientBytes, Long.MAX_VALUE, 1);
    }

    /** No limits, for tests. */
    public static final MemoryLimits NONE = new MemoryLimits(Long.MAX_VALUE, Long.MAX_VALUE);

    private static final long SERVICE = 600;
    private static final long REGISTRATION = 600;
    private static final long OVERRIDE = 200;
    private static final long METADATA_ENTRY = 96;
    private static final long EUREKA_FIELDS = 400;

    /** A character takes one or two bytes. */
    private static final long CHARACTER = 2;

    /** The memory of a service without registrations. */
    public static long of(ServiceName service) {
        return SERVICE
                + CHARACTER
                        * (service.namespace().length()
                                + service.group().length()
                                + service.name().length());
    }

    /** The memory of the registration of an instance. */
    public static long of(Instance instance) {
        return REGISTRATION
                + CHARACTER * instance.key().ip().length()
                + of(instance.metadata())
                + of(instance.eureka());
    }

    private static long of(@Nullable EurekaFields fields) {
        return fields == null
                ? 0
                : EUREKA_FIELDS
                        + CHARACTER * fields.length()
                        + METADATA_ENTRY * fields.dataCenter().metadata().size();
    }

    /** The memory of an override. */
    public static long of(InstanceOverride override) {
        return OVERRIDE + of(override.metadata());
    }

    /** The memory of settings; 0 for the default ones. */
    public static long of(ServiceSettings settings) {
        long bytes = of(settings.declared()) + of(settings.selector());
        for (String rule : settings.policy().written().values()) {
            bytes += METADATA_ENTRY + CHARACTER * rule.length();
        }
        for (ClusterSettings cluster : settings.clusters().values()) {
            bytes += OVERRIDE + of(cluster.checker()) + of(cluster.metadata());
        }
        return bytes;
    }

    /** The memory of metadata; 0 if it is null. */
    public static long of(@Nullable Map<String, String> metadata) {
        long bytes = 0;
        if (metadata != null && !metadata.isEmpty()) {
            for (Map.Entry<String, String> entry : metadata.entrySet()) {
                bytes += METADATA_ENTRY
                        + CHARACTER
                                * (entry.getKey().length() + entry.getValue().length());
            }
        }
        return bytes;
    }
}
