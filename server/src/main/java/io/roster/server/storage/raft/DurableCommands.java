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
import io.roster.server.core.command.Requester;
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

    private final DurableStore store;
    private final Registry registry;
    private final DurableQuota quota;

    /** Who asks for a command, and the key that makes its retries take effect once, or 0. */
    private record Request(Requester by, long key) {}

    /** @param quota caps what the writers of one namespace can store */
    public DurableCommands(DurableStore store, Registry registry, PrincipalQuota quota) {
        this.store = store;
        this.registry = registry;
        this.quota = new DurableQuota(store, registry, quota);
    }

    public DurableDrains drains() {
        return new DurableDrains(store, quota);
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
        writeFor((DurableCommand<T>) command, Requester.SERVER, requestKey, ack);
    }

    /** The same for a durable command, within the limits of its requester. */
    public <T extends @Nullable Object> void writeFor(
            DurableCommand<T> durable, Requester by, long requestKey, Ack<T> ack) {
        Request request = new Request(by, requestKey);
        Futures.acknowledge(
                CompletableFuture.completedFuture(durable).thenCompose(same -> checkAndSubmit(same, request)),
                outcome -> {
                    registry.count(durable, outcome.isApplied());
                    ack.done(outcome);
                });
    }

    @SuppressWarnings("unchecked") // T is the type that each command returns.
    private <T extends @Nullable Object> CompletableFuture<Outcome<T>> checkAndSubmit(
            DurableCommand<T> command, Request request) {
        CompletableFuture<?> result;
        if (command instanceof SetOverride set) {
            result = convert(set.service(), List.of(set.key()))
                    .thenCompose(done -> overrideKeepingDrains(withoutMarks(set), request));
        } else if (command instanceof DurableCommand.SwapOverride swap) {
            result = convert(swap.service(), List.of(swap.key()))
                    .thenCompose(done -> change(swap, List.of(swap.key()), request));
        } else if (command instanceof RemoveOverride remove) {
            result = convert(remove.service(), List.of(remove.key()))
                    .thenCompose(done -> submit(withRevision(remove), request));
        } else if (command instanceof ConfigureService configure) {
            result = configure(configure, configure.declared(), request);
        } else if (command instanceof ConfigureCluster configure) {
            result = configure(configure, configure.settings().metadata(), request);
        } else if (command instanceof EditMetadata edit) {
            result = edit(edit, request);
        } else if (command instanceof ReplaceOverrides replace
                && !replace.overrides().isEmpty()) {
            result = change(replace, List.copyOf(replace.overrides().keySet()), request);
        } else if (command instanceof RegisterPersistentInstances register) {
            result = register(register, request);
        } else if (command instanceof RemoveService remove) {
            result = remove(remove, request);
        } else if (command instanceof DeclareService declare) {
            result = declare(declare, request);
        } else {
            result = submit(command, request);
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

    private CompletableFuture<?> register(RegisterPersistentInstances command, Request request) {
        if (!store.isOnDisk()) {
            throw RegistryException.precondition(ErrorText.NO_DURABLE_INSTANCES.of());
        }
        List<Instance> meant = command.instances().stream()
                .map(each -> store.services().meant(command.service(), each))
                .toList();
        return change(
                new RegisterPersistentInstances(command.service(), meant, command.match()),
                meant.stream().map(Instance::key).toList(),
                request);
    }

    /** Declares a service. Its existence is checked here, because the Raft log does not know ephemeral instances. */
    private CompletableFuture<Outcome<ServiceSettings>> declare(DeclareService command, Request request) {
        boolean exists = registry.exists(command.service());
        if (exists && command.condition() == DeclareService.Condition.NEW) {
            throw RegistryException.precondition(ErrorText.EXISTS_ALREADY.of(CommonText.SERVICE.of(command.service())));
        }
        // Rules that are still stored in the metadata would be replaced with it.
        Map<TrafficPolicy.Rule, String> rules = MetadataView.rulesIn(
                store.services().about(command.service(), List.of()).settings.declared());
        rules.putAll(command.rules());
        return configure(
                new DeclareService(
                        command.service(),
                        command.metadata(),
                        command.selector(),
                        rules,
                        command.protectionThreshold(),
                        exists ? DeclareService.Condition.ALWAYS : command.condition(),
                        command.expectedRevision()),
                command.metadata(),
                request);
    }

    private CompletableFuture<?> remove(RemoveService command, Request request) {
        ServiceName service = command.service();
        if (registry.hasKind(service, true)
                || registry.hasKind(service, false)
                || !store.services().has(service)) {
            registry.settings(service).checkRevision(command.expectedRevision());
            return forget(service);
        }
        // It has not ended by itself, so a second removal is an error.
        return submit(command, request).thenCompose(removed -> forget(service).handle((done, failure) -> removed));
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
    private CompletableFuture<Outcome<InstanceOverride>> overrideKeepingDrains(SetOverride command, Request request) {
        ServiceName service = command.service();
        InstanceKey key = command.key();
        InstanceOverride patch = command.patch();
        if (drains().entry(service, key).drains().stream().noneMatch(drain -> MetadataView.ends(patch, drain))) {
            return override(command, request);
        }
        return override(new SetOverride(service, key, InstanceOverride.NONE, command.condition()), request)
                .thenCompose(created -> {
                    AttributedOverride present = drains().override(service, key);
                    AttributedOverride next = new AttributedOverride(
                            present.values().patchedWith(patch),
                            present.origins().without(patch::replaces));
                    var swap = new DurableCommand.SwapOverride(service, key, present, next);
                    return change(swap, List.of(key), new Request(request.by(), 0))
                            .thenApply(swapped -> Outcome.applied(swapped.revision(), next.values()));
                });
    }

    private CompletableFuture<Outcome<InstanceOverride>> override(SetOverride command, Request request) {
        ServiceName service = command.service();
        InstanceKey key = command.key();
        if (store.services().instance(service, key) != null) {
            // It ends with its instance.
            return change(
                    new SetOverride(service, key, command.patch(), SetOverride.Condition.INSTANCE_REGISTERED),
                    List.of(key),
                    request);
        }
        if (command.condition() != SetOverride.Condition.INSTANCE_REGISTERED) {
            return change(command, List.of(key), request);
        }
        return withInstances(service, registered -> {
            command.checkAmong(registered);
            return change(
                    new SetOverride(service, key, command.patch(), SetOverride.Condition.ALWAYS),
                    List.of(key),
                    request);
        });
    }

    private CompletableFuture<?> edit(EditMetadata command, Request request) {
        ServiceName service = command.service();
        return withInstances(service, registered -> {
            List<InstanceKey> keys = command.among(registered);
            boolean hasEphemeral =
                    keys.stream().anyMatch(key -> store.services().instance(service, key) == null);
            EditMetadata checked =
                    new EditMetadata(service, Set.copyOf(keys), command.edit(), command.entries(), hasEphemeral);
            return convert(service, keys).thenCompose(done -> change(checked, keys, request));
        });
    }

    /** Calls {@code next} with the keys of a service's registered instances, on the service's loop. */
    private <T> CompletableFuture<T> withInstances(
            ServiceName service, Function<Set<InstanceKey>, CompletableFuture<T>> next) {
        RegistryShard shard = registry.shardOf(service);
        return CompletableFuture.completedFuture(service)
                .thenComposeAsync(name -> next.apply(Set.copyOf(shard.storedKeys(name))), shard.loop()::run);
    }

    /** Writes a command that adds nothing. */
    private <T extends @Nullable Object> CompletableFuture<Outcome<T>> submit(
            DurableCommand<T> command, Request request) {
        return store.submit(command, request.by().account(), request.key());
    }

    /** Writes a change of some instances or their overrides if their present values and the limits allow it. */
    private <T extends @Nullable Object> CompletableFuture<Outcome<T>> change(
            DurableCommand<T> command, List<InstanceKey> keys, Request request) {
        return quota.submit(command, quota.growth(command, keys), request.by(), request.key());
    }

    /** Writes settings if the limits allow it. Only the log decides about their conditions. */
    private <T extends @Nullable Object> CompletableFuture<Outcome<T>> configure(
            DurableCommand<T> command, @Nullable Map<String, String> metadata, Request request) {
        DurableUsage more;
        try {
            more = quota.growth(command, List.of());
        } catch (RegistryException unmet) {
            // The condition may be true when the log applies the command.
            more = new DurableUsage(0, 0, MemoryLimits.of(metadata), 0, 0, 0, 0);
        }
        return quota.submit(command, more, request.by(), request.key());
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
