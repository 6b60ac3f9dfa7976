// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The name of a service. The server checks the characters: an operation with a name that it does not accept fails with
 * {@link RosterException.Code#INVALID_ARGUMENT}.
 *
 * @param namespace the namespace, or null for the namespace of the client that uses the name
 * @param group the group within the namespace
 * @param name the name within the group
 */
public record ServiceName(@Nullable String namespace, String group, String name) implements Comparable<ServiceName> {
    /** The group of a service or configuration for which no group is given. */
    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    private static final Comparator<ServiceName> ORDER = Comparator.comparing(
                    ServiceName::namespace, Comparator.nullsFirst(Comparator.<String>naturalOrder()))
            .thenComparing(ServiceName::group)
            .thenComparing(ServiceName::name);

    /** Creates a name. Only the namespace may be null. */
    public ServiceName {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(name, "name");
    }

    /** Returns the name of a service in the default group of the client's namespace. */
    public static ServiceName of(String name) {
        return new ServiceName(null, DEFAULT_GROUP, name);
    }

    /** Returns the name of a service in a group of the client's namespace. */
    public static ServiceName of(String group, String name) {
        return new ServiceName(null, group, name);
    }

    /** Returns the name of a service in the given namespace and group. */
    public static ServiceName of(String namespace, String group, String name) {
        return new ServiceName(Objects.requireNonNull(namespace, "namespace"), group, name);
    }

    /** This name with a namespace: its own or, if it has none, the default. */
    ServiceName within(String defaultNamespace) {
        return namespace == null ? new ServiceName(defaultNamespace, group, name) : this;
    }

    /** Compares by namespace, then by group, then by name. A null namespace comes first. */
    @Override
    public int compareTo(ServiceName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return (namespace == null ? "" : namespace + "/") + group + "/" + name;
    }
}
