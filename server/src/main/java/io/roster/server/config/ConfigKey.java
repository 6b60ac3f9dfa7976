// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.core.model.Budget;

/**
 * Identifies a configuration.
 *
 * @param dataId its name within the group
 */
public record ConfigKey(String namespace, String group, String dataId) implements Comparable<ConfigKey> {

    /** The memory of this key in a client's list of configurations, by estimate. */
    public long bytes() {
        return Budget.bytes(namespace, group, dataId);
    }

    /** The configuration with the same group and name in another namespace. */
    public ConfigKey in(String otherNamespace) {
        return new ConfigKey(otherNamespace, group, dataId);
    }

    @Override
    public int compareTo(ConfigKey other) {
        int order = namespace.compareTo(other.namespace);
        if (order == 0) {
            order = group.compareTo(other.group);
        }
        return order == 0 ? dataId.compareTo(other.dataId) : order;
    }

    @Override
    public String toString() {
        return namespace + '/' + group + '/' + dataId;
    }
}
