// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

/**
 * Identifies a running server.
 *
 * @param serverId the same until the server stops; another after a restart
 * @param version the version of the program
 */
public record ServerIdentity(String serverId, String version) {

    /** The version without the commit. */
    public String release() {
        return version.split("\\+", 2)[0];
    }
}
