// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import org.jspecify.annotations.Nullable;

/**
 * The versions of the protocol between members. Two members use the newest version that both have, so that the servers of a cluster
 * can be updated one after the other.
 */
final class ProtocolVersion {

    static final int NEWEST = 2;
    static final int OLDEST = 2;

    private ProtocolVersion() {}

    /**
     * Why this server cannot use any version of another member; null if it can.
     *
     * @param newest the newest version of the other member
     * @param oldest its oldest version; 0 if it has only one
     */
    static @Nullable String problem(int newest, int oldest) {
        int least = oldest == 0 ? newest : oldest;
        return newest >= OLDEST && least <= NEWEST
                ? null
                : "protocol versions " + least + " to " + newest + " (expected: " + OLDEST + " to " + NEWEST + ")";
    }
}
