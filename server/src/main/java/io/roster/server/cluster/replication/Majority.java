// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this server and the connected members are more than half of all members. Otherwise the others may still work, so no
 * member counts as lost. Confined to the loop of the {@link Membership}.
 */
public final class Majority {

    private static final Logger log = LoggerFactory.getLogger(Majority.class);

    private int connected;
    private int size;

    /**
     * @param nowConnected the number of connected members, with this server
     * @param nowSize the number of all members
     */
    void update(int nowConnected, int nowSize) {
        boolean wasConnected = isConnected();
        connected = nowConnected;
        size = nowSize;
        if (wasConnected && !isConnected()) {
            log.warn(
                    "no quorum: only {} of {} servers are connected. Until more connect, this server rejects"
                            + " changes to durable data, and keeps the last known instances of the others",
                    connected,
                    size);
        } else if (!wasConnected && isConnected()) {
            log.info("the cluster has a quorum: {} of {} servers are connected", connected, size);
        }
    }

    boolean isConnected() {
        return connected > size / 2;
    }

    /** What this server cannot do without a majority; empty if there is one. */
    String problem() {
        return isConnected()
                ? ""
                : "no quorum: only " + connected + " of " + size
                        + " servers are connected. Until more connect, durable data cannot be changed, and this"
                        + " server keeps the last known instances of the others";
    }

    /** Any thread. */
    public static void warnIfEven(int size) {
        if (size % 2 == 0) {
            log.warn(
                    "the cluster has {} members, but tolerates no more failures than a cluster of {}. Use an"
                            + " odd number of members",
                    size,
                    size - 1);
        }
    }
}
