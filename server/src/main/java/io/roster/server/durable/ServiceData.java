// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import com.google.common.collect.Sets;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The durable data of one service. Guarded by its {@link DurableServices}. */
final class ServiceData {

    ServiceSettings settings = ServiceSettings.DEFAULT;

    /** The persistent instances, as they were registered. Only {@link #put} and {@link #remove} change it. */
    final Map<InstanceKey, Instance> instances = new HashMap<>(4);

    /** The estimated memory of the instances. */
    long instanceBytes;

    /** The sum of the digests of all instances and overrides. */
    private long digest;

    /**
     * The overrides of all kinds of instances. Only {@link #putOverride} and {@link #removeOverride} change it.
     */
    final Map<InstanceKey, KeptOverride> overrides = new HashMap<>(2);

    boolean isEmpty() {
        return instances.isEmpty() && overrides.isEmpty() && settings.isDefault();
    }

    void put(Instance instance) {
        remove(instance.key());
        instances.put(instance.key(), instance);
        instanceBytes += MemoryLimits.of(instance);
        digest += digest(instance);
    }

    void remove(InstanceKey key) {
        Instance removed = instances.remove(key);
        if (removed != null) {
            instanceBytes -= MemoryLimits.of(removed);
            digest -= digest(removed);
        }
    }

    void putOverride(InstanceKey key, KeptOverride override) {
        removeOverride(key);
        overrides.put(key, override);
        digest += digest(key, override);
    }

    /** Returns whether there was one. */
    boolean removeOverride(InstanceKey key) {
        KeptOverride removed = overrides.remove(key);
        if (removed != null) {
            digest -= digest(key, removed);
        }
        return removed != null;
    }

    private static long digest(Instance instance) {
        return Digest.mix(instance.digest() + (instance.isEnabled() ? 1 : 0));
    }

    private static long digest(InstanceKey key, KeptOverride override) {
        InstanceOverride values = override.values();
        return StateDigest.of(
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

    /** The estimated memory of the overrides. */
    long overrideBytes() {
        return overrides.values().stream()
                .mapToLong(override -> MemoryLimits.of(override.values()))
                .sum();
    }

    /** A copy of what there is about some instances. */
    ServiceData about(Collection<InstanceKey> keys) {
        ServiceData part = new ServiceData();
        for (InstanceKey key : keys) {
            Optional.ofNullable(instances.get(key)).ifPresent(part::put);
            Optional.ofNullable(overrides.get(key)).ifPresent(override -> part.putOverride(key, override));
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
        next.overrides.forEach((key, override) -> {
            if (!Objects.equals(override, overrides.get(key))) {
                change.overrides.put(key, override.values());
            }
        });
        change.removedOverrides.addAll(Sets.difference(overrides.keySet(), next.overrides.keySet()));
        return change;
    }
}
