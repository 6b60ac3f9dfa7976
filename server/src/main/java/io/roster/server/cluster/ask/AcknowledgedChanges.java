// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.ask;

import io.roster.server.cluster.copy.Membership;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** The wait of a starting server with {@code ack-level=all}. Stateless; it blocks. */
public final class AcknowledgedChanges {

    /** Members need about a second to connect to each other. */
    private static final long KNOWN_TIMEOUT_MS = 10_000;

    private static final long KNOWN_CHECK_MS = 20;
    private static final String JOINING = "joining the cluster";

    private AcknowledgedChanges() {}

    /**
     * Waits until this server has all acknowledged changes of durable data, and until the other members wait for this server
     * before they acknowledge a change. Needed if all members must have a change before it is acknowledged.
     *
     * @return false if this takes longer than {@link #KNOWN_TIMEOUT_MS}
     */
    public static boolean await(Membership membership, LogMembers logMembers, LogProgress progress) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KNOWN_TIMEOUT_MS);
        while (!Threads.await(membership.isKnownToOthers(), JOINING)) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            Threads.sleep(KNOWN_CHECK_MS, JOINING);
        }
        return Threads.await(
                logMembers
                        .committed()
                        .thenCompose(
                                index -> progress.whenApplied(Math.max(index, progress.committed()), KNOWN_TIMEOUT_MS)),
                JOINING);
    }
}
