// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

/**
 * An account in the users file of a server.
 *
 * @param path where that server has the file
 * @param tokenSha256 the digest of a token, even if it is revoked; empty for a user or a certificate
 */
public record FileEntry(String path, String tokenSha256) {

    boolean isToken() {
        return !tokenSha256.isEmpty();
    }
}
