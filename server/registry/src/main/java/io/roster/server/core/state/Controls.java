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
 * as any of their names, in any spelling. Thread: the shard's loop, except for {@link #has}, {@link #stored} and
 * {@link #overrideOf}.
 */
final class Controls {

    /** Shared by the services that have never had any, and never changed. */
    static final Controls NONE = new Controls();

    private volatile Map<InstanceKey, InstanceOverride> overrides = Map.of();

    private volatile Map<InstanceKey, List<Drain>> drains = Map.of();

    private final Spellings spellings = new Spellings();

    /** The held drains whose scope has the service. */
    List<Drain> held = List.of();

    /** Whether an override or a drain is stored under any spelling of a key. */
    boolean has(InstanceKey key) {
        return !stored(key).isEmpty();
    }

    /** The spellings of a key that have an override or a drain. */
    List<InstanceKey> stored(InstanceKey key) {
        return spellings
                .all(key)
                .filter(each -> overrides.containsKey(each) || drains.containsKey(each))
                .toList();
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

    private <V> Map<InstanceKey, V> with(Map<InstanceKey, V> map, InstanceKey key, @Nullable V value) {
        Map<InstanceKey, V> changed = map.isEmpty() ? new ConcurrentHashMap<>(2) : map;
        V former = value == null ? changed.remove(key) : changed.put(key, value);
        if ((former == null) != (value == null)) {
            spellings.count(key, value == null ? -1 : 1);
        }
        return changed;
    }

    /** The override of an instance. Values under its listed key come first, and there those under its own spelling. */
    @Nullable
    InstanceOverride overrideOf(Registration claim) {
        if (overrides.isEmpty()) {
            return null;
        }
        InstanceOverride result = withAllSpellings(null, claim.instance().key());
        for (InstanceKey key : claim.otherKeys()) {
            result = withAllSpellings(result, key);
        }
        return result;
    }

    private @Nullable InstanceOverride withAllSpellings(@Nullable InstanceOverride first, InstanceKey key) {
        InstanceOverride result = merged(first, overrides.get(key));
        List<InstanceKey> others = spellings.others(key);
        for (int i = 0; i < others.size(); i++) {
            result = merged(result, overrides.get(others.get(i)));
        }
        return result;
    }

    private static @Nullable InstanceOverride merged(
            @Nullable InstanceOverride first, @Nullable InstanceOverride next) {
        if (first == null || next == null) {
            return first == null ? next : first;
        }
        return next.patchedWith(first);
    }

    /** The own drains of an instance, and those of some held ones that match it. */
    List<Drain> drainsOf(Registration claim, List<Drain> held, Zones zones) {
        if (drains.isEmpty() && held.isEmpty()) {
            return List.of();
        }
        Set<Drain> all = new LinkedHashSet<>();
        addDrains(claim.instance().key(), all);
        claim.otherKeys().forEach(key -> addDrains(key, all));
        if (!held.isEmpty()) {
            String zone = zones.of(InstanceFacts.effective(claim.instance(), false, overrideOf(claim), List.of()));
            InstanceKey sent = claim.sent().key().canonical();
            InstanceKey listed = claim.instance().key().canonical();
            held.stream()
                    .filter(drain -> drain.matches(claim.service(), sent, listed, zone, claim.selectedApp()))
                    .forEach(drain -> {
                        all.removeIf(own -> !own.isHeld() && own.selector().isSame(drain.selector()));
                        all.add(drain);
                    });
        }
        return List.copyOf(all);
    }

    private void addDrains(InstanceKey key, Set<Drain> all) {
        all.addAll(drains.getOrDefault(key, List.of()));
        List<InstanceKey> others = spellings.others(key);
        for (int i = 0; i < others.size(); i++) {
            all.addAll(drains.getOrDefault(others.get(i), List.of()));
        }
    }
}
