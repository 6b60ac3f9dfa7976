// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The names of services that have ended by themselves lately, because their last instance was removed. In Nacos such a
 * service exists for another minute, and scripts remove it in that time. Confined to the shard's loop.
 */
final class EndedServices {

    private static final long KEPT_MS = 60_000;

    /** Above this number, the oldest names are dropped. */
    private static final int MAX_NAMES = 1_000;

    private final Map<ServiceName, Long> endedMs = new LinkedHashMap<>();

    void add(ServiceName name, long nowMs) {
        endedMs.remove(name);
        endedMs.put(name, nowMs);
        if (endedMs.size() > MAX_NAMES) {
            endedMs.remove(endedMs.keySet().iterator().next());
        }
    }

    /** Forgets a name; returns whether its service has ended within the last minute. */
    boolean remove(ServiceName name, long nowMs) {
        Long ended = endedMs.remove(name);
        return ended != null && nowMs - ended < KEPT_MS;
    }
}
