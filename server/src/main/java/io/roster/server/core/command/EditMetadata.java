// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Changes the metadata in the overrides of several registered instances. If one change is refused, none is made.
 * Returns the instances that were changed.
 *
 * @param only the instances to change, or null for all of the service; NOT_FOUND if one of them is not registered
 * @param entries the entries to put; for {@link Edit#REMOVE} only the keys matter
 */
public record EditMetadata(ServiceName service, @Nullable Set<InstanceKey> only, Edit edit, Map<String, String> entries)
        implements DurableCommand<List<InstanceKey>> {

    /** The change to make with the entries. */
    public enum Edit {
        PUT,
        REMOVE
    }

    @Override
    public List<InstanceKey> applyToDurable(DurablePart target) {
        List<InstanceKey> registered = target.registeredKeys();
        if (only != null && !Set.copyOf(registered).containsAll(only)) {
            throw RegistryException.of(
                    RegistryException.Code.NOT_FOUND, "an instance of " + service + " is not registered");
        }
        Map<InstanceKey, InstanceOverride> edited = new LinkedHashMap<>();
        for (InstanceKey key : registered) {
            if (only == null || only.contains(key)) {
                edited.put(key, edited(target.override(key), target.limits()));
            }
        }
        target.setOverrides(edited);
        return List.copyOf(edited.keySet());
    }

    /**
     * The override of an instance after the change.
     *
     * @param former the present override, or null
     * @throws RegistryException INVALID_ARGUMENT if its metadata would exceed a limit
     */
    public InstanceOverride edited(@Nullable InstanceOverride former, Limits limits) {
        InstanceOverride patch =
                new InstanceOverride(null, null, limits.metadata(edited(former == null ? null : former.metadata())));
        return former == null ? patch : former.patchedWith(patch);
    }

    private Map<String, String> edited(@Nullable Map<String, String> former) {
        Map<String, String> metadata = new HashMap<>(former == null ? Map.of() : former);
        if (edit == Edit.PUT) {
            metadata.putAll(entries);
        } else {
            metadata.keySet().removeAll(entries.keySet());
        }
        return metadata;
    }
}
