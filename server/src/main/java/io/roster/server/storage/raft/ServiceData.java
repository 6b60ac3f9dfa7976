// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.Sets;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.TrafficRules;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The durable data of one service. Its settings and overrides may still have rules and drains in the {@link
 * MetadataView}. Guarded by its {@link DurableServices}.
 */
final class ServiceData {

    ServiceSettings settings = ServiceSettings.DEFAULT;

    /** The persistent instances, as they were registered. Only {@link #put} and {@link #remove} change it. */
    final Map<InstanceKey, Instance> instances = new HashMap<>(4);

    /** What {@link DurableServices} has counted for this service. */
    DurableUsage counted = DurableUsage.NONE;

    // The estimated memory.
    private long instanceBytes;
    private long overrideBytes;
    private long drainBytes;

    /** The sum of the digests of all instances, overrides and drains. */
    private long digest;

    /**
     * The overrides of all kinds of instances. Only {@link #putOverride} and {@link #removeOverride} change it.
     */
    final Map<InstanceKey, KeptOverride> overrides = new HashMap<>(2);

    /** Only {@link #putDrains} changes it. */
    final Map<InstanceKey, KeptDrains> drains = new HashMap<>(2);

    /** When persistent instances began a slow start. Not in the digest: it depends on the configured zones. */
    final Map<InstanceKey, Long> inTrafficSinceMs = new HashMap<>(2);

    /** The number of instances with a slow start period of their own. */
    private int ownSlowStarts;

    static boolean hasOwnSlowStart(Instance instance) {
        return TrafficRules.slowStartMs(ServiceSettings.DEFAULT, instance) > 0;
    }

    boolean hasSlowStart() {
        return ownSlowStarts > 0 || MetadataView.typed(settings).policy().slowStartMs() > 0;
    }

    boolean isEmpty() {
        return drains.isEmpty() && instances.isEmpty() && overrides.isEmpty() && settings.isDefault();
    }

    void put(Instance instance) {
        remove(instance.key());
        instances.put(instance.key(), instance);
        instanceBytes += MemoryLimits.of(instance);
        digest += digest(instance);
        ownSlowStarts += hasOwnSlowStart(instance) ? 1 : 0;
    }

    void remove(InstanceKey key) {
        Instance removed = instances.remove(key);
        if (removed != null) {
            instanceBytes -= MemoryLimits.of(removed);
            digest -= digest(removed);
            ownSlowStarts -= hasOwnSlowStart(removed) ? 1 : 0;
        }
    }

    void putOverride(InstanceKey key, KeptOverride override) {
        removeOverride(key);
        overrides.put(key, override);
        overrideBytes += MemoryLimits.of(override.values());
        digest += digest(key, override);
    }

    void removeOverride(InstanceKey key) {
        KeptOverride removed = overrides.remove(key);
        if (removed != null) {
            overrideBytes -= MemoryLimits.of(removed.values());
            digest -= digest(key, removed);
        }
    }

    void putDrains(InstanceKey key, KeptDrains next) {
        KeptDrains former = next.all().isEmpty() ? drains.remove(key) : drains.put(key, next);
        digest += digest(key, next) - digest(key, former == null ? KeptDrains.NONE : former);
        drainBytes += DurableUsage.bytesOf(next.all()) - (former == null ? 0 : DurableUsage.bytesOf(former.all()));
    }

    /** Replaces all drains of an instance, including those stored in its override in the {@link MetadataView}. */
    void replaceDrains(InstanceKey key, KeptDrains next) {
        KeptOverride kept = overrides.get(key);
        InstanceOverride own = ownOverride(key);
        if (kept == null || own == null) {
            removeOverride(key);
        } else {
            putOverride(key, new KeptOverride(own, kept.revision(), kept.isLasting(), kept.origins()));
        }
        putDrains(key, next);
    }

    /** The override of an instance without the effect of drains. */
    @Nullable
    InstanceOverride ownOverride(InstanceKey key) {
        KeptOverride kept = overrides.get(key);
        return kept == null ? null : MetadataView.withoutDrains(kept.values());
    }

