// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import org.jspecify.annotations.Nullable;

/** Parses credentials from headers. */
public final class Credentials {

    /** The token that a server without authentication issues, as Nacos does. It counts as no token. */
    public static final String PLACEHOLDER = "AUTH_DISABLED";

    private static final String BEARER = "Bearer ";

    private Credentials() {}

    /**
     * The token of an {@code Authorization} header.
     *
     * @return null if the header is absent; an empty token, which is never valid, if the scheme is not Bearer
     */
    public static @Nullable String bearer(@Nullable String header) {
        if (header == null) {
            return null;
        }
        return header.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? header.substring(BEARER.length()).strip()
                : "";
    }
}
