// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import org.jspecify.annotations.Nullable;

/**
 * What a response may contain. Thread: any.
 *
 * @param namespace empty for all
 * @param caller null for another member, which filters for its own caller
 */
record Visibility(
        AccessControl access, String namespace, @Nullable Caller caller) {

    static Visibility of(AccessControl access, Limits limits, String namespace, @Nullable Caller caller) {
        return new Visibility(access, namespace.isEmpty() ? "" : limits.namespace(namespace), caller);
    }

    /** Who is charged for the work; nobody for another member. */
    String budgetName() {
        return caller == null ? "" : caller.budgetName();
    }

    boolean hasNamespace(String other) {
        return namespace.isEmpty() || namespace.equals(other);
    }

    boolean has(ServiceName service) {
        return hasNamespace(service.namespace())
                && (caller == null || access.readable(caller).test(service));
    }

    boolean has(ConfigKey key, Role role) {
        return hasNamespace(key.namespace())
                && (caller == null
                        || access.mayConfig(caller, role, key.namespace(), key.group() + '/' + key.dataId()));
    }

    boolean hasAuditLog() {
        return caller == null || access.grants(caller).stream().anyMatch(grant -> grant.coversAll(Role.OPERATE));
    }
}
