// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import java.security.Security;

/** How long the JVM remembers what DNS has said. Its default of 30 s hides a member that returns at another address. */
public final class NameCache {
    private static final String FOUND = "networkaddress.cache.ttl";
    private static final String UNKNOWN = "networkaddress.cache.negative.ttl";

    private NameCache() {}

    /** Must be called before the first name is looked up. A time that the operator has set for the JVM stays. */
    public static void shorten() {
        if (Security.getProperty(FOUND) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(FOUND, "1");
            Security.setProperty(UNKNOWN, "1");
        }
        // gRPC has a second cache, and reads this as a system property.
        System.getProperties().putIfAbsent(FOUND, "0");
    }
}
