// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.Record;
import io.roster.server.client.PrincipalQuota;
import io.roster.server.core.command.CommandExecutor;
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
import io.roster.server.core.command.WriterQuota;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes the commands about durable data to the {@link DurableStore}, and passes all others on to the registry. Limits, and conditions
 * that depend on ephemeral instances, are checked before a command is written, because the check could have another result when the log
 * is read again. Thread: any; does not block.
 */
public final class DurableCommands {

    private static final String RAISE = "raise --principal-share";

    private final DurableStore store;
    private final Registry registry;
    private final PrincipalQuota quota;
    private final WriterQuota writerQuota;

    /** @param quota how much all persistent instances may use together, and all durable data before writers are rejected */
    public DurableCommands(DurableStore store, Registry registry, PrincipalQuota quota) {
        this.store = store;
        this.registry = registry;
        this.quota = quota;
        this.writerQuota = new DurableQuota(store, registry, quota);
    }

    public WriterQuota writerQuota() {
        return writerQuota;
    }

    public DurableDrains drains() {
        return new DurableDrains(store, registry);
    }

    /** Applies a command of any kind; its outcome comes after every reader can see the effect. */
    public <T extends @Nullable Object> void write(RegistryCommand<T> command, Ack<T> ack) {
        write(command, 0, ack);
    }

    /**
     * Applies a command of any kind, and acknowledges it when every reader can see the effect.
     *
     * @param requestKey makes the retries of a durable command take effect once, or 0; see {@link CommandExecutor}
     */
    public <T extends @Nullable Object> void write(RegistryCommand<T> command, long requestKey, Ack<T> ack) {
        if (command instanceof EphemeralCommand<T> ephemeral) {
            registry.apply(ephemeral, ack);
            return;
        }
        DurableCommand<T> durable = (DurableCommand<T>) command;
        Futures.acknowledge(
                CompletableFuture.completedFuture(durable).thenCompose(same -> checkAndSubmit(same, requestKey)),
                outcome -> {
                    registry.count(durable, outcome.isApplied());
                    ack.done(outcome);
                });
    }

    @SuppressWarnings("unchecked") // T is the type that each command returns.
    private <T extends @Nullable Object> CompletableFuture<Outcome<T>> checkAndSubmit(
            DurableCommand<T> command, long requestKey) {
        CompletableFuture<?> result;
        if (command instanceof SetOverride set) {
            result = convert(set.service(), List.of(set.key()))
                    .thenCompose(done -> overrideKeepingDrains(withoutMarks(set), requestKey));
        } else if (command instanceof DurableCommand.SwapOverride swap) {
            result = convert(swap.service(), List.of(swap.key()))
                    .thenCompose(done -> change(swap, List.of(swap.key()), requestKey));
        } else if (command instanceof RemoveOverride remove) {
            result = convert(remove.service(), List.of(remove.key()))
                    .thenCompose(done -> store.submit(withRevision(remove), requestKey));
        } else if (command instanceof ConfigureService configure) {
            registry.checkRoom(command.service(), 0, MemoryLimits.of(configure.declared()));
            result = store.submit(configure, requestKey);
        } else if (command instanceof EditMetadata edit) {
            result = edit(edit, requestKey);
        } else if (command instanceof ReplaceOverrides replace
                && !replace.overrides().isEmpty()) {
            result = change(replace, List.copyOf(replace.overrides().keySet()), requestKey);
        } else if (command instanceof RegisterPersistentInstances register) {
            List<Instance> meant = register.instances().stream()
                    .map(each -> store.services().meant(register.service(), each))
                    .toList();
            var checked = new RegisterPersistentInstances(register.service(), meant, register.match());
            checkRoom(checked);
            result = store.submit(checked, requestKey);
        } else if (command instanceof RemoveService remove) {
            result = remove(remove, requestKey);
        } else if (command instanceof DeclareService declare) {
            result = declare(declare, requestKey);
        } else {
            checkRoom(command);
            result = store.submit(command, requestKey);
        }
        return (CompletableFuture<Outcome<T>>) result;
    }

    /** Completes when the overrides of some instances hold no drains in the {@link MetadataView} any more. */
    private CompletableFuture<?> convert(ServiceName service, List<InstanceKey> keys) {
        if (!hasMarks(service, keys)) {
            return CompletableFuture.completedFuture(null);
        }
        return store.submit(DrainCommand.about(DrainCommand.Action.CONVERT, service, keys, null));
    }

