// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.journal;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.GrayRule;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A synchronized value, split into the fields that can be changed one by one. Immutable.
 *
 * @param values by name, without those that have their default
 */
public record ValueFields(boolean isPresent, Map<String, String> values) {
    public static final ValueFields ABSENT = new ValueFields(false, Map.of());

    public static final String CONTENT = "content";
    public static final String RULE = "rule";
    public static final String TYPE = "type";
    public static final String APP = "app";
    public static final String TAGS = "tags";
    public static final String DESCRIPTION = "description";
    public static final String NAME = "name";
    public static final String WEIGHT = "weight";
    public static final String ENABLED = "enabled";
    public static final String HEALTHY = "healthy";
    public static final String THRESHOLD = "threshold";
    public static final String SELECTOR = "selector";
    public static final String CHECK_PORT = "check port";
    public static final String INSTANCE_PORT = "instance port";
    public static final String CHECKER = "checker";

    /** The name of the field for one entry of metadata. */
    public static String metadata(String key) {
        return "metadata " + key;
    }

    /** Nacos keeps no attributes of a gray version. */
    public static ValueFields of(ContentDigest content, ConfigAttributes attributes, @Nullable GrayRule rule) {
        Builder fields = new Builder().add(CONTENT, content.sha256Text(), "");
        if (rule != null) {
            return fields.add(RULE, rule.kind() + " " + rule.expression(), "").build();
        }
        // The key belongs to the content that it decrypts.
        return fields.add(CONTENT, content.sha256Text() + attributes.encryptedDataKey(), "")
                .add(TYPE, attributes.type(), ConfigAttributes.DEFAULT_TYPE)
                .add(APP, attributes.app(), "")
                .add(TAGS, new TreeSet<>(Splitter.on(',').splitToList(attributes.tags())), Set.of(""))
                .add(DESCRIPTION, attributes.description(), "")
                .build();
    }

    /** Without its health, which is a value of its own. */
    public static ValueFields of(Instance instance) {
        return new Builder()
                .add(WEIGHT, instance.weight(), 1.0)
                .add(ENABLED, instance.isEnabled(), true)
                .addMetadata(instance.metadata())
                .build();
    }

    /** The fields that it sets. */
    static ValueFields of(InstanceOverride override) {
        return new Builder()
                .add(WEIGHT, Objects.toString(override.weight(), ""), "")
                .add(ENABLED, Objects.toString(override.enabled(), ""), "")
                .addMetadata(Objects.requireNonNullElse(override.metadata(), Map.of()))
                .build();
    }

    /** Without its clusters. */
    public static ValueFields of(ServiceSettings settings) {
        return new Builder()
                .add(THRESHOLD, (float) settings.protectionThreshold(), 0f)
                .add(SELECTOR, settings.selector().getOrDefault("expression", ""), "")
                .addMetadata(Objects.requireNonNullElse(settings.declared(), Map.of()))
                .build();
    }

    public static ValueFields of(ClusterSettings settings) {
        ClusterSettings unset = ClusterSettings.DEFAULT;
        return new Builder()
                .add(CHECK_PORT, settings.checkPort(), unset.checkPort())
                .add(INSTANCE_PORT, settings.isInstancePortChecked(), unset.isInstancePortChecked())
                .add(
                        CHECKER,
                        new TreeMap<>(Maps.filterValues(settings.checker(), value -> !value.isEmpty())),
                        unset.checker())
                .addMetadata(settings.metadata())
                .build();
    }

    public static ValueFields of(Namespace namespace) {
        return new Builder()
                .add(NAME, namespace.name(), namespace.id())
                .add(DESCRIPTION, namespace.description(), "")
                .build();
    }

    public static ValueFields ofParent(String parent) {
        return new Builder().add(NAME, parent, "").build();
    }

    public static ValueFields ofHealth(Instance instance) {
        return new Builder().add(HEALTHY, instance.isHealthy(), true).build();
    }

    /** The same on every server and in every run. */
    public long fingerprint() {
        Hasher hasher = Hashing.sha256().newHasher().putBoolean(isPresent);
        new TreeMap<>(values).forEach((name, value) -> {
            hasher.putInt(name.length()).putUnencodedChars(name);
            hasher.putInt(value.length()).putUnencodedChars(value);
        });
        return hasher.hash().asLong();
    }

    /** The names of the fields in which another value differs. */
    Set<String> differingFrom(ValueFields other) {
        return Sets.filter(
                Sets.union(values.keySet(), other.values.keySet()),
                name -> !Objects.equals(values.get(name), other.values.get(name)));
    }

    private static final class Builder {
        private final Map<String, String> values = new HashMap<>();

        Builder add(String name, Object value, Object unset) {
            if (!value.equals(unset)) {
                values.put(name, value.toString());
            }
            return this;
        }

        Builder addMetadata(Map<String, String> entries) {
            entries.forEach((key, value) -> values.put(metadata(key), value));
            return this;
        }

        ValueFields build() {
            return new ValueFields(true, Map.copyOf(values));
        }
    }
}
