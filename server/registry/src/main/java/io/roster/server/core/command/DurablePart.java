// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.core.model.ServiceSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of a service that can outlive the server: its settings, its persistent instances, and overrides. All calls by
 * one command take effect together. Used by one thread at a time.
 */
public interface DurablePart {

    /** Whether the service has an instance, an override or settings of its own. */
    boolean exists();

    /** The limits that values must keep to. */
    Limits limits();

    /**
     * Registers persistent instances; each replaces the persistent instance with the same key.
     *
     * @param match which other persistent instances it replaces
     */
    void registerPersistent(List<Instance> instances, InstanceMatch match);

    /** Removes persistent instances: all of them or, if one does not exist (NOT_FOUND), none. */
    void deregisterPersistent(List<InstanceKey> keys, InstanceMatch match);

    /** Sets the health of a persistent instance; NOT_FOUND if there is none. */
    void setHealthy(InstanceKey key, boolean isHealthy);

    /** The persistent instances. */
    Set<InstanceKey> registeredKeys();

    /** The override of an instance, or null. */
    @Nullable
    InstanceOverride override(InstanceKey key);

    /**
     * Sets whole overrides.
     *
     * @param condition that of the command; with {@code INSTANCE_REGISTERED} they get no revision, as on servers of version 1
     */
    void setOverrides(Map<InstanceKey, InstanceOverride> overrides, DurableCommand.SetOverride.Condition condition);

    /** The origins of the values in the override of an instance. */
    OverrideOrigins origins(InstanceKey key);

    /** Replaces them. The instance must have an override. */
    void setOrigins(InstanceKey key, OverrideOrigins origins);

    /** Removes the override of an instance; NOT_FOUND if there is none, ABORTED if it has another revision than an expected one. */
    void removeOverride(InstanceKey key, @Nullable Long expectedRevision);

    /** Ends some drains of an instance. Returns whether there were any. */
    boolean endDrains(InstanceKey key, Predicate<Drain> which);

    /** What operators have set for the whole service. */
    ServiceSettings settings();

    /**
     * Replaces the settings.
     *
     * @return the settings with their new revision
     */
    ServiceSettings configure(ServiceSettings settings);

    /**
     * Removes the settings and all overrides; NOT_FOUND if the service does not exist, FAILED_PRECONDITION if it has
     * instances.
     */
    void removeService();
}
