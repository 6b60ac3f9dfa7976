// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.proto.storage.v1.Record;
import io.roster.server.client.PrincipalQuota;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.ConfigureCluster;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.EditMetadata;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.RemoveService;
import io.roster.server.core.command.DurableCommand.ReplaceOverrides;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.EphemeralCommand;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ReleasedForm;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the commands about durable data to the {@link DurableStore}, and passes all others on to the registry. Limits, and conditions
 * that depend on ephemeral instances, are checked before a command is written, because the check could have another result when the log
 * is read again. Thread: any; does not block.
 */
public final class DurableCommands {

    private static final String RAISE = "raise principal-share";

    private final DurableStore store;
    private final Registry registry;
    private final PrincipalQuota quota;

    /** @param quota how much all persistent instances may use together */
    public DurableCommands(DurableStore store, Registry registry, PrincipalQuota quota) {
        this.store = store;
        this.registry = registry;
        this.quota = quota;
    }

    /** Records what the commands change while a migration runs. */
    public ChangeJournal journal() {
        return store.journal();
    }

    public DurableDrains drains() {
        return new DurableDrains(store, this, registry);
    }

    /** Applies a command of any kind; its outcome comes after every reader can see the effect. */
    public <T extends @Nullable Object> void write(RegistryCommand<T> command, Ack<T> ack) {
        if (command instanceof EphemeralCommand<T> ephemeral) {
            registry.apply(ephemeral, ack);
            return;
        }
        DurableCommand<T> durable = (DurableCommand<T>) command;
        Ack<T> counted = Ack.keyed(ack.requestKey(), outcome -> {
            registry.count(durable, outcome.isApplied());
            ack.done(outcome);
        });
        refusable(counted, () -> check(durable, counted));
    }

    private static <T extends @Nullable Object> void refusable(Ack<T> ack, Runnable step) {
        try {
            step.run();
        } catch (RegistryException refusal) {
            ack.done(Outcome.refused(refusal));
        }
    }

    @SuppressWarnings("unchecked") // T is the type that each command returns.
    private <T extends @Nullable Object> void check(DurableCommand<T> command, Ack<T> ack) {
        if (command instanceof SetOverride set) {
            afterConversion(
                    set.service(),
                    List.of(set.key()),
                    ack,
                    () -> override(withoutMarks(set), (Ack<InstanceOverride>) ack));
        } else if (command instanceof RemoveOverride remove) {
            afterConversion(remove.service(), List.of(remove.key()), ack, () -> store.submit(command, ack));
        } else if (command instanceof ConfigureService configure) {
            registry.checkRoom(command.service(), 0, MemoryLimits.of(configure.declared()));
            submitSettings(configure, configure.expectedRevision(), (Ack<ServiceSettings>) ack);
        } else if (command instanceof EditMetadata edit) {
            edit(edit, (Ack<List<InstanceKey>>) ack);
        } else if (command instanceof ReplaceOverrides replace
                && !replace.overrides().isEmpty()) {
            change(command, List.copyOf(replace.overrides().keySet()), ack);
        } else if (command instanceof RegisterPersistentInstances register) {
            List<Instance> meant = register.instances().stream()
                    .map(each -> store.services().meant(register.service(), each))
                    .toList();
            var checked = new RegisterPersistentInstances(register.service(), meant, register.match());
            checkRoom(checked);
            store.submit(checked, (Ack<@Nullable Void>) ack);
        } else if (command instanceof RemoveService remove) {
            remove(remove, (Ack<@Nullable Void>) ack);
        } else if (command instanceof DeclareService declare) {
            declare(declare, (Ack<ServiceSettings>) ack);
        } else {
            checkRoom(command);
            store.submit(command, ack);
        }
    }

    /** Goes on when the overrides of some instances hold no drains any more, or an older member prevents that. */
    private <T extends @Nullable Object> void afterConversion(
            ServiceName service, List<InstanceKey> keys, Ack<T> ack, Runnable next) {
        if (!hasMarks(service, keys)) {
            next.run();
            return;
        }
        store.submit(DrainCommand.about(DrainCommand.Action.CONVERT, service, keys, null), outcome -> {
            RegistryException refusal = outcome.refusal();
            if (refusal == null || refusal.code() == RegistryException.Code.FAILED_PRECONDITION) {
                refusable(ack, next);
            } else {
                ack.done(Outcome.refused(refusal));
            }
        });
    }

    private boolean hasMarks(ServiceName service, List<InstanceKey> keys) {
        ServiceData data = store.services().about(service, keys);
        return keys.stream().anyMatch(key -> !data.marks(key).isEmpty());
    }