    private boolean hasMarks(ServiceName service, List<InstanceKey> keys) {
        ServiceData data = store.services().about(service, keys);
        return keys.stream().anyMatch(key -> !data.marks(key).isEmpty());
    }

    /** Removes the drain marks of the {@link MetadataView} from a requested override. */
    private static SetOverride withoutMarks(SetOverride command) {
        return new SetOverride(
                command.service(), command.key(), MetadataView.withoutMarks(command.patch()), command.condition());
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

    /** Declares a service. Its existence is checked here, because the Raft log does not know ephemeral instances. */
    private CompletableFuture<Outcome<ServiceSettings>> declare(DeclareService command, long requestKey) {
        registry.checkRoom(command.service(), 0, MemoryLimits.of(command.metadata()));
        boolean exists = registry.exists(command.service());
        if (exists && command.condition() == DeclareService.Condition.NEW) {
            throw RegistryException.precondition(ErrorText.EXISTS_ALREADY.of(CommonText.SERVICE.of(command.service())));
        }
        // Rules that are still stored in the metadata would be replaced with it.
        Map<TrafficPolicy.Rule, String> rules = MetadataView.rulesIn(
                store.services().about(command.service(), List.of()).settings.declared());
        rules.putAll(command.rules());
        return store.submit(
                new DeclareService(
                        command.service(),
                        command.metadata(),
                        command.selector(),
                        rules,
                        command.protectionThreshold(),
                        exists ? DeclareService.Condition.ALWAYS : command.condition(),
                        command.expectedRevision()),
                requestKey);
    }

    private CompletableFuture<?> remove(RemoveService command, long requestKey) {
        ServiceName service = command.service();
        if (registry.hasKind(service, true)
                || registry.hasKind(service, false)
                || !store.services().has(service)) {
            registry.settings(service).checkRevision(command.expectedRevision());
            return forget(service);
        }
        // It has not ended by itself, so a second removal is an error.
        return store.submit(command, requestKey)
                .thenCompose(removed -> forget(service).handle((done, failure) -> removed));
    }

    private CompletableFuture<?> forget(ServiceName service) {
        return Futures.<@Nullable Void>applied(ack -> registry.forget(service, ack));
    }

    /** With a revision, the entry ends no drain. If there is no override, the log responds with NOT_FOUND. */
    private RemoveOverride withRevision(RemoveOverride command) {
        if (command.expectedRevision() != null) {
            return command;
        }
        InstanceKey key = command.key();
        KeptOverride present = store.services()
                .about(command.service(), List.of(key))
                .overrides
                .get(key);
        return new RemoveOverride(command.service(), key, present == null ? 0 : present.revision());
    }

    /** Values that would end a drain follow in a swap, which ends none. The first entry decides when they expire. */
    private CompletableFuture<Outcome<InstanceOverride>> overrideKeepingDrains(SetOverride command, long requestKey) {
        ServiceName service = command.service();
        InstanceKey key = command.key();
        InstanceOverride patch = command.patch();
        if (drains().entry(service, key).drains().stream().noneMatch(drain -> MetadataView.ends(patch, drain))) {
            return override(command, requestKey);
        }
        return override(new SetOverride(service, key, InstanceOverride.NONE, command.condition()), requestKey)
                .thenCompose(created -> {
                    AttributedOverride present = drains().override(service, key);
                    AttributedOverride next = new AttributedOverride(
                            present.values().patchedWith(patch),
                            present.origins().without(patch::replaces));
                    return change(new DurableCommand.SwapOverride(service, key, present, next), List.of(key), 0)
                            .thenApply(swapped -> Outcome.applied(swapped.revision(), next.values()));
                });
    }

    private CompletableFuture<Outcome<InstanceOverride>> override(SetOverride command, long requestKey) {
        ServiceName service = command.service();
        InstanceKey key = command.key();
        if (store.services().instance(service, key) != null) {
            // It ends with its instance.
            return change(
                    new SetOverride(service, key, command.patch(), SetOverride.Condition.INSTANCE_REGISTERED),
                    List.of(key),
                    requestKey);
        }
        if (command.condition() != SetOverride.Condition.INSTANCE_REGISTERED) {
            return change(command, List.of(key), requestKey);
        }
        return withInstances(service, registered -> {
            command.checkAmong(registered);
            return change(
                    new SetOverride(service, key, command.patch(), SetOverride.Condition.ALWAYS),
                    List.of(key),
                    requestKey);
        });
    }

    private CompletableFuture<?> edit(EditMetadata command, long requestKey) {
        ServiceName service = command.service();
        return withInstances(service, registered -> {
            List<InstanceKey> keys = command.among(registered);
            boolean hasEphemeral =
                    keys.stream().anyMatch(key -> store.services().instance(service, key) == null);
            EditMetadata checked =
                    new EditMetadata(service, Set.copyOf(keys), command.edit(), command.entries(), hasEphemeral);
            return convert(service, keys).thenCompose(done -> change(checked, keys, requestKey));
        });
    }

    /** Calls {@code next} with the keys of a service's registered instances, on the service's loop. */
    private <T> CompletableFuture<T> withInstances(
            ServiceName service, Function<Set<InstanceKey>, CompletableFuture<T>> next) {
        RegistryShard shard = registry.shardOf(service);
        return CompletableFuture.completedFuture(service)
                .thenComposeAsync(name -> next.apply(Set.copyOf(shard.storedKeys(name))), shard.loop()::run);
    }

    /** Writes a change of the overrides of some instances if their present values and the limits allow it. */
    private <T extends @Nullable Object> CompletableFuture<Outcome<T>> change(
            DurableCommand<T> command, List<InstanceKey> keys, long requestKey) {
        ServiceData copy = store.services().about(command.service(), keys);
        int more = keys.size() - copy.overrides.size();
        long bytes = copy.bytes();
        var unused = command.applyTo(new ServiceDataEditor(command.service(), copy, registry.limits(), 0));
        int most = registry.limits().overrides().count();
        double room = share(command) * most * registry.shards().size();
        if (more > 0 && store.services().overrideCount() + more > room) {
            String limit = share(command) < 1 ? "the writers' share of max-overrides" : "max-overrides";
            throw RegistryException.exhausted(limit, (long) (share(command) * most), ErrorText.REMOVE_SOME.of());
        }
        registry.checkRoom(command.service(), 0, copy.bytes() - bytes);
        return store.submit(command, requestKey);
    }

    /**
     * The share of the override limit that a command may fill. Users with write permission and migrations get half, or
     * three quarters to disable an instance, so that room remains for operators.
     */
    private static double share(DurableCommand<?> command) {
        if (command instanceof DurableCommand.SwapOverride swap) {
            return Boolean.FALSE.equals(swap.next().values().enabled()) ? 0.75 : 0.5;
        }
        return 1;
    }

    /**
     * Writes a command from the registry snapshot, ignoring the limits. A cluster skips overrides, because its Raft log
     * has the current ones.
     */
    public <T extends @Nullable Object> void restore(DurableCommand<T> command, Ack<T> ack) {
        if (store.log().isShared() && command instanceof SetOverride) {
            ack.done(Outcome.applied(0, null));
        } else {
            Futures.acknowledge(store.submit(command, 0), ack);
        }
    }

    /** Writes a drain from the registry snapshot. A cluster skips it, because its Raft log has the current drains. */
    public void restore(DrainCommand command, Ack<@Nullable Void> ack) {
        if (store.log().isShared()) {
            ack.done(Outcome.applied(0, null));
        } else {
            Futures.acknowledge(store.submit(command), ack);
        }
    }

    /** The settings, overrides and drains that belong in the registry snapshot, because no log on disk has them. */
    public Iterator<Record> unsaved() {
        return store.isOnDisk() ? Collections.emptyIterator() : store.state().records();
    }

    /** A number that grows whenever {@link #unsaved} may have changed. */
    public long unsavedChanges() {
        return store.isOnDisk() ? 0 : store.state().changedIndex();
    }

    /**
     * From now on, ends the overrides whose instances have been gone for long enough.
     *
     * @param knowsAll whether the instances of all servers are known. If not, no time passes: a missing instance may be registered with
     *     a server that cannot be reached.
     */
    public void expireOverrides(long periodMs, BooleanSupplier knowsAll) {
        for (RegistryShard shard : registry.shards()) {
            OverrideExpiry expiry = new OverrideExpiry(registry, shard, store);
            shard.loop().every(periodMs, () -> {
                if (knowsAll.getAsBoolean()) {
                    expiry.pass(periodMs);
                }
            });
        }
    }
}
