// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.client.SliceDigests;

/**
 * Identifies a service. {@link Limits#service} creates a name from a request and checks its parts.
 *
 * @param namespace the tenant, {@code public} by default
 * @param group the group, {@code DEFAULT_GROUP} by default
 * @param name the service's own name
 */
public record ServiceName(String namespace, String group, String name) implements Comparable<ServiceName> {

    public static final String DEFAULT_NAMESPACE = "public";
    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /** The slice of the service for {@link SliceDigests}. It is the same on all servers. */
    public int slice() {
        int hash = (namespace.hashCode() * 31 + group.hashCode()) * 31 + name.hashCode();
        hash ^= hash >>> 16;
        return (hash ^ hash >>> 8) & (SliceDigests.SLICES - 1);
    }

    /** The characters of its three parts. */
    public int length() {
        return namespace.length() + group.length() + name.length();
    }

    /** The service with the same group and name in another namespace. */
    public ServiceName in(String otherNamespace) {
        return new ServiceName(otherNamespace, group, name);
    }

    /** Whether this is a name under which Dubbo registers an interface, such as {@code providers:demo.Greeter::}. */
    public boolean isDubboInterface() {
        return name.startsWith("providers:");
    }

    @Override
    public int compareTo(ServiceName other) {
        int order = namespace.compareTo(other.namespace);
        if (order == 0) {
            order = group.compareTo(other.group);
        }
        return order == 0 ? name.compareTo(other.name) : order;
    }

    /** {@code namespace/group/name}, as in logs and error messages. */
    @Override
    public String toString() {
        return namespace + '/' + group + '/' + name;
    }
}
