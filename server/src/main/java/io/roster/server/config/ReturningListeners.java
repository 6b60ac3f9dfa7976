// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.List;

/**
 * Decides whether this server's data replaces what a listener has from elsewhere. Restored data does. The data of a
 * lagging member does not, nor does its absence on a server that may await a restore. Thread: any; the monitor guards
 * the barriers.
 */
public final class ReturningListeners {

    /** Limits the writes that listeners cause. */
    public static final long BARRIER_INTERVAL_MS = 250;

    private final ConfigStore store;

    private long startedBarriers;
    private long appliedBarrier;
    private boolean isWriting;
    private long nextBarrierMs = Long.MIN_VALUE;

    public ReturningListeners(ConfigStore store) {
        this.store = store;
    }

    /** Whether a configuration of which this server has no trace counts as removed. */
    public boolean isAbsenceRemoval() {
        ConfigState state = store.configs();
        return !store.hasStartedEmpty() || Histories.isRestored(state.revision()) || state.hasInherited();
    }

    /**
     * Whether a client that names its content by a digest must read it again.
     *
     * @param md5 empty if it has none
     */
    public boolean mustRead(ResolvedConfig wanted, String md5) {
        if (wanted.md5().equals(md5)) {
            return false;
        }
        if (wanted.entry() == null && !isAbsenceRemoval()) {
            return false;
        }
        return md5.isEmpty() || ListeningClient.revision(wanted.entry(), md5) != 0 || !store.mayLag();
    }

    /** Names the present moment for {@link #hasCaughtUp}. */
    public synchronized long mark() {
        return startedBarriers;
    }

    /**
     * Whether this server has every change that any member had at a mark; if not, ask again later. The proof is a
     * barrier: an empty command that passes through the Raft log, which a deposed leader cannot achieve.
     */
    public boolean hasCaughtUp(long mark, long nowMs) {
        // A write would give an empty server a Raft log, and a restore needs a directory without one.
        long barrier = store.configs().revision() == 0 ? 0 : startBarrier(mark, nowMs);
        if (barrier != 0 && store.mayLag()) {
            endBarrier(0);
        } else if (barrier != 0) {
            store.execute(new ConfigCommand.Batch(List.of()), outcome -> endBarrier(outcome.isApplied() ? barrier : 0));
        }
        synchronized (this) {
            return appliedBarrier > mark;
        }
    }

    /** Returns its number, or 0 if none is due. */
    private synchronized long startBarrier(long mark, long nowMs) {
        if (appliedBarrier > mark || isWriting || nowMs < nextBarrierMs) {
            return 0;
        }
        isWriting = true;
        nextBarrierMs = nowMs + BARRIER_INTERVAL_MS;
        return ++startedBarriers;
    }

    private synchronized void endBarrier(long applied) {
        isWriting = false;
        appliedBarrier = Math.max(appliedBarrier, applied);
    }
}
