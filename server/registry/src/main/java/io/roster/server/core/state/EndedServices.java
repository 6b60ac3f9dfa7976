// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.RecentEntries;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TableSize;

/**
 * The names of services that have ended by themselves lately, because their last instance was removed. In Nacos such a
 * service exists for another minute, and scripts remove it in that time. Confined to the shard's loop.
 */
final class EndedServices {

    private static final long KEPT_MS = 60_000;

    /** Small enough for any heap. */
    private static final TableSize SIZE = new TableSize(1_000, 300);

    private final RecentEntries<ServiceName, Long> endedMs = new RecentEntries<>(SIZE, ServiceName::namespace);

    void add(ServiceName name, long nowMs) {
        endedMs.put(name, nowMs, name.length(), nowMs);
    }

    /** Forgets a name; returns whether its service has ended within the last minute. */
    boolean remove(ServiceName name, long nowMs) {
        Long ended = endedMs.remove(name);
        return ended != null && nowMs - ended < KEPT_MS;
    }
}