    /** The marks in a request do not count. Those that are still stored outlive a change of the metadata. */
    private SetOverride withoutMarks(SetOverride command) {
        InstanceOverride patch = ReleasedForm.withoutMarks(command.patch());
        ServiceData data = store.services().about(command.service(), List.of(command.key()));
        if (patch.metadata() != null
                && patch.enabled() == null
                && !data.marks(command.key()).isEmpty()) {
            InstanceOverride own = data.ownOverride(command.key());
            patch = new InstanceOverride(
                    null,
                    patch.weight(),
                    ReleasedForm.override(own == null ? patch : own.patchedWith(patch), data.marks(command.key()))
                            .metadata());
        }
        return new SetOverride(command.service(), command.key(), patch, command.condition());
    }

    private void checkRoom(DurableCommand<?> command) {
        if (command instanceof ConfigureCluster configure) {
            registry.checkRoom(
                    command.service(), 0, MemoryLimits.of(configure.settings().metadata()));
        }
    }

    private void checkRoom(RegisterPersistentInstances command) {
        if (!store.isOnDisk()) {
            throw RegistryException.precondition(ErrorText.NO_DURABLE_INSTANCES.of());
        }
        int added = 0;
        long bytes = 0;
        for (Instance instance : command.instances()) {
            Instance present = store.services().instance(command.service(), instance.key());
            added += present == null ? 1 : 0;
            bytes += MemoryLimits.of(instance) - (present == null ? 0 : MemoryLimits.of(present));
        }
        // A change that needs no more room is allowed, even if a limit was lowered.
        if (added > 0 && store.services().instanceCount() + added > quota.registrations()) {
            throw RegistryException.exhausted("persistent instances", quota.registrations(), RAISE);
        }
        if (bytes > 0 && store.services().instanceBytes() + bytes > quota.registrationBytes()) {
            throw RegistryException.exhausted("bytes of persistent instances", quota.registrationBytes(), RAISE);
        }
        registry.checkRoom(command.service(), added, Math.max(0, bytes));
    }

    /** The service may exist by its ephemeral instances alone. */
    private void declare(DeclareService command, Ack<ServiceSettings> ack) {
        registry.checkRoom(command.service(), 0, MemoryLimits.of(command.metadata()));
        boolean exists = registry.exists(command.service());
        if (exists && command.condition() == DeclareService.Condition.NEW) {
            throw RegistryException.precondition(ErrorText.EXISTS_ALREADY.of(CommonText.SERVICE.of(command.service())));
        }
        // Rules that are still stored in the metadata would be replaced with it.
        Map<TrafficPolicy.Rule, String> rules = ReleasedForm.rulesIn(
                store.services().about(command.service(), List.of()).settings.declared());
        rules.putAll(command.rules());
        submitSettings(
                new DeclareService(
                        command.service(),
                        command.metadata(),
                        command.selector(),
                        rules,
                        command.protectionThreshold(),
                        exists ? DeclareService.Condition.ALWAYS : command.condition(),
                        command.expectedRevision()),
                command.expectedRevision(),
                ack);
    }

    /** Writes a change of settings. If a member knows no traffic policies, writes the result in the released form. */
    private void submitSettings(
            DurableCommand<ServiceSettings> command, @Nullable Long expectedRevision, Ack<ServiceSettings> ack) {
        ServiceName service = command.service();
        store.submit(command, Ack.keyed(ack.requestKey(), outcome -> {
            ServiceData copy = store.services().about(service, List.of());
            boolean isTaken = command instanceof DeclareService declare
                    && declare.condition() == DeclareService.Condition.NEW
                    && store.services().has(service);
            if (!outcome.isRefusedWith(RegistryException.Code.FAILED_PRECONDITION)
                    || isTaken
                    || !copy.settings.policy().isEmpty()) {
                ack.done(outcome);
                return;
            }
            refusable(ack, () -> {
                var unused = command.applyTo(new ServiceDataEditor(service, copy, registry.limits(), 0));
                ServiceSettings next = ReleasedForm.settings(copy.settings);
                store.submit(
                        new ConfigureService(
                                service,
                                next.protectionThreshold(),
                                next.healthChecked(),
                                Objects.requireNonNullElse(next.declared(), Map.of()),
                                next.selector(),
                                expectedRevision),
                        ack);
            });
        }));
    }

    private void remove(RemoveService command, Ack<@Nullable Void> ack) {
        ServiceName service = command.service();
        if (registry.hasKind(service, true)
                || registry.hasKind(service, false)
                || !store.services().has(service)) {
            registry.settings(service).checkRevision(command.expectedRevision());
            registry.forget(service, ack);
            return;
        }
        store.submit(command, removed -> {
            if (removed.isApplied()) {
                // It has not ended by itself, so a second removal is an error.
                registry.forget(service, forgotten -> ack.done(removed));
            } else {
                ack.done(removed);
            }
        });
    }

