// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The name of a configuration. The server checks the characters: an operation with a name that it does not accept fails
 * with {@link RosterException.Code#INVALID_ARGUMENT}.
 *
 * @param namespace the namespace, or null for the namespace of the client that uses the name
 * @param group the group within the namespace
 * @param dataId the name within the group, such as {@code orders.yaml}
 */
public record ConfigName(@Nullable String namespace, String group, String dataId) {
    /** Creates a name. Only the namespace may be null. */
    public ConfigName {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(dataId, "dataId");
    }

    /** Returns the name of a configuration in the default group of the client's namespace. */
    public static ConfigName of(String dataId) {
        return new ConfigName(null, ServiceName.DEFAULT_GROUP, dataId);
    }

    /** Returns the name of a configuration in a group of the client's namespace. */
    public static ConfigName of(String group, String dataId) {
        return new ConfigName(null, group, dataId);
    }

    /** This name with a namespace: its own or, if it has none, the default. */
    ConfigName within(String defaultNamespace) {
        return namespace == null ? new ConfigName(defaultNamespace, group, dataId) : this;
    }

    @Override
    public String toString() {
        return (namespace == null ? "" : namespace + "/") + group + "/" + dataId;
    }
}
