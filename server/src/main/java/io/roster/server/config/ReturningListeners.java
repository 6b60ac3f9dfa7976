// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

/**
 * Decides whether this server's data replaces what a listener has from elsewhere. Restored data does. The data of a
 * lagging member does not, nor does its absence on a server that may await a restore. Thread: any.
 */
public record ReturningListeners(ConfigStore store, ReadIndex readIndex) {

    /** A watch that is ahead of this server first asks {@link #hasCaughtUp} after this time. */
    public static final long FIRST_CHECK_MS = 250;

    /** Whether a configuration of which this server has no trace counts as removed. */
    public boolean isAbsenceRemoval() {
        ConfigState state = store.configs();
        return !store.hasStartedEmpty()
                || RevisionRanges.isRestored(state.revision())
                || state.hasInherited()
                || state.forgottenRevision() > 0;
    }

    /**
     * Whether a client that names its content by a digest must read it again. A digest has no order: even one of an old
     * version may belong to a rollback that this server has missed. So the server must be current first.
     *
     * @param md5 empty if it has none, which may be the result of a deletion that this server has missed
     * @param mark the moment at which the client has named the digest
     * @param compareAgain runs on any thread if the result was false only because this server was not current yet
     */
    public boolean mustRead(ResolvedConfig wanted, String md5, long mark, Runnable compareAgain) {
        if (wanted.md5().equals(md5) || (wanted.entry() == null && !isAbsenceRemoval())) {
            return false;
        }
        if (readIndex.isCurrentAt(mark)) {
            return true;
        }
        var unused = readIndex.whenCurrent().thenRun(compareAgain);
        return false;
    }

    /** Names the present moment. */
    public long mark() {
        return readIndex.mark();
    }

    /** Whether this server has every change that any member had at a mark. An empty server may await a restore. */
    public boolean hasCaughtUp(long mark) {
        return store.configs().revision() > 0 && readIndex.isCurrentAt(mark);
    }
}
