// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a follower gets a new commit index in a call of its own. That is at once, with one exception: in a run
 * of back-to-back writes that came through other members, the next entry carries it, which halves the calls. Used by
 * one thread.
 */
final class CommitNotices {

    /** The longest gap within a run. The last commit of a run is announced so much later. */
    static final long GAP_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Fewer writes are no run. */
    static final int RUN = 3;

    private long committed = -1;
    private long committedAtNs;
    private long announced = -1;

    /** The last entry for which a client of the follower waits. */
    private long awaited = -1;

    private int backToBack;

    /** Notes the leader's commit index, changed or not. */
    void onCommitted(long index, long nowNs) {
        if (index > committed) {
            committed = index;
            committedAtNs = nowNs;
        }
    }

    /**
     * Entries are about to be sent.
     *
     * @param lastAwaited the last one for which a client of the follower waits, or -1
     */
    void onEntries(long lastAwaited, long nowNs) {
        awaited = Math.max(awaited, lastAwaited);
        backToBack = nowNs - committedAtNs < GAP_NS ? Math.min(RUN, backToBack + 1) : 0;
    }

    /** The follower has answered a call that began after the last {@link #onCommitted}. */
    void onAnswered() {
        announced = committed;
    }

    /** The time until a call is due; {@link Long#MAX_VALUE} if the follower has the commit index. */
    long dueInNs(long nowNs) {
        if (announced == committed) {
            return Long.MAX_VALUE;
        }
        return backToBack < RUN || announced < awaited ? 0 : Math.max(0, committedAtNs + GAP_NS - nowNs);
    }
}
