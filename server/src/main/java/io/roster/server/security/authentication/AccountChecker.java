// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import java.util.List;

/** Checks the names, grants and roles of a request, and throws INVALID_ARGUMENT. Stateless; thread: any. */
final class AccountChecker {

    private static final int MAX_GRANTS = 100;
    private static final int MAX_ROLES = 10_000;
    static final int MAX_NAME_LENGTH = 512;

    private AccountChecker() {}

    static List<Grant> checked(List<Grant> grants) {
        if (grants.size() > MAX_GRANTS) {
            throw RegistryException.invalid("grants", grants.size(), ErrorText.AT_MOST.of(MAX_GRANTS));
        }
        for (Grant grant : grants) {
            if (grant.namespace().isEmpty() || grant.namespace().length() > MAX_NAME_LENGTH) {
                throw RegistryException.invalid("grants.namespace", grant.namespace(), ErrorText.NAMESPACE_OR_ALL.of());
            }
            if (grant.prefix().length() > MAX_NAME_LENGTH) {
                throw RegistryException.invalid(
                        "grants.service_prefix", grant.prefix(), ErrorText.AT_MOST_CHARACTERS.of(MAX_NAME_LENGTH));
            }
        }
        return grants;
    }

    static Permissions checked(Permissions permissions) {
        return new Permissions(checked(permissions.grants()), checkedRoles(permissions.roles()));
    }

    /** Checks only the size; whether the roles exist is decided when the command is applied. */
    private static List<String> checkedRoles(List<String> roles) {
        if (roles.size() > MAX_ROLES || roles.stream().anyMatch(role -> role.length() > MAX_NAME_LENGTH)) {
            throw RegistryException.invalid("roles", "too large", "at most " + MAX_ROLES + " role names");
        }
        return roles;
    }

    static void checkName(String name) {
        if (!Principal.isName(name)) {
            throw RegistryException.invalid("name", name, ErrorText.ACCOUNT_CHARACTERS.of());
        }
    }
}
