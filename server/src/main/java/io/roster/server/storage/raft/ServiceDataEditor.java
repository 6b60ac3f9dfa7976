// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.DurablePart;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes the durable data of one service on behalf of one command. The result depends only on the data, so the same log
 * always leads to the same data. Guarded by its {@link DurableServices}.
 */
final class ServiceDataEditor implements DurablePart {

    private final ServiceName name;
    private final ServiceData data;
    private final Limits limits;
    private final long index;
    private final ServiceChange change = new ServiceChange();

    /** The overrides and drains that the command has touched, as they were before. */
    private final Map<InstanceKey, ServiceData> touched = new LinkedHashMap<>(2);

    /**
     * @param index the position of the command in the log
     */
    ServiceDataEditor(ServiceName name, ServiceData data, Limits limits, long index) {
        this.name = name;
        this.data = data;
        this.limits = limits;
        this.index = index;
    }

    ServiceChange change() {
        touched.forEach((key, before) -> change.compare(key, before, data));
        return change;
    }

    private void touch(InstanceKey key) {
        touched.computeIfAbsent(key, first -> data.about(List.of(key)));
    }

    @Override
    public boolean exists() {
        return !data.isEmpty();
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public void registerPersistent(List<Instance> instances, InstanceMatch match) {
        for (Instance instance : instances) {
            if (match != InstanceMatch.KEY) {
                same(instance.key(), match).stream()
                        .filter(key -> !key.equals(instance.key()))
                        .forEach(this::deregister);
            }
            change.deregistered.remove(instance.key());
            register(instance);
        }
    }

    private void register(Instance instance) {
        KeptOverride override = data.overrides.get(instance.key());
        if (override != null && !override.isLasting() && !data.instances.containsKey(instance.key())) {
            // It belonged to an ephemeral instance with the same address.
            dropOverride(instance.key());
        }
        if (!data.instances.containsKey(instance.key())) {
            endDrains(instance.key(), drain -> !drain.isHeld());
        }
        data.put(instance);
        change.registered.put(instance.key(), instance);
    }

    private void deregister(InstanceKey key) {
        data.remove(key);
        change.registered.remove(key);
        change.deregistered.add(key);
        endDrains(key, drain -> !drain.isHeld());
        dropOverride(key);
    }

    private void dropOverride(InstanceKey key) {
        if (data.overrides.containsKey(key)) {
            touch(key);
            data.removeOverride(key);
        }
    }

    @Override
    public boolean endDrains(InstanceKey key, Predicate<Drain> which) {
        KeptDrains kept = data.drains.get(key);
        if (kept == null || kept.all().stream().noneMatch(which)) {
            return false;
        }
        touch(key);
        data.putDrains(
                key, new KeptDrains(kept.all().stream().filter(which.negate()).toList(), kept.revision()));
        return true;
    }

    private List<InstanceKey> same(InstanceKey key, InstanceMatch match) {
        if (match == InstanceMatch.KEY) {
            return data.instances.containsKey(key) ? List.of(key) : List.of();
        }
        return data.instances.keySet().stream()
                .filter(each -> match.isSame(each, key))
                .toList();
    }

    @Override
    public void deregisterPersistent(List<InstanceKey> keys, InstanceMatch match) {
        List<InstanceKey> found = new ArrayList<>(keys.size());
        for (InstanceKey key : keys) {
            List<InstanceKey> same = same(key, match);
            if (same.isEmpty()) {
                throw notRegistered(key);
            }
            found.addAll(same);
        }
        found.forEach(this::deregister);
    }

    private RegistryException notRegistered(InstanceKey key) {
        return RegistryException.notFound(ErrorText.NO_PERSISTENT_INSTANCE.of(key, name));
    }

    @Override
    public void setHealthy(InstanceKey key, boolean isHealthy) {
        Instance instance = data.instances.get(key);
        if (instance == null) {
            throw notRegistered(key);
        }
        register(instance.withHealthy(isHealthy));
    }

    @Override
    public Set<InstanceKey> registeredKeys() {
        return data.instances.keySet();
    }

    @Override
    public @Nullable InstanceOverride override(InstanceKey key) {
        KeptOverride override = data.overrides.get(key);
        return override == null ? null : override.values();
    }

    @Override
    public void setOverrides(Map<InstanceKey, InstanceOverride> overrides, SetOverride.Condition condition) {
        overrides.forEach((key, values) -> {
            KeptOverride next = new KeptOverride(values, 0, false, origins(key));
            KeptOverride former = data.overrides.getOrDefault(key, next);
            if (condition != SetOverride.Condition.INSTANCE_REGISTERED || former.isLasting()) {
                boolean isLasting = former.isLasting() || condition == SetOverride.Condition.LASTING;
                next = new KeptOverride(values, after(former.revision()), isLasting, former.origins());
            }
            touch(key);
            data.putOverride(key, next);
        });
    }

    @Override
    public OverrideOrigins origins(InstanceKey key) {
        return data.origins(key);
    }

    @Override
    public void setOrigins(InstanceKey key, OverrideOrigins origins) {
        KeptOverride kept = Objects.requireNonNull(data.overrides.get(key));
        data.putOverride(key, new KeptOverride(kept.values(), kept.revision(), kept.isLasting(), origins));
    }

    /** The next revision. The log of a restored backup begins again at index 1. */
    private long after(long revision) {
        return Math.max(index, revision + 1);
    }

    @Override
    public void removeOverride(InstanceKey key, @Nullable Long expectedRevision) {
        KeptOverride override = data.overrides.get(key);
        if (override == null) {
            List<Drain> drains = data.drainsOf(key);
            throw RegistryException.notFound(ErrorText.NO_OVERRIDE.of(
                    key,
                    name,
                    drains.isEmpty()
                            ? ""
                            : ErrorText.DRAINED_INSTEAD.of(drains.get(0).selector())));
        }
        if (expectedRevision != null && expectedRevision != override.revision()) {
            throw RegistryException.aborted("the override of " + key + " was set again");
        }
        dropOverride(key);
    }

    @Override
    public ServiceSettings settings() {
        return data.settings;
    }

    @Override
    public ServiceSettings configure(ServiceSettings settings) {
        data.settings = settings.withRevision(after(data.settings.revision()));
        change.settings = data.settings;
        return data.settings;
    }

    @Override
    public void removeService() {
        if (!data.instances.isEmpty()) {
            throw RegistryException.precondition(ErrorText.HAS_INSTANCES.of(name));
        }
        if (data.isEmpty()) {
            throw RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(CommonText.SERVICE.of(name)));
        }
        List.copyOf(data.overrides.keySet()).forEach(this::dropOverride);
        List.copyOf(data.drains.keySet()).forEach(key -> endDrains(key, drain -> true));
        data.settings = ServiceSettings.DEFAULT;
        change.settings = data.settings;
    }
}
