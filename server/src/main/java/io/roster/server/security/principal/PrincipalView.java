// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.principal;

import io.roster.server.security.authentication.UserRole;
import java.util.List;

/**
 * A user, token or certificate as operators see it.
 *
 * @param grants its own grants, without those of its roles
 * @param roles the names of its {@link UserRole}s
 * @param isInFile whether it is in the users file; if not, it is durable data
 * @param revision that of the durable account; 0 in the users file
 */
public record PrincipalView(
        String name, Kind kind, List<Grant> grants, List<String> roles, boolean isInFile, long revision) {

    /** How it proves who it is. */
    public enum Kind {
        /** With a password. */
        USER,
        /** With a token that does not expire. */
        TOKEN,
        /** With a client certificate. */
        CERTIFICATE
    }
}
