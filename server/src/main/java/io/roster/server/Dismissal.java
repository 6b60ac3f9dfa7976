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
 * Decides whether a member sends its clients away, because it was removed or lacks the data of the others. It then responds
 * only to health checks and operators. One loop updates it; any thread may read it.
 */
final class Dismissal {

    private static final Logger log = LoggerFactory.getLogger(Dismissal.class);

    /** A copy of a small log takes less time than clients need to move. */
    private static final int COPY_SECONDS = 3;

    private final Cluster cluster;
    private final Membership membership;
    private final @Nullable DurableStore durable;

    private volatile boolean isActive;
    private int copyingSeconds;

    Dismissal(Cluster cluster, Membership membership, @Nullable DurableStore durable) {
        this.cluster = cluster;
        this.membership = membership;
        this.durable = durable;
    }

    boolean isActive() {
        return isActive;
    }

    void onSecond(Runnable acceptAll, Runnable acceptHealthChecks) {
        copyingSeconds = durable != null && durable.log().isCopying() ? copyingSeconds + 1 : 0;
        boolean isNeeded = cluster.isRemoved() || copyingSeconds > COPY_SECONDS;
        if (isNeeded == isActive) {
            return;
        }
        isActive = isNeeded;
        if (isNeeded) {
            log.warn(
                    "this server {}: clients are asked to connect to another server",
                    cluster.isRemoved() ? "was removed from its cluster" : "lacks the data of another member");
            membership.phase(MemberInfo.Phase.JOINING);
            acceptHealthChecks.run();
        } else {
            log.info("this server is a full member of its cluster again");
            acceptAll.run();
            membership.phase(MemberInfo.Phase.SERVING);
        }
    }
}
