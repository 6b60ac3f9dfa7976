// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member from acting on a term or a vote that is not on its disk. Ratis 3.3.0 cannot be trusted with that: a
 * failed write replaces its {@code raft-meta} with an empty file, it then goes on in the new term, and it never syncs
 * the rename of that file.
 *
 * <p>So a member enters a new term only if it can create files. The disk may still fill up just after that check.
 * Therefore no Raft message leaves the member before its vote is also in the file {@value #FILE}, from which {@link
 * LogMetadata} rebuilds Ratis's file. Thread: any that may wait for the disk; {@link #problem} never waits.
 *
 * <p>{@code RatisDefectsTest} shows the defects in {@code aFollowerAcknowledgesEntriesInATermThatItCouldNotSave} and
 * {@code theRenameOfTheVoteFileIsNotSynced}. The empty file needs a full disk, and comes from {@code
 * RaftStorageMetadataFileImpl.atomicWrite}, which closes its stream after a failure instead of aborting it.
 */
final class VoteGuard {

    static final String FILE = "vote";

    /**
     * Ratis raises the term before it saves it, and tells nobody of a failure. So only the time distinguishes a failed
     * write from one that is under way.
     */
    private static final int MAX_UNSAVED_SECONDS = 10;

    private final Path directory;

    /** What this run has last written to the file. Changed under this object's monitor. */
    private volatile @Nullable RaftStorageMetadata copied;

    private volatile String problem = "";

    /** The saved term at the last look, and for how long Ratis has been in a later one. Used by {@link #onSecond} alone. */
    private long lastSavedTerm;

    private int unsavedSeconds;

    VoteGuard(Path directory) {
        this.directory = directory;
    }

    /** Why the last check has found no room for a vote; empty if there was room. */
    String problem() {
        return problem;
    }

    /** Called before anything that may change the term or the vote. */
    void checkRoom() throws IOException {
        problem = DiskSpace.whyNoNewFiles(directory);
        String found = problem;
        if (!found.isEmpty()) {
            throw new IOException(found);
        }
    }

    /** Called before a leader's call is passed to Ratis. */
    void beforeCallOfLeader(RaftServer.Division division, long term) throws IOException {
        if (term > saved(division).getTerm()) {
            checkRoom();
        }
    }

    /** Fails unless the present term and vote are on the disk. Called before a request or a reply of Ratis is sent. */
    void confirm(RaftServer.Division division) throws IOException {
        if (!saved(division).equals(copied)) {
            copy(division);
        }
    }

    private synchronized void copy(RaftServer.Division division) throws IOException {
        RaftStorageMetadata vote = saved(division);
        if (!vote.equals(copied)) {
            Path file = directory.resolve(FILE);
            boolean isNew = !file.toFile().exists();
            new Vote(vote.getTerm(), vote.getVotedFor().toString()).write(file);
            if (isNew) {
                PrivateFiles.forceDirectoryOf(file);
            }
            copied = vote;
        }
    }

    /**
     * Called once a second. Notices when there is room again.
     *
     * @throws IOException if Ratis has failed to save its term. It never tries again, so the log must be reopened.
     */
    void onSecond(RaftServer.Division division) throws IOException {
        if (!problem.isEmpty()) {
            problem = DiskSpace.whyNoNewFiles(directory);
        }
        long term = division.getInfo().getCurrentTerm();
        long savedTerm = division.getRaftLog().loadMetadata().getTerm();
        unsavedSeconds = savedTerm < term && savedTerm == lastSavedTerm ? unsavedSeconds + 1 : 0;
        lastSavedTerm = savedTerm;
        if (unsavedSeconds > MAX_UNSAVED_SECONDS) {
            throw unsaved(term);
        }
    }

    /** What Ratis has last saved successfully; fails if Ratis is in a later term. */
    private RaftStorageMetadata saved(RaftServer.Division division) throws IOException {
        long term = division.getInfo().getCurrentTerm();
        RaftStorageMetadata saved = division.getRaftLog().loadMetadata();
        if (saved.getTerm() < term) {
            throw unsaved(term);
        }
        return saved;
    }

    private IOException unsaved(long term) {
        return new IOException("the Raft term " + term + " is not saved in " + directory);
    }
}
