// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The values that an override can set, as strings by the names of their fields. The names are stored. Stateless. */
public final class OverrideFields {
    public static final String ENABLED = "enabled";
    public static final String WEIGHT = "weight";

    private static final String METADATA = "metadata.";

    private OverrideFields() {}

    /** The field of one metadata entry. */
    public static String metadata(String key) {
        return METADATA + key;
    }

    public static boolean isMetadata(String field) {
        return field.startsWith(METADATA);
    }

    /** The key of a metadata field. */
    public static String key(String field) {
        return field.substring(METADATA.length());
    }

    public static boolean isDisabled(Map<String, String> fields) {
        return "false".equals(fields.get(ENABLED));
    }

    /** A new map with all fields of an instance. */
    public static Map<String, String> of(Instance instance) {
        return of(new InstanceOverride(instance.isEnabled(), instance.weight(), instance.metadata()));
    }

    /** A new map with the fields that an override sets. */
    public static Map<String, String> of(InstanceOverride override) {
        Map<String, String> fields = new HashMap<>();
        Optional.ofNullable(override.enabled()).ifPresent(enabled -> fields.put(ENABLED, enabled.toString()));
        Optional.ofNullable(override.weight()).ifPresent(weight -> fields.put(WEIGHT, weight.toString()));
        Optional.ofNullable(override.metadata())
                .ifPresent(entries -> entries.forEach((key, value) -> fields.put(metadata(key), value)));
        return fields;
    }

    /** A new map with the fields that drains set. */
    public static Map<String, String> of(List<Drain> drains) {
        return of(new InstanceOverride(
                drains.stream().allMatch(Drain::keepsListed) ? null : Boolean.FALSE,
                drains.stream().anyMatch(Drain::keepsListed) ? Double.valueOf(0) : null,
                null));
    }

    /** The override that sets these fields. */
    public static InstanceOverride override(Map<String, String> fields) {
        String enabled = fields.get(ENABLED);
        String weight = fields.get(WEIGHT);
        Map<String, String> metadata = fields.entrySet().stream()
                .filter(each -> isMetadata(each.getKey()))
                .collect(Collectors.toMap(each -> key(each.getKey()), Map.Entry::getValue));
        return new InstanceOverride(
                enabled == null ? null : Boolean.valueOf(enabled),
                weight == null ? null : Double.valueOf(weight),
                metadata.isEmpty() ? null : metadata);
    }
}
