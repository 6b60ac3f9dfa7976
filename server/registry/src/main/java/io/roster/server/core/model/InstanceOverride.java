// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Values that an operator has set for an instance. They take precedence over the registered values. Immutable.
 *
 * @param enabled whether consumers may see the instance, or null to use the registered value
 * @param weight the weight, or null to use the registered value
 * @param metadata entries that are added to the registered metadata and replace entries with the same key, or null
 */
public record InstanceOverride(
        @Nullable Boolean enabled,
        @Nullable Double weight,
        @Nullable Map<String, String> metadata) {

    public static final InstanceOverride NONE = new InstanceOverride(null, null, null);

    public InstanceOverride {
        metadata = metadata == null ? null : Map.copyOf(metadata);
    }

    /** The instance with these values in place of the registered ones. */
    public Instance applyTo(Instance instance) {
        Instance result = enabled == null ? instance : instance.withEnabled(enabled);
        result = weight == null ? result : result.withWeight(weight);
        if (metadata == null || metadata.isEmpty()) {
            return result;
        }
        Map<String, String> merged = new HashMap<>(result.metadata());
        merged.putAll(metadata);
        return result.withMetadata(merged);
    }

    /** These values without those that one of the drains gives its instance: disabled, or the weight 0. */
    public InstanceOverride withoutEffectOf(List<Drain> drains) {
        boolean repeatsDisabled =
                Boolean.FALSE.equals(enabled) && drains.stream().anyMatch(drain -> !drain.keepsListed());
        boolean repeatsWeight = weight != null && weight == 0 && drains.stream().anyMatch(Drain::keepsListed);
        return new InstanceOverride(repeatsDisabled ? null : enabled, repeatsWeight ? null : weight, metadata);
    }

    public InstanceOverride withoutEnabled() {
        return new InstanceOverride(null, weight, metadata);
    }

    /** Whether {@link #patchedWith} this override replaces one of the {@link OverrideFields}. */
    public boolean replaces(String field) {
        return switch (field) {
            case OverrideFields.ENABLED -> enabled != null;
            case OverrideFields.WEIGHT -> weight != null;
            default -> metadata != null;
        };
    }

    /** This override with the values of a newer one, as far as that has any. */
    public InstanceOverride patchedWith(InstanceOverride newer) {
        return new InstanceOverride(
                newer.enabled == null ? enabled : newer.enabled,
                newer.weight == null ? weight : newer.weight,
                newer.metadata == null ? metadata : newer.metadata);
    }
}
