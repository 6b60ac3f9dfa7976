// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.cluster.v1.LogStatus;
import java.util.HashMap;
import java.util.Map;

/** Whether a member lacks durable data that others have or may have. Thread: any; writers hold the monitor. */
final class MissingData {

    private static final String COPYING =
            "waiting to replicate the durable data, which needs a quorum of the members that have it";
    private static final String LOST =
            "waiting for all members, because the cluster has had durable data that this server lacks";
    private static final String UNKNOWN =
            "waiting for a quorum, because the other members may have durable data that this server lacks";

    private static final String LOST_BY_ALL =
            "the cluster has lost its durable data. Put the members' logs back or restore a"
                    + " backup; to go on without that data, delete the file durable.lost on all members";

    /** The last answer of each member. */
    private final Map<String, LogStatus> others = new HashMap<>();

    private int size = Integer.MAX_VALUE;
    private boolean hasCopy = true;
    private boolean hasLost;
    private volatile String reason = "";
    private volatile boolean isLacking;

    /** Why this server may lack durable data; empty if it lacks none. */
    String reason() {
        return reason;
    }

    /**
     * Whether this server must not respond to clients. When the members create their first log, one of them can look
     * for a moment as if it had data. So a member that has found that there is none goes on until the contrary is
     * certain.
     */
    boolean isLacking() {
        return isLacking;
    }

    /** Whether this server knows of data that it lacks. */
    boolean isKnown() {
        return !reason.isEmpty() && !reason.equals(UNKNOWN);
    }

    boolean isLostByAll() {
        return reason.equals(LOST_BY_ALL);
    }

    boolean isElsewhere() {
        return reason.equals(COPYING);
    }

    /** Whether that is certain. A member whose log is closed cannot tell whether it is unused. */
    synchronized boolean isConfirmed() {
        return !hasCopy && others.values().stream().anyMatch(each -> hasData(each) && each.getTerm() > 0);
    }

    synchronized void hasCopy(boolean has) {
        hasCopy = has;
        if (has) {
            others.clear();
        }
        derive();
    }

    /**
     * Takes the answers of one round.
     *
     * @param members how many the cluster has
     * @param isLost whether this server has had data, or has known of it, in an earlier run
     */
    synchronized void onOthers(Map<String, LogStatus> answers, int members, boolean isLost) {
        others.putAll(answers);
        size = members;
        hasLost = isLost;
        derive();
    }

    private void derive() {
        int asked = others.size() + 1;
        if (hasCopy) {
            reason = "";
        } else if (others.values().stream().anyMatch(MissingData::hasData)) {
            reason = COPYING;
        } else if (hasLost || others.values().stream().anyMatch(LogStatus::getHadData)) {
            reason = asked < size ? LOST : LOST_BY_ALL;
        } else {
            reason = asked > size / 2 ? "" : UNKNOWN;
        }
        isLacking = isElsewhere() ? isLacking || isConfirmed() : !reason.isEmpty();
    }

    private static boolean hasData(LogStatus member) {
        return member.getHasLog() && !member.getUnused();
    }
}
