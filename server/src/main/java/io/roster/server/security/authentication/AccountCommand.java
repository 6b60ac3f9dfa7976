// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import java.util.List;

/** A request to change the durable {@link Accounts}, as a value. */
public sealed interface AccountCommand {

    /**
     * Adds or replaces an account. The change is refused with ABORTED if the present account has another revision.
     *
     * @param account has the revision of the account that it replaces, or 0 if it is new
     */
    record PutAccount(Account account) implements AccountCommand {}

    /** Removes an account; NOT_FOUND if there is none. */
    record RemoveAccount(String name) implements AccountCommand {}

    /**
     * Adds or replaces a role. The change is refused with ABORTED if the present role has another revision.
     *
     * @param role has the revision of the role that it replaces, or 0 if it is new
     */
    record PutRole(UserRole role) implements AccountCommand {}

    /** Removes a role, also from its users; NOT_FOUND if there is none. */
    record RemoveRole(String name) implements AccountCommand {}

    /**
     * Makes all logins until now invalid. The user or provider may be in the users file, so it is not looked up. Release
     * 0.9 can apply this command, so it keeps that release's limit: RESOURCE_EXHAUSTED for a new name after 20,000.
     */
    record RevokeLogins(Revocation revocation) implements AccountCommand {}

    /** The same for any number of names. */
    record RevokeLoginsBeyondLimit(Revocation revocation) implements AccountCommand {}

    /**
     * Revokes a token of the users file. It also removes a durable token of that name, which the file has hidden and
     * which would otherwise become valid.
     *
     * @param digests those that the members' files have under this name; see {@link RevokedTokens}
     */
    record RevokeToken(String name, List<String> digests) implements AccountCommand {
        public RevokeToken {
            digests = List.copyOf(digests);
        }
    }

    /** Makes the tokens of one login invalid. */
    record LogOut(Logout logout) implements AccountCommand {}
}
