// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Map;

/** An override with the origins of its values. Immutable. */
public record AttributedOverride(InstanceOverride values, OverrideOrigins origins) {
    /** Stands for an instance without an override. */
    public static final AttributedOverride NONE =
            new AttributedOverride(InstanceOverride.NONE, OverrideOrigins.OPERATOR);

    /** A new map with its {@link OverrideFields}. */
    public Map<String, String> fields() {
        return OverrideFields.of(values);
    }

    /** A new map with the fields that were set in this registry. */
    public Map<String, String> withoutCopies() {
        Map<String, String> fields = fields();
        fields.keySet().removeAll(origins.copied());
        return fields;
    }
}
