// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.regex.Pattern;

/** Knows which Nacos gRPC clients register again soon after they have lost their connection. Stateless. */
public final class NacosLibraries {

    /** The libraries and major versions whose times {@code failures.md} publishes. */
    private static final Pattern QUICK = Pattern.compile("Nacos-(Java-Client:v[23]|Go-Client:v2)\\.");

    private NacosLibraries() {}

    /** Judges the name and version that a client has sent, which is empty if it is not known. */
    public static boolean returnsQuickly(String library) {
        return QUICK.matcher(library).lookingAt();
    }
}
