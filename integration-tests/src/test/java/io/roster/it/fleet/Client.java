// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A real client that consumes the fleet's service, and may provide one instance of it. */
interface Client {

    String CONFIG = "fleet.counter";

    /** The pause between two requests of a client that polls. */
    long POLL_MS = 1_000;

    /**
     * What a client does.
     *
     * @param ports the main ports of the members, the preferred one first
     * @param isPinned whether it must connect to the first one; otherwise that one may be down
     * @param provider null if it only consumes
     * @param check the health check of its instance, or empty
     */
    record Task(
            List<Integer> ports, boolean isPinned, @Nullable Provider provider, String check, Oracle.View view) {}

    /** Returns when a member has acknowledged the deregistration. */
    default void deregister() {
        throw new UnsupportedOperationException("this client only consumes");
    }

    void close();
}
