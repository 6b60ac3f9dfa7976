// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.principal;

/**
 * The caller of a request.
 *
 * @param principal the principal with the grants that it had when it was authenticated
 * @param from its address, {@code ip:port}
 */
public record Caller(Principal principal, String from) {

    /** The name of an authenticated principal; empty without credentials, and if authentication is off. */
    public String authenticatedName() {
        boolean isAuthenticated = !principal.equals(Principal.UNRESTRICTED) && !principal.isAnonymous();
        return isAuthenticated ? principal.name() : "";
    }

    /** The name that budgets charge. Anonymous callers share one; it is empty if authentication is off. */
    public String budgetName() {
        return principal.equals(Principal.UNRESTRICTED) ? "" : Principal.displayName(principal.name());
    }
}
