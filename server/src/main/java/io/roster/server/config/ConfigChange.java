// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

/**
 * Who has made a change, when and why.
 *
 * @param author the name of the user or token; without authentication, the name that a Nacos request gives, or empty
 * @param address where the request came from
 * @param message why, in the words of the author; may be empty
 * @param atMs milliseconds since 1970
 */
public record ConfigChange(String author, String address, String message, long atMs) {

    /** All changes without an author share one quota. No user can have this name. */
    public static final String ANONYMOUS_ACCOUNT = "anonymous clients";
    /** Whose quota the change counts toward. */
    public String account() {
        return author.isEmpty() ? ANONYMOUS_ACCOUNT : author;
    }
}
