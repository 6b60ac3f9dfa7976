// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.cluster.Cluster;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.storage.raft.DurableStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a member sends its clients away, because it was removed or lacks its durable data. The
 * {@link ReadinessGate} rejects their new requests at once. Confined to one loop.
 */
final class Dismissal {

    private static final Logger log = LoggerFactory.getLogger(Dismissal.class);

    /** A copy of a small log takes less time than clients need to move. */
    private static final int COPY_SECONDS = 3;

    private final Cluster cluster;
    private final Membership membership;
    private final @Nullable DurableStore durable;

    private boolean isActive;
    private int lackingSeconds;

    Dismissal(Cluster cluster, Membership membership, @Nullable DurableStore durable) {
        this.cluster = cluster;
        this.membership = membership;
        this.durable = durable;
    }

    boolean isActive() {
        return isActive;
    }

    void onSecond() {
        lackingSeconds = durable != null && durable.log().isLacking() ? lackingSeconds + 1 : 0;
        boolean isNeeded = cluster.isRemoved() || lackingSeconds > COPY_SECONDS;
        if (isNeeded == isActive) {
            return;
        }
        isActive = isNeeded;
        if (isNeeded) {
            log.warn(
                    "this server {}: clients are asked to connect to another server",
                    cluster.isRemoved() ? "was removed from its cluster" : "lacks its durable data");
            membership.phase(MemberInfo.Phase.JOINING);
        } else {
            log.info("this server is a full member of its cluster again");
            membership.phase(MemberInfo.Phase.SERVING);
        }
    }
}
