// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.proto.v1.DrainScope;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;

/** Where a call about drains looks for instances. An empty part stands for all. It is not stored with a drain. */
record Scope(String namespace, String group, String cluster) {

    static final Scope ALL = new Scope("", "", "");

    private static final String ALL_NAMESPACES = "*";

    static Scope of(DrainScope scope, Limits limits) {
        if (scope.getNamespace().isEmpty()) {
            throw RegistryException.invalid("namespace", "", "a namespace, or * for all");
        }
        return new Scope(
                scope.getNamespace().equals(ALL_NAMESPACES) ? "" : limits.namespace(scope.getNamespace()),
                scope.getGroup().isEmpty() ? "" : limits.group(scope.getGroup()),
                scope.getCluster().isEmpty() ? "" : limits.cluster(scope.getCluster()));
    }

    /** Checks that the caller may operate every service that can be in this scope. */
    void authorize(AccessControl access, Caller caller, String action) {
        if (namespace.isEmpty()) {
            access.authorizeAll(caller, Role.OPERATE, action);
        } else {
            // Only a grant without a prefix covers the empty name.
            access.authorize(
                    caller, Role.OPERATE, new ServiceName(namespace, group.isEmpty() ? "*" : group, ""), action);
        }
    }

    boolean has(ServiceName service, InstanceKey instance) {
        return (namespace.isEmpty() || namespace.equals(service.namespace()))
                && (group.isEmpty() || group.equals(service.group()))
                && (cluster.isEmpty() || cluster.equals(instance.cluster()));
    }

    /** The part of this scope that is in the namespace and group of a service. */
    Scope around(ServiceName service) {
        return new Scope(service.namespace(), service.group(), cluster);
    }

    DrainScope message() {
        return DrainScope.newBuilder()
                .setNamespace(namespace.isEmpty() ? ALL_NAMESPACES : namespace)
                .setGroup(group)
                .setCluster(cluster)
                .build();
    }

    @Override
    public String toString() {
        return (namespace.isEmpty() ? "all namespaces" : "namespace " + namespace)
                + (group.isEmpty() ? "" : ", group " + group)
                + (cluster.isEmpty() ? "" : ", cluster " + cluster);
    }
}
