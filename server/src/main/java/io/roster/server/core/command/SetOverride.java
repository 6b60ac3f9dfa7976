// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import java.util.Map;

/**
 * Overrides values of an instance until the override is removed. Returns the whole override that is in force
 * afterwards.
 *
 * @param patch the values to set; null keeps the value of an earlier override
 * @param condition what must be true, or the command is refused with NOT_FOUND
 */
public record SetOverride(ServiceName service, InstanceKey key, InstanceOverride patch, Condition condition)
        implements DurableCommand<InstanceOverride> {

    /** When an override may be set. */
    public enum Condition {
        /** Always: the instance may be registered later. */
        ALWAYS,
        /** Always, because the override was in the saved state of this server. */
        RESTORED,
        /** If the instance is registered now. */
        INSTANCE_REGISTERED
    }

    @Override
    public InstanceOverride applyToDurable(DurablePart target) {
        if (condition == Condition.INSTANCE_REGISTERED
                && !target.registeredKeys().contains(key)) {
            throw RegistryException.of(
                    RegistryException.Code.NOT_FOUND, "instance " + key + " of " + service + " is not registered");
        }
        InstanceOverride former = target.override(key);
        InstanceOverride override = former == null ? patch : former.patchedWith(patch);
        target.setOverrides(Map.of(key, override));
        return override;
    }
}
