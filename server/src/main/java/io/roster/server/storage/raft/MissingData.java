// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.Maps;
import io.roster.proto.cluster.v1.LogStatus;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Whether a member lacks durable data that others have or may have. Thread: any; writers hold the monitor. */
final class MissingData {

    static final String COPYING =
            "waiting to replicate the durable data, which needs a quorum of the members that have it";
    private static final String UNKNOWN =
            "waiting for a quorum, because the other members may have durable data that this server lacks";

    /** The members that had users' data when they last answered. */
    private final Set<String> holders = new HashSet<>();

    private boolean hasCopy = true;
    private boolean hasAskedQuorum;
    private volatile String reason = "";

    /** Why this server cannot tell what exists; empty if it can. */
    String reason() {
        return reason;
    }

    boolean isCopying() {
        return reason.equals(COPYING);
    }

    synchronized void hasCopy(boolean has) {
        hasCopy = has;
        derive();
    }

    synchronized void onOthers(Map<String, LogStatus> answers, boolean areQuorum) {
        holders.removeAll(answers.keySet());
        holders.addAll(Maps.filterValues(answers, each -> each.getHasLog() && !each.getUnused())
                .keySet());
        hasAskedQuorum |= areQuorum;
        derive();
    }

    private void derive() {
        if (hasCopy) {
            reason = "";
        } else if (!holders.isEmpty()) {
            reason = COPYING;
        } else {
            reason = hasAskedQuorum ? "" : UNKNOWN;
        }
    }
}
