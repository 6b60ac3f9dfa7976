// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A change to the durable part of a service: its settings, overrides and persistent instances. The command is written
 * to the Raft log before it takes effect.
 *
 * @param <T> what the command returns
 */
public sealed interface DurableCommand<T extends @Nullable Object> extends RegistryCommand<T> {

    /**
     * Applies the command. The result depends only on the command and on the target.
     *
     * @throws RegistryException if the command is rejected; nothing was changed
     */
    @Nullable
    T applyTo(DurablePart target);

    /**
     * Registers instances that stay until they are deregistered.
     *
     * @param instances persistent ones with distinct keys
     * @param match which persistent instances they replace
     */
    record RegisterPersistentInstances(ServiceName service, List<Instance> instances, InstanceMatch match)
            implements DurableCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(DurablePart target) {
            target.registerPersistent(instances, match);
            return null;
        }
    }

    /** Removes persistent instances: all of them or, if one does not exist (NOT_FOUND), none. */
    record DeregisterPersistentInstances(ServiceName service, List<InstanceKey> keys, InstanceMatch match)
            implements DurableCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(DurablePart target) {
            target.deregisterPersistent(keys, match);
            return null;
        }
    }

    /** Sets the health of a persistent instance, which sends no heartbeats; NOT_FOUND if there is none. */
    record SetHealth(ServiceName service, InstanceKey key, boolean isHealthy)
            implements DurableCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(DurablePart target) {
            target.setHealthy(key, isHealthy);
            return null;
        }
    }

    /**
     * Overrides values of an instance. Returns the whole override that is in force afterwards. As a log entry, it
     * also ends the drains that {@link MetadataView#ends} names, so it is written in another form while there is one.
     *
     * @param patch the values to set; null keeps the value of an earlier override
     * @param condition what must be true, or the command is rejected with NOT_FOUND
     */
    record SetOverride(ServiceName service, InstanceKey key, InstanceOverride patch, SetOverride.Condition condition)
            implements DurableCommand<InstanceOverride> {

        /** When an override may be set. */
        public enum Condition {
            /** Always: the instance may be registered later. */
            ALWAYS,
            /** Always, and the override expires only after its instance has been absent for 30 days. */
            LASTING,
            /** If the instance is registered now. */
            INSTANCE_REGISTERED
        }

        /**
         * Throws NOT_FOUND if the condition requires a registered instance and the key is not in {@code registered}.
         */
        public void checkAmong(Set<InstanceKey> registered) {
            if (condition == SetOverride.Condition.INSTANCE_REGISTERED && !registered.contains(key)) {
                throw RegistryException.notFound(ErrorText.NO_SUCH_INSTANCE.of(key, service));
            }
        }

        @Override
        public InstanceOverride applyTo(DurablePart target) {
            checkAmong(target.registeredKeys());
            InstanceOverride former = target.override(key);
            InstanceOverride override = former == null ? patch : former.patchedWith(patch);
            target.setOverrides(Map.of(key, override), condition);
            target.setOrigins(key, target.origins(key).without(patch::replaces));
            target.endDrains(key, drain -> MetadataView.ends(patch, drain));
            return override;
        }
    }

    /**
     * Replaces the override of an instance on behalf of a user with write permission or a migration. It ends no drain.
     *
     * @param expected the override that was read before; the command fails with ABORTED if it has changed
     * @param next the new override; one without values removes the override
     */
    record SwapOverride(ServiceName service, InstanceKey key, AttributedOverride expected, AttributedOverride next)
            implements DurableCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(DurablePart target) {
            InstanceOverride present = target.override(key);
            if (!expected.equals(
                    present == null ? AttributedOverride.NONE : new AttributedOverride(present, target.origins(key)))) {
                throw RegistryException.aborted("the override of " + key + " has just changed; try again");
            }
            if (!next.fields().isEmpty()) {
                target.setOverrides(Map.of(key, next.values()), SetOverride.Condition.ALWAYS);
                target.setOrigins(key, next.origins());
            } else if (present != null) {
                target.removeOverride(key, null);
            }
            return null;
        }
    }

    /**
     * Removes the override of an instance; NOT_FOUND if there is none. A log entry without a revision also ends the
     * drain of this single instance, so the command gets the present revision before it is written.
     *
     * @param expectedRevision the revision of the override, or null to remove any override; the command fails
     *     with ABORTED if the revision differs
     */
    record RemoveOverride(
            ServiceName service, InstanceKey key, @Nullable Long expectedRevision)
            implements DurableCommand<@Nullable Void> {

        /** Removes an override, whatever its revision. */
        public RemoveOverride(ServiceName service, InstanceKey key) {
            this(service, key, null);
        }

        @Override
        public @Nullable Void applyTo(DurablePart target) {
            boolean wasDrained = expectedRevision == null && target.endDrains(key, Drain::isSingle);
            if (!wasDrained || target.override(key) != null) {
                target.removeOverride(key, expectedRevision);
            }
            return null;
        }
    }

    /**
     * Changes the metadata in the overrides of several registered instances. If one change is rejected, none is made.
     * Returns the instances that were changed.
     *
     * @param only the instances to change, or null for all of the service; NOT_FOUND if one of them is not registered
     * @param entries the entries to put; for {@link Edit#REMOVE} only the keys matter
     * @param isChecked whether the instances were found before the command was written, so that they need not be
     *     persistent
     */
    record EditMetadata(
            ServiceName service,
            @Nullable Set<InstanceKey> only,
            Edit edit,
            Map<String, String> entries,
            boolean isChecked)
            implements DurableCommand<List<InstanceKey>> {

        /** The change to make with the entries. */
        public enum Edit {
            PUT,
            REMOVE
        }

        /** Creates a change whose instances have not been checked yet. */
        public EditMetadata(
                ServiceName service, @Nullable Set<InstanceKey> only, Edit edit, Map<String, String> entries) {
            this(service, only, edit, entries, false);
        }

        /** The instances to change, sorted; NOT_FOUND if one of them is not among the registered ones. */
        public List<InstanceKey> among(Set<InstanceKey> registered) {
            if (only != null && !isChecked && !registered.containsAll(only)) {
                throw RegistryException.notFound("an instance of " + service + " is not registered");
            }
            return (only == null ? registered : only).stream().sorted().toList();
        }

        @Override
        public List<InstanceKey> applyTo(DurablePart target) {
            List<InstanceKey> keys = among(target.registeredKeys());
            Map<InstanceKey, InstanceOverride> edited = new LinkedHashMap<>();
            keys.forEach(key -> edited.put(key, edited(target.override(key), target.limits())));
            target.setOverrides(
                    edited, isChecked ? SetOverride.Condition.ALWAYS : SetOverride.Condition.INSTANCE_REGISTERED);
            Set<String> fields =
                    entries.keySet().stream().map(OverrideFields::metadata).collect(Collectors.toSet());
            keys.forEach(key -> target.setOrigins(key, target.origins(key).without(fields::contains)));
            return keys;
        }

        private InstanceOverride edited(@Nullable InstanceOverride former, Limits limits) {
            Map<String, String> present = former == null ? null : former.metadata();
            Map<String, String> metadata = new HashMap<>(present == null ? Map.of() : present);
            if (edit == Edit.PUT) {
                metadata.putAll(entries);
            } else {
                metadata.keySet().removeAll(entries.keySet());
            }
            InstanceOverride patch = new InstanceOverride(null, null, limits.metadata(metadata));
            return former == null ? patch : former.patchedWith(patch);
        }
    }

    /**
     * Replaces the overrides and drains of instances by overrides in the {@link MetadataView}.
     *
     * @param overrides the new overrides
     * @param removed the instances whose overrides end; those without one are ignored
     */
    record ReplaceOverrides(ServiceName service, Map<InstanceKey, InstanceOverride> overrides, Set<InstanceKey> removed)
            implements DurableCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(DurablePart target) {
            target.setOverrides(overrides, SetOverride.Condition.INSTANCE_REGISTERED);
            overrides.keySet().forEach(key -> target.setOrigins(key, OverrideOrigins.OPERATOR));
            overrides.keySet().forEach(key -> target.endDrains(key, drain -> !drain.isHeld()));
            for (InstanceKey key : removed) {
                target.endDrains(key, drain -> !drain.isHeld());
                if (target.override(key) != null) {
                    target.removeOverride(key, null);
                }
            }
            return null;
        }
    }

    /**
     * Changes settings of a whole service. Returns the settings that are in force afterwards.
     *
     * @param protectionThreshold 0 to 1, or null to leave it as it is
     * @param healthChecked whether heartbeats are checked, or null to leave it as it is
     * @param declared the metadata with which the service exists even without instances, or null to leave it as it is
     * @param selector see {@link ServiceSettings#selector}; only together with {@code declared}
     * @param rules the traffic rules to change; see {@link TrafficPolicy#with}
     * @param expectedRevision the revision of the settings that was read before, or null for any; the command fails
     *     with ABORTED if it differs
     */
    record ConfigureService(
            ServiceName service,
            @Nullable Double protectionThreshold,
            @Nullable Boolean healthChecked,
            @Nullable Map<String, String> declared,
            Map<String, String> selector,
            Map<TrafficPolicy.Rule, String> rules,
            @Nullable Long expectedRevision)
            implements DurableCommand<ServiceSettings> {

        /** Creates a change that keeps the traffic rules. */
        public ConfigureService(
                ServiceName service,
                @Nullable Double protectionThreshold,
                @Nullable Boolean healthChecked,
                @Nullable Map<String, String> declared,
                Map<String, String> selector,
                @Nullable Long expectedRevision) {
            this(service, protectionThreshold, healthChecked, declared, selector, Map.of(), expectedRevision);
        }

        /**
         * Creates an unconditional change of the protection threshold and the health check switch; null keeps a value.
         */
        public ConfigureService(
                ServiceName service, @Nullable Double protectionThreshold, @Nullable Boolean healthChecked) {
            this(service, protectionThreshold, healthChecked, null, Map.of(), null);
        }

        @Override
        public ServiceSettings applyTo(DurablePart target) {
            target.settings().checkRevision(expectedRevision);
            ServiceSettings settings = withRules(target.settings(), rules).with(protectionThreshold, healthChecked);
            // Clients set rules through a declaration. One that has nothing else does not declare the service.
            boolean hasOnlyRules = !rules.isEmpty()
                    && settings.declared() == null
                    && Map.of().equals(declared)
                    && selector.isEmpty()
                    && !(settings.policy().isEmpty()
                            && MetadataView.typed(target.settings()).policy().isEmpty());
            return target.configure(
                    declared == null || hasOnlyRules ? settings : settings.declaredWith(declared, selector));
        }
    }

    /**
     * Replaces the settings of one cluster of a service. Returns the settings of the service afterwards.
     *
     * @param expectedRevision the revision of the settings that was read before, or null for any; the command fails
     *     with ABORTED if it differs
     */
    record ConfigureCluster(
            ServiceName service,
            String cluster,
            ClusterSettings settings,
            @Nullable Long expectedRevision) implements DurableCommand<ServiceSettings> {

        /** Replaces the settings of a cluster, whatever the revision of the service. */
        public ConfigureCluster(ServiceName service, String cluster, ClusterSettings settings) {
            this(service, cluster, settings, null);
        }

        @Override
        public ServiceSettings applyTo(DurablePart target) {
            target.settings().checkRevision(expectedRevision);
            return target.configure(target.settings().withCluster(cluster, settings));
        }
    }

    /**
     * Makes a service exist although it may have no instance, or replaces its metadata, selector and protection
     * threshold. Returns the settings that are in force afterwards.
     *
     * @param metadata of the service
     * @param rules the traffic rules to change; see {@link TrafficPolicy#with}
     * @param selector see {@link ServiceSettings#selector}
     * @param protectionThreshold 0 to 1
     * @param condition what must be true, or the command is rejected
     * @param expectedRevision the revision of the settings that was read before, or null for any; the command fails
     *     with ABORTED if it differs
     */
    record DeclareService(
            ServiceName service,
            Map<String, String> metadata,
            Map<String, String> selector,
            Map<TrafficPolicy.Rule, String> rules,
            double protectionThreshold,
            DeclareService.Condition condition,
            @Nullable Long expectedRevision)
            implements DurableCommand<ServiceSettings> {

        /** Creates a declaration that keeps the traffic rules. */
        public DeclareService(
                ServiceName service,
                Map<String, String> metadata,
                Map<String, String> selector,
                double protectionThreshold,
                DeclareService.Condition condition,
                @Nullable Long expectedRevision) {
            this(service, metadata, selector, Map.of(), protectionThreshold, condition, expectedRevision);
        }

        /** When a service may be declared. */
        public enum Condition {
            ALWAYS,
            /** If it does not exist yet; else FAILED_PRECONDITION. */
            NEW,
            /** If it exists; else NOT_FOUND. */
            EXISTING
        }

        @Override
        public ServiceSettings applyTo(DurablePart target) {
            if (condition == DeclareService.Condition.NEW && target.exists()) {
                throw RegistryException.precondition(ErrorText.EXISTS_ALREADY.of(CommonText.SERVICE.of(service)));
            }
            if (condition == DeclareService.Condition.EXISTING && !target.exists()) {
                throw RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(CommonText.SERVICE.of(service)));
            }
            target.settings().checkRevision(expectedRevision);
            return target.configure(withRules(target.settings(), rules)
                    .declaredWith(metadata, selector)
                    .with(protectionThreshold, null));
        }
    }

    /**
     * Removes the settings and overrides of a service, so that it no longer exists. NOT_FOUND if it does not exist,
     * FAILED_PRECONDITION while it has instances. Scripts remove a service right after its last instance: if the
     * service has ended by itself in the last minute, the command has no effect and is no error.
     *
     * @param expectedRevision the revision of the settings that was read before, or null for any; the command fails
     *     with ABORTED if it differs
     */
    record RemoveService(ServiceName service, @Nullable Long expectedRevision)
            implements DurableCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(DurablePart target) {
            target.settings().checkRevision(expectedRevision);
            target.removeService();
            return null;
        }
    }

    /** A command without rules leaves the stored form as it is, as in the logs of all releases. */
    private static ServiceSettings withRules(ServiceSettings stored, Map<TrafficPolicy.Rule, String> rules) {
        ServiceSettings settings = rules.isEmpty() ? stored : MetadataView.typed(stored);
        return settings.withPolicy(settings.policy().with(rules));
    }
}
