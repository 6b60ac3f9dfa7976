// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import io.roster.server.core.command.EditMetadata;
import io.roster.server.core.command.RemoveOverride;
import io.roster.server.core.command.ReplaceOverrides;
import io.roster.server.core.command.SetOverride;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.OverrideView;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The overrides of ephemeral instances in a cluster. They are written to the durable log, so that all servers have them.
 * Each server ends them some time after the instance has left its lists; then they are removed from the log, too. Thread:
 * any; does not block.
 */
public final class SharedOverrides {

    private final DurableStore store;
    private final Registry registry;

    /** What had ended at the last call of {@link #removeEnded}. */
    private Map<ServiceName, Set<InstanceKey>> endedBefore = Map.of();

    public SharedOverrides(DurableStore store, Registry registry) {
        this.store = store;
        this.registry = registry;
    }

    void set(SetOverride command, Ack<InstanceOverride> ack) {
        if (command.condition() == SetOverride.Condition.RESTORED) {
            // The log has what is in force now.
            ack.done(Outcome.applied(0, command.patch()));
            return;
        }
        withOverrides(command.service(), ack, present -> {
            InstanceKey key = command.key();
            if (!present.containsKey(key) && command.condition() == SetOverride.Condition.INSTANCE_REGISTERED) {
                throw RegistryException.of(
                        RegistryException.Code.NOT_FOUND,
                        "instance " + key + " of " + command.service() + " is not registered");
            }
            InstanceOverride former = present.get(key);
            InstanceOverride next = former == null ? command.patch() : former.patchedWith(command.patch());
            replace(command.service(), Map.of(key, next), Set.of(), ack, next);
        });
    }

    void remove(RemoveOverride command, Ack<@Nullable Void> ack) {
        Set<InstanceKey> keys = store.state().overriddenEphemeral().getOrDefault(command.service(), Set.of());
        if (keys.contains(command.key())) {
            store.submit(new ReplaceOverrides(command.service(), Map.of(), Set.of(command.key())), ack);
        } else {
            registry.execute(command, ack);
        }
    }

    /**
     * Changes the metadata of ephemeral instances.
     *
     * @param command names instances, or means all of a service without persistent ones
     */
    void edit(EditMetadata command, Ack<List<InstanceKey>> ack) {
        withOverrides(command.service(), ack, present -> {
            Set<InstanceKey> wanted = command.only() == null ? present.keySet() : command.only();
            if (!present.keySet().containsAll(wanted)) {
                throw RegistryException.of(
                        RegistryException.Code.NOT_FOUND, "an instance of " + command.service() + " is not registered");
            }
            Map<InstanceKey, InstanceOverride> edited = new LinkedHashMap<>();
            wanted.stream()
                    .sorted()
                    .forEach(key -> edited.put(key, command.edited(present.get(key), registry.limits())));
            replace(command.service(), edited, Set.of(), ack, List.copyOf(edited.keySet()));
        });
    }

    /** Passes on the registered instances of a service with their overrides, which may be null. */
    private <T> void withOverrides(
            ServiceName service, Ack<T> ack, Consumer<Map<InstanceKey, @Nullable InstanceOverride>> task) {
        var unused = registry.claims(service).thenAccept(claims -> {
            Map<InstanceKey, @Nullable InstanceOverride> present = new LinkedHashMap<>();
            for (ClaimView claim : claims) {
                present.put(claim.registration().instance().key(), claim.override());
            }
            try {
                task.accept(present);
            } catch (RegistryException refusal) {
                ack.done(Outcome.refused(refusal));
            }
        });
    }

    private <T> void replace(
            ServiceName service,
            Map<InstanceKey, InstanceOverride> overrides,
            Set<InstanceKey> removed,
            Ack<T> ack,
            T result) {
        store.submit(new ReplaceOverrides(service, overrides, removed), outcome -> {
            RegistryException refusal = outcome.refusal();
            ack.done(refusal == null ? Outcome.applied(outcome.revision(), result) : Outcome.refused(refusal));
        });
    }

    /**
     * Removes from the log the overrides that have ended on this server. Called from time to time, on one thread.
     *
     * @param knowsAll whether the instances of all members are known: otherwise nothing is removed
     */
    public void removeEnded(boolean knowsAll) {
        Map<ServiceName, Set<InstanceKey>> written = knowsAll ? store.state().overriddenEphemeral() : Map.of();
        if (written.isEmpty()) {
            removeIfStillEnded(Map.of());
            return;
        }
        var unused = registry.overrides().thenAccept(inForce -> {
            for (OverrideView override : inForce) {
                written.getOrDefault(override.service(), new HashSet<>()).remove(override.key());
            }
            written.values().removeIf(Set::isEmpty);
            removeIfStillEnded(written);
        });
    }

    /** An override may have been written a moment ago, so it must be missing twice. */
    private synchronized void removeIfStillEnded(Map<ServiceName, Set<InstanceKey>> ended) {
        ended.forEach((service, keys) -> {
            Set<InstanceKey> twice = new HashSet<>(keys);
            twice.retainAll(endedBefore.getOrDefault(service, Set.of()));
            if (!twice.isEmpty()) {
                store.submit(new ReplaceOverrides(service, Map.of(), twice), Ack.ignored());
            }
        });
        endedBefore = ended;
    }
}
