// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What has changed in the durable data of one service. Used by one thread at a time. */
final class ServiceChange {
    /** Stands for this server's clock: an old command may have no time. */
    static final long NOW = -1;

    /** The changed times of persistent instances; 0 ends a slow start. */
    final Map<InstanceKey, Long> inTrafficSinceMs = new HashMap<>(2);

    /** The new settings, or null if they did not change. */
    @Nullable
    ServiceSettings settings;

    final Map<InstanceKey, Instance> registered = new LinkedHashMap<>(4);
    final Set<InstanceKey> deregistered = new HashSet<>(2);
    final Map<InstanceKey, InstanceOverride> overrides = new LinkedHashMap<>(2);
    final Set<InstanceKey> removedOverrides = new HashSet<>(2);

    /** For each instance whose drains have changed, all that it has now. */
    final Map<InstanceKey, List<Drain>> drains = new HashMap<>(2);

    /** Adds what differs in the override and in the drains of an instance. */
    void compare(InstanceKey key, ServiceData before, ServiceData after) {
        InstanceOverride override = after.ownOverride(key);
        if (override == null && before.ownOverride(key) != null) {
            removedOverrides.add(key);
        } else if (override != null && !override.equals(before.ownOverride(key))) {
            overrides.put(key, override);
        }
        if (!after.drainsOf(key).equals(before.drainsOf(key))) {
            drains.put(key, after.drainsOf(key));
        }
    }
}
