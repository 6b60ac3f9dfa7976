// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import java.util.List;

/**
 * A user or a token in the durable data, beside those in the users file. Immutable.
 *
 * @param name unique among users, tokens and certificates
 * @param secret the bcrypt hash of the password, or the SHA-256 digest of the token in lower-case hex
 * @param grants what it may do, besides the grants of its roles
 * @param roles the names of its roles; see {@link UserRole}
 * @param revision grows with each change; 0 for a new account
 */
public record Account(
        String name, PrincipalView.Kind kind, String secret, List<Grant> grants, List<String> roles, long revision) {

    public Account {
        grants = List.copyOf(grants);
        roles = List.copyOf(roles);
    }

    Account withSecret(String next) {
        return new Account(name, kind, next, grants, roles, revision);
    }

    /** The same account with other roles. */
    public Account withRoles(List<String> next) {
        return new Account(name, kind, secret, grants, next, revision);
    }

    Permissions permissions() {
        return new Permissions(grants, roles);
    }

    Account withPermissions(Permissions next) {
        return new Account(name, kind, secret, next.grants(), next.roles(), revision);
    }

    Account withRevision(long next) {
        return new Account(name, kind, secret, grants, roles, next);
    }

    @Override
    public String toString() {
        return name;
    }
}
