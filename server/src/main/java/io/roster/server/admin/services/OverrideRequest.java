// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.services;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.OverrideFields;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an operator's request changes in an override. Immutable.
 *
 * @param added metadata entries that are added to those of the override
 * @param removed metadata keys that are then removed from the override
 * @param clearsEnabled whether the registered value of {@code enabled} applies again
 * @param expected the override that the operator has read, or null for any
 */
public record OverrideRequest(
        SetOverride command,
        Map<String, String> added,
        Set<String> removed,
        boolean clearsEnabled,
        @Nullable InstanceOverride expected) {

    public static OverrideRequest of(SetOverride command) {
        return new OverrideRequest(command, Map.of(), Set.of(), false, null);
    }

    /** This edit without its value for {@code enabled}, and without the stored one. */
    OverrideRequest clearingEnabled() {
        return new OverrideRequest(withValues(command.patch().withoutEnabled()), added, removed, true, expected);
    }

    /** Its command with other values. */
    SetOverride withValues(InstanceOverride values) {
        return new SetOverride(command.service(), command.key(), values, command.condition());
    }

    /** Whether it would replace a value that has changed since the operator has read it. */
    boolean conflictsWith(InstanceOverride present) {
        if (expected == null) {
            return false;
        }
        Map<String, String> read = OverrideFields.of(expected);
        Map<String, String> before = OverrideFields.of(present);
        Map<String, String> after = OverrideFields.of(applyTo(present));
        return Sets.union(before.keySet(), after.keySet()).stream()
                .filter(field -> !Objects.equals(before.get(field), after.get(field)))
                .anyMatch(field -> !Objects.equals(before.get(field), read.get(field)));
    }

    private InstanceOverride applyTo(InstanceOverride present) {
        InstanceOverride kept = clearsEnabled ? present.withoutEnabled() : present;
        InstanceOverride patched = kept.patchedWith(patchOf(present));
        Map<String, String> metadata = patched.metadata();
        return metadata == null
                ? patched
                : new InstanceOverride(
                        patched.enabled(), patched.weight(), Maps.filterKeys(metadata, key -> !removed.contains(key)));
    }

    /** The values to set, with the added entries among the metadata of an override. */
    InstanceOverride patchOf(InstanceOverride present) {
        if (added.isEmpty()) {
            return command.patch();
        }
        Map<String, String> metadata = new HashMap<>(Objects.requireNonNullElse(present.metadata(), Map.of()));
        metadata.putAll(added);
        return command.patch().patchedWith(new InstanceOverride(null, null, metadata));
    }
}
