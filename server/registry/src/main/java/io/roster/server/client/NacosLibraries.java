// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.regex.Pattern;

/**
 * Knows which Nacos gRPC clients register again soon after they have lost their connection. Stateless.
 *
 * <p>{@code .ci/run NacosReturnIT -Droster.tries=3 -Droster.return.seconds=60} has measured these longest times. After a
 * silent loss, the return time begins only when the server has noticed it, which takes 3 to 12 s.
 *
 * <pre>
 *                     after a reset   after a silent loss
 *   Java 2.1 to 3.2    6 s            19 s
 *   Go 2.2 and 2.3     4 s             8 s
 *   Python 3.2        26 s            26 s; it tries every 30 s
 *   Rust 0.8           9 s            it had not returned after 60 s
 * </pre>
 */
public final class NacosLibraries {

    /** The libraries and major versions that have been measured as quick. */
    private static final Pattern QUICK = Pattern.compile("Nacos-(Java-Client:v[23]|Go-Client:v2)\\.");

    private NacosLibraries() {}

    /** Judges the name and version that a client has sent, which is empty if it is not known. */
    public static boolean returnsQuickly(String library) {
        return QUICK.matcher(library).lookingAt();
    }
}