    private void override(SetOverride command, Ack<InstanceOverride> ack) {
        ServiceName service = command.service();
        InstanceKey key = command.key();
        if (store.services().instance(service, key) != null) {
            // It ends with its instance.
            change(
                    new SetOverride(service, key, command.patch(), SetOverride.Condition.INSTANCE_REGISTERED),
                    List.of(key),
                    ack);
        } else if (command.condition() != SetOverride.Condition.INSTANCE_REGISTERED) {
            change(command, List.of(key), ack);
        } else {
            withInstances(service, ack, registered -> {
                command.checkAmong(registered);
                change(new SetOverride(service, key, command.patch(), SetOverride.Condition.ALWAYS), List.of(key), ack);
            });
        }
    }

    private void edit(EditMetadata command, Ack<List<InstanceKey>> ack) {
        ServiceName service = command.service();
        withInstances(service, ack, registered -> {
            List<InstanceKey> keys = command.among(registered);
            boolean hasEphemeral =
                    keys.stream().anyMatch(key -> store.services().instance(service, key) == null);
            EditMetadata checked =
                    new EditMetadata(service, Set.copyOf(keys), command.edit(), command.entries(), hasEphemeral);
            afterConversion(service, keys, ack, () -> change(checked, keys, ack));
        });
    }

    /** Goes on with the registered instances of a service, on its loop. */
    private <T> void withInstances(ServiceName service, Ack<T> ack, Consumer<Set<InstanceKey>> next) {
        RegistryShard shard = registry.shardOf(service);
        shard.loop().run(() -> refusable(ack, () -> next.accept(Set.copyOf(shard.storedKeys(service)))));
    }

    /** Writes a change of the overrides of some instances if their present values and the limits allow it. */
    private <T> void change(DurableCommand<T> command, List<InstanceKey> keys, Ack<T> ack) {
        ServiceData copy = store.services().about(command.service(), keys);
        int more = keys.size() - copy.overrides.size();
        long bytes = copy.overrideBytes();
        var unused = command.applyTo(new ServiceDataEditor(command.service(), copy, registry.limits(), 0));
        int most = registry.limits().overrides().count();
        if (more > 0
                && store.services().overrideCount() + more
                        > (long) most * registry.shards().size()) {
            throw RegistryException.exhausted("max-overrides", most, ErrorText.REMOVE_SOME.of());
        }
        registry.checkRoom(command.service(), 0, copy.overrideBytes() - bytes);
        submit(command, keys, ack);
    }

    /**
     * Writes a change of overrides, which each server merges with what it has. If one of them cannot do that yet, writes the result
     * instead: operators must be able to disable instances during an upgrade.
     */
    <T extends @Nullable Object> void submit(DurableCommand<T> command, List<InstanceKey> keys, Ack<T> ack) {
        store.submit(command, outcome -> {
            if (outcome.isRefusedWith(RegistryException.Code.FAILED_PRECONDITION)) {
                refusable(ack, () -> submitResult(command, keys, ack));
            } else {
                ack.done(outcome);
            }
        });
    }

    private <T extends @Nullable Object> void submitResult(
            DurableCommand<T> command, List<InstanceKey> keys, Ack<T> ack) {
        ServiceName service = command.service();
        ServiceData copy = store.services().about(service, keys);
        T value = command.applyTo(new ServiceDataEditor(service, copy, registry.limits(), 0));
        store.submit(
                new ReplaceOverrides(
                        service,
                        Maps.transformValues(copy.overrides, KeptOverride::values),
                        Sets.difference(Set.copyOf(keys), copy.overrides.keySet())),
                outcome -> {
                    RegistryException refusal = outcome.refusal();
                    ack.done(refusal == null ? Outcome.applied(outcome.revision(), value) : Outcome.refused(refusal));
                });
    }

    /** Writes a command with values of the saved state, whatever the limits are. A cluster has in its log what is in force now. */
    public <T extends @Nullable Object> void restore(DurableCommand<T> command, Ack<T> ack) {
        if (store.isShared() && command instanceof SetOverride) {
            ack.done(Outcome.applied(0, null));
        } else {
            store.submit(command, ack);
        }
    }

    /** The same for a drain. */
    public void restore(DrainCommand command, Ack<@Nullable Void> ack) {
        if (store.isShared()) {
            ack.done(Outcome.applied(0, null));
        } else {
            store.submit(command, ack);
        }
    }

    /** The settings, overrides and drains that belong into the saved state, because no log on disk has them. */
    public Iterator<Record> unsaved() {
        return store.isOnDisk() ? Collections.emptyIterator() : store.state().records();
    }

    /**
     * From now on, ends the overrides whose instances have been gone for long enough.
     *
     * @param knowsAll whether the instances of all servers are known. If not, no time passes: a missing instance may be registered with
     *     a server that cannot be reached.
     */
    public void expireOverrides(long periodMs, BooleanSupplier knowsAll) {
        for (RegistryShard shard : registry.shards()) {
            OverrideExpiry expiry = new OverrideExpiry(registry, shard, store, this);
            shard.loop().every(periodMs, () -> {
                if (knowsAll.getAsBoolean()) {
                    expiry.pass(periodMs);
                }
            });
        }
    }
}
