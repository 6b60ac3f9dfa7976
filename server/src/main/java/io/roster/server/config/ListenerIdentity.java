// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;

/**
 * Identifies a client of a configuration, for reads and watches, on every protocol and member. Clients with equal
 * identities cannot be told apart.
 *
 * @param namespace where it reads the configuration, which may be inherited
 * @param user empty without authentication
 * @param app empty if it reports none
 * @param address its own IP address if it reports one, else the trusted one
 * @param process the ID that its process reports, or empty
 */
public record ListenerIdentity(String namespace, String user, String app, String address, String process) {

    private static final int ID_LENGTH = 16;

    /** A short ID that operators can type. Exclusions store it, so it must never change. */
    public String id() {
        return Hashing.sha256()
                .hashString(String.join("\0", namespace, user, app, address, process), StandardCharsets.UTF_8)
                .toString()
                .substring(0, ID_LENGTH);
    }

    /** Whether it is known to run in this process. */
    public boolean isProcess(String id) {
        return !process.isEmpty() && process.equals(id);
    }

    /** The number of its characters. */
    int length() {
        return namespace.length() + user.length() + app.length() + address.length() + process.length();
    }

    @Override
    public String toString() {
        return app.isEmpty() ? address : app + " on " + address;
    }
}
