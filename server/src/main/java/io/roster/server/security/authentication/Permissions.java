// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.security.principal.Grant;
import java.util.List;

/**
 * The grants and roles of a user. A request replaces both or neither, so a complete definition leaves no older right.
 *
 * @param roles the names of {@link UserRole}s
 */
public record Permissions(List<Grant> grants, List<String> roles) {

    public Permissions {
        grants = List.copyOf(grants);
        roles = List.copyOf(roles);
    }

    public boolean isEmpty() {
        return grants.isEmpty() && roles.isEmpty();
    }
}
