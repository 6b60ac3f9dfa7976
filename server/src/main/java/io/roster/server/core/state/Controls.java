// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Zones;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The overrides and drains of one service. Each is stored under one key, and applies to the instances that have this key
 * as any of their names. Thread: the shard's loop, except for {@link #has}.
 */
final class Controls {

    /** Shared by the services that have never had any, and never changed. */
    static final Controls NONE = new Controls();

    private volatile Map<InstanceKey, InstanceOverride> overrides = Map.of();

    private volatile Map<InstanceKey, List<Drain>> drains = Map.of();

    /** The held drains whose scope has the service. */
    List<Drain> held = List.of();

    /** Whether an override or a drain is stored under a key. */
    boolean has(InstanceKey key) {
        return overrides.containsKey(key) || drains.containsKey(key);
    }

    boolean isEmpty() {
        return overrides.isEmpty() && drains.isEmpty();
    }

    Map<InstanceKey, InstanceOverride> overrides() {
        return overrides;
    }

    void setOverride(InstanceKey key, @Nullable InstanceOverride override) {
        overrides = with(overrides, key, override);
    }

    void setDrains(InstanceKey key, List<Drain> all) {
        drains = with(drains, key, all.isEmpty() ? null : all);
    }

    private static <V> Map<InstanceKey, V> with(Map<InstanceKey, V> map, InstanceKey key, @Nullable V value) {
        Map<InstanceKey, V> changed = map.isEmpty() ? new ConcurrentHashMap<>(2) : map;
        if (value == null) {
            changed.remove(key);
        } else {
            changed.put(key, value);
        }
        return changed;
    }

    /** The override of an instance. Values under its listed key come first. */
    @Nullable
    InstanceOverride overrideOf(Registration claim) {
        if (overrides.isEmpty()) {
            return null;
        }
        InstanceOverride result = overrides.get(claim.instance().key());
        for (InstanceKey key : claim.otherKeys()) {
            InstanceOverride other = overrides.get(key);
            if (other != null) {
                result = result == null ? other : other.patchedWith(result);
            }
        }
        return result;
    }

    /** The own drains of an instance, and those of some held ones that match it. */
    List<Drain> drainsOf(Registration claim, List<Drain> held, Zones zones) {
        if (drains.isEmpty() && held.isEmpty()) {
            return List.of();
        }
        InstanceKey listed = claim.instance().key();
        Set<Drain> all = new LinkedHashSet<>(drains.getOrDefault(listed, List.of()));
        claim.otherKeys().forEach(key -> all.addAll(drains.getOrDefault(key, List.of())));
        if (!held.isEmpty()) {
            String zone = zones.of(InstanceFacts.effective(claim.instance(), false, overrideOf(claim), List.of()));
            InstanceKey sent = claim.sent().key();
            held.stream()
                    .filter(drain -> drain.matches(claim.service(), sent, listed.ip(), zone, claim.selectedApp()))
                    .forEach(drain -> {
                        all.removeIf(own -> !own.isHeld() && own.selector().equals(drain.selector()));
                        all.add(drain);
                    });
        }
        return List.copyOf(all);
    }
}
