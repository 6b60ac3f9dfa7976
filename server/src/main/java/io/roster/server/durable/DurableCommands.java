// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import io.roster.server.client.PrincipalQuota;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.command.ConfigureCluster;
import io.roster.server.core.command.ConfigureService;
import io.roster.server.core.command.DeclareService;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.EditMetadata;
import io.roster.server.core.command.RegisterPersistentInstances;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.command.RemoveOverride;
import io.roster.server.core.command.RemoveService;
import io.roster.server.core.command.SetOverride;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Executes registry commands: those about durable data through the {@link DurableStore}, all others directly on the
 * registry. Conditions that depend on ephemeral instances are checked before a command is written, because the check could
 * have another result when the log is read again. Thread: any; does not block.
 */
public final class DurableCommands implements CommandExecutor {

    private static final String RAISE = "raise principal-share";

    private final DurableStore store;
    private final Registry registry;
    private final PrincipalQuota quota;

    /** Null if the server is not in a cluster: then the registry alone has the overrides of ephemeral instances. */
    private final @Nullable SharedOverrides shared;

    /**
     * @param quota how much all persistent instances may use together
     * @param shared the overrides of ephemeral instances in a cluster; null without a cluster
     */
    public DurableCommands(
            DurableStore store, Registry registry, PrincipalQuota quota, @Nullable SharedOverrides shared) {
        this.store = store;
        this.registry = registry;
        this.quota = quota;
        this.shared = shared;
    }

    @Override
    public <T extends @Nullable Object> void execute(RegistryCommand<T> command, Ack<T> ack) {
        try {
            if (command instanceof EditMetadata edit) {
                @SuppressWarnings("unchecked") // T is the type that EditMetadata returns.
                Ack<List<InstanceKey>> ofEdit = (Ack<List<InstanceKey>>) (Ack<?>) ack;
                edit(edit, ofEdit);
            } else if (command instanceof RemoveService remove) {
                @SuppressWarnings("unchecked")
                Ack<@Nullable Void> ofRemoval = (Ack<@Nullable Void>) (Ack<?>) ack;
                remove(remove, ofRemoval);
            } else if (command instanceof DurableCommand<T> durable && isDurable(durable)) {
                checkRoom(durable);
                store.submit(checked(durable), ack);
            } else {
                executeEphemeral(command, ack);
            }
        } catch (RegistryException refusal) {
            ack.done(Outcome.refused(refusal));
        }
    }

    /** Executes a command that does not change durable data of a server alone. */
    @SuppressWarnings("unchecked") // T is the type that each command returns.
    private <T extends @Nullable Object> void executeEphemeral(RegistryCommand<T> command, Ack<T> ack) {
        if (shared != null && command instanceof SetOverride set) {
            registry.checkRoom(set.service(), 0, MemoryLimits.of(set.patch()));
            shared.set(set, (Ack<InstanceOverride>) (Ack<?>) ack);
        } else if (shared != null && command instanceof RemoveOverride remove) {
            shared.remove(remove, (Ack<@Nullable Void>) (Ack<?>) ack);
        } else if (shared != null && command instanceof EditMetadata edit) {
            shared.edit(edit, (Ack<List<InstanceKey>>) (Ack<?>) ack);
        } else {
            registry.execute(command, ack);
        }
    }

    /** Whether the command changes durable data: overrides are durable if their instance is. */
    private boolean isDurable(DurableCommand<?> command) {
        if (command instanceof SetOverride override) {
            return isPersistent(override.service(), override.key());
        }
        return !(command instanceof RemoveOverride override) || isPersistent(override.service(), override.key());
    }

    private boolean isPersistent(ServiceName service, InstanceKey key) {
        return store.state().instance(service, key) != null;
    }

    private void checkRoom(DurableCommand<?> command) {
        if (command instanceof RegisterPersistentInstances register) {
            int added = 0;
            long bytes = 0;
            for (Instance instance : register.instances()) {
                Instance present = store.state().instance(command.service(), instance.key());
                added += present == null ? 1 : 0;
                bytes += MemoryLimits.of(instance) - (present == null ? 0 : MemoryLimits.of(present));
            }
            // A change that needs no more room is allowed, even if a limit was lowered.
            if (added > 0 && store.state().instanceCount() + added > quota.registrations()) {
                throw RegistryException.exhausted("persistent instances", quota.registrations(), RAISE);
            }
            if (bytes > 0 && store.state().instanceBytes() + bytes > quota.registrationBytes()) {
                throw RegistryException.exhausted("bytes of persistent instances", quota.registrationBytes(), RAISE);
            }
            registry.checkRoom(command.service(), added, Math.max(0, bytes));
        } else if (command instanceof DeclareService declare) {
            registry.checkRoom(command.service(), 0, MemoryLimits.of(declare.metadata()));
        } else if (command instanceof ConfigureCluster configure) {
            registry.checkRoom(
                    command.service(), 0, MemoryLimits.of(configure.settings().metadata()));
        } else if (command instanceof SetOverride override) {
            registry.checkRoom(command.service(), 0, MemoryLimits.of(override.patch()));
        } else if (command instanceof ConfigureService configure) {
            registry.checkRoom(command.service(), 0, MemoryLimits.of(configure.declared()));
        }
    }

