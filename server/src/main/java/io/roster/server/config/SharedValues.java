// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Keeps equal parts of configurations in memory once: most configurations have the group, the author and the attributes of
 * many others. Belongs to one {@link ConfigState}.
 */
final class SharedValues {

    /** When there are more values, all are forgotten: later configurations then share new ones. */
    private static final int MAX_VALUES = 10_000;

    /** Longer attributes are only shared within one configuration, so that they are not kept when it is removed. */
    private static final int MAX_LENGTH = 200;

    private final Map<Object, Object> values = new HashMap<>();

    @SuppressWarnings("unchecked") // An equal value has the same class.
    private <T> T of(T value) {
        if (values.size() >= MAX_VALUES) {
            values.clear();
        }
        return (T) values.computeIfAbsent(value, same -> same);
    }

    /** An equal key. */
    ConfigKey of(ConfigKey key) {
        return new ConfigKey(of(key.namespace()), of(key.group()), key.dataId());
    }

    /** An equal version. */
    ConfigVersion of(ConfigVersion version) {
        ConfigChange change = version.change();
        return new ConfigVersion(
                version.revision(),
                of(version.gray()),
                version.content(),
                version.attributes().length() > MAX_LENGTH ? version.attributes() : of(version.attributes()),
                new ConfigChange(of(change.author()), of(change.address()), change.message(), change.atMs()));
    }

    /** An equal entry. */
    ConfigEntry of(ConfigEntry entry) {
        Map<Long, ConfigVersion> versions = new HashMap<>();
        Map<ConfigAttributes, ConfigAttributes> attributes = new HashMap<>();
        UnaryOperator<ConfigVersion> shared = version -> versions.computeIfAbsent(
                version.revision(),
                unused -> of(version.with(attributes.computeIfAbsent(version.attributes(), same -> same))));
        ConfigVersion current = entry.current();
        return new ConfigEntry(
                of(entry.key()),
                entry.created(),
                current == null ? null : shared.apply(current),
                entry.grays().stream()
                        .map(gray -> new GrayVersion(gray.name(), gray.rule(), shared.apply(gray.version())))
                        .toList(),
                entry.history().stream().map(shared).toList(),
                entry.rollout(),
                entry.isMigrated(),
                entry.ownership());
    }
}