    OverrideOrigins origins(InstanceKey key) {
        KeptOverride kept = overrides.get(key);
        return kept == null ? OverrideOrigins.OPERATOR : kept.origins();
    }

    /** The drains that are stored in an instance's override, in the {@link MetadataView}. */
    List<Drain> marks(InstanceKey key) {
        KeptOverride kept = overrides.get(key);
        return kept == null ? List.of() : MetadataView.drainsIn(kept.values());
    }

    /** The drains of an instance, in whichever form they are stored. */
    List<Drain> drainsOf(InstanceKey key) {
        return Stream.concat(drains.getOrDefault(key, KeptDrains.NONE).all().stream(), marks(key).stream())
                .toList();
    }

    /** The instances with an override or a drain. */
    Set<InstanceKey> overriddenKeys() {
        return Sets.union(overrides.keySet(), drains.keySet());
    }

    private static long digest(InstanceKey key, KeptDrains kept) {
        return kept.all().isEmpty()
                ? 0
                : StateDigest.of(
                        key.ip(), key.port(), key.cluster(), StateDigest.ofDrains(kept.all(), kept.revision()));
    }

    private static long digest(Instance instance) {
        return Digest.mix(instance.digest() + (instance.isEnabled() ? 1 : 0));
    }

    private static long digest(InstanceKey key, KeptOverride override) {
        InstanceOverride values = override.values();
        return StateDigest.ofOrigins(key, override.origins())
                + StateDigest.of(
                        key.ip(),
                        key.port(),
                        key.cluster(),
                        values.enabled(),
                        values.weight(),
                        values.metadata(),
                        override.revision(),
                        override.isLasting());
    }

    /** See {@link DurableState#digest}. */
    long digest(ServiceName name) {
        return isEmpty()
                ? 0
                : Digest.mix(digest
                        + StateDigest.ofPolicy(settings.policy())
                        + StateDigest.of(
                                name.namespace(),
                                name.group(),
                                name.name(),
                                settings.revision(),
                                settings.protectionThreshold(),
                                settings.healthChecked(),
                                settings.declared(),
                                settings.selector()));
    }

    DurableUsage usage(ServiceName name) {
        if (isEmpty()) {
            return DurableUsage.NONE;
        }
        long bytes = MemoryLimits.of(name) + MemoryLimits.of(settings) + instanceBytes + overrideBytes;
        return new DurableUsage(1, instances.size(), bytes, overrides.size(), drains.size(), 0, drainBytes);
    }

    /** Copies the settings, and the persistent instances, overrides and drains with the given keys. */
    ServiceData about(Collection<InstanceKey> keys) {
        ServiceData part = new ServiceData();
        part.settings = settings;
        for (InstanceKey key : keys) {
            Optional.ofNullable(instances.get(key)).ifPresent(part::put);
            Optional.ofNullable(overrides.get(key)).ifPresent(override -> part.putOverride(key, override));
            part.putDrains(key, drains.getOrDefault(key, KeptDrains.NONE));
        }
        return part;
    }

    /** What must change to get from this data to another. */
    ServiceChange changeTo(ServiceData next) {
        ServiceChange change = new ServiceChange();
        if (!settings.equals(next.settings)) {
            change.settings = next.settings;
        }
        next.instances.forEach((key, instance) -> {
            if (!Objects.equals(instance, instances.get(key))) {
                change.registered.put(key, instance);
            }
        });
        change.deregistered.addAll(Sets.difference(instances.keySet(), next.instances.keySet()));
        for (InstanceKey key : Sets.union(overriddenKeys(), next.overriddenKeys())) {
            change.compare(key, this, next);
        }
        inTrafficSinceMs.keySet().forEach(key -> change.inTrafficSinceMs.put(key, 0L));
        change.inTrafficSinceMs.putAll(next.inTrafficSinceMs);
        return change;
    }
}