    /** The command with its conditions about the whole service checked; the durable data is only a part of it. */
    @SuppressWarnings("unchecked") // The result has the type of the argument.
    private <T extends @Nullable Object> DurableCommand<T> checked(DurableCommand<T> command) {
        if (!(command instanceof DeclareService declare) || !registry.exists(command.service())) {
            return command;
        }
        return switch (declare.condition()) {
            case ALWAYS -> command;
            case NEW ->
                throw RegistryException.of(
                        RegistryException.Code.FAILED_PRECONDITION, "service " + command.service() + " exists already");
            case EXISTING ->
                (DurableCommand<T>) new DeclareService(
                        declare.service(),
                        declare.metadata(),
                        declare.selector(),
                        declare.protectionThreshold(),
                        DeclareService.Condition.ALWAYS,
                        declare.expectedRevision());
        };
    }

    /** Removes the durable data of a service and then the overrides of its former instances. */
    private void remove(RemoveService command, Ack<@Nullable Void> ack) {
        ServiceName service = command.service();
        boolean hasInstances = registry.hasKind(service, true) || registry.hasKind(service, false);
        if (hasInstances || !store.state().has(service)) {
            registry.execute(command, ack);
            return;
        }
        store.submit(command, removed -> {
            if (removed.isApplied()) {
                // The durable data is removed already, so an error here must not make the command fail.
                registry.execute(command, rest -> ack.done(removed));
            } else {
                ack.done(removed);
            }
        });
    }

    /** Changes the metadata of persistent and of ephemeral instances, each in their place. */
    private void edit(EditMetadata command, Ack<List<InstanceKey>> ack) {
        Set<InstanceKey> persistent = store.state().persistentKeys(command.service());
        if (persistent.isEmpty()) {
            executeEphemeral(command, ack);
            return;
        }
        var unused = registry.claims(command.service()).thenAccept(claims -> {
            Set<InstanceKey> wanted = command.only() == null ? keys(claims) : command.only();
            RegistryException refusal = refusal(command, claims, wanted);
            if (refusal != null) {
                ack.done(Outcome.refused(refusal));
                return;
            }
            Set<InstanceKey> durable = new HashSet<>(wanted);
            durable.retainAll(persistent);
            Set<InstanceKey> ephemeral = new HashSet<>(wanted);
            ephemeral.removeAll(persistent);
            if (durable.isEmpty()) {
                executeEphemeral(command, ack);
            } else if (ephemeral.isEmpty()) {
                store.submit(only(command, durable), ack);
            } else {
                // The disk may refuse the change, so it comes first.
                store.submit(only(command, durable), first -> {
                    if (first.isApplied()) {
                        executeEphemeral(only(command, ephemeral), second -> ack.done(joined(first, second)));
                    } else {
                        ack.done(first);
                    }
                });
            }
        });
    }

    /** Why the metadata of one of the instances cannot be changed, or null: no instance is changed then. */
    private @Nullable RegistryException refusal(EditMetadata command, List<ClaimView> claims, Set<InstanceKey> wanted) {
        try {
            for (ClaimView claim : claims) {
                if (wanted.contains(claim.registration().instance().key())) {
                    command.edited(claim.override(), registry.limits());
                }
            }
            return null;
        } catch (RegistryException exceeded) {
            return exceeded;
        }
    }

    private static Set<InstanceKey> keys(List<ClaimView> claims) {
        Set<InstanceKey> keys = new HashSet<>();
        claims.forEach(claim -> keys.add(claim.registration().instance().key()));
        return keys;
    }

    private static EditMetadata only(EditMetadata command, Set<InstanceKey> keys) {
        return new EditMetadata(command.service(), Set.copyOf(keys), command.edit(), command.entries());
    }

    private static Outcome<List<InstanceKey>> joined(
            Outcome<List<InstanceKey>> first, Outcome<List<InstanceKey>> second) {
        if (!second.isApplied()) {
            return second;
        }
        List<InstanceKey> all = new ArrayList<>(first.result());
        all.addAll(second.result());
        return Outcome.applied(second.revision(), List.copyOf(all));
    }
}
