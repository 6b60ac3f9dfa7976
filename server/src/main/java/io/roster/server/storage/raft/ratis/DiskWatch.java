// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.loop.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the disk of the log takes writes. Raft's heartbeats need no disk, so they go on while it hangs. One
 * thread probes the disk, and a timer counts the seconds since the last probe that found progress. Counting instead of
 * reading a clock keeps a process pause from looking like a hung disk. Thread: any.
 */
final class DiskWatch implements AutoCloseable {

    private static final int HUNG_SECONDS = 5;
    private static final int PROBES_PER_SYNC = 3;

    private final Path directory;
    private final RaftLog entries;
    private final @Nullable CommitMark mark;
    private final VoteGuard vote;
    private final Runnable checkTerm;
    private final BooleanSupplier isLogUsable;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("roster-durable-disk"));
    private final AtomicInteger stalledSeconds = new AtomicInteger();
    private volatile String shortage = "";
    private volatile String failure = "";

    /** The size of the leader's snapshot while this member needs it and it does not fit; otherwise 0. */
    private volatile long rejectedSnapshotBytes;

    /** Confined to the probing thread, like the next field. */
    private long flushed;

    private int probes;

    /**
     * Starts the probes.
     *
     * @param mark its regular write shows the fault of an idle disk, too
     * @param checkTerm runs with each probe, because it may wait for the disk
     * @param isLogUsable a log that has failed would not flush its last entries on any disk
     */
    DiskWatch(
            Path directory,
            RaftLog entries,
            @Nullable CommitMark mark,
            VoteGuard vote,
            Runnable checkTerm,
            BooleanSupplier isLogUsable) {
        this.directory = directory;
        this.entries = entries;
        this.mark = mark;
        this.vote = vote;
        this.checkTerm = checkTerm;
        this.isLogUsable = isLogUsable;
        var unused = thread.scheduleWithFixedDelay(this::probe, 1, 1, TimeUnit.SECONDS);
    }

    /** Called once a second. Does not block. */
    void onSecond() {
        stalledSeconds.incrementAndGet();
    }

    boolean isHung() {
        return stalledSeconds.get() > HUNG_SECONDS;
    }

    boolean isFull() {
        return !shortage().isEmpty();
    }

    private String shortage() {
        String ofBytes = shortage;
        return ofBytes.isEmpty() ? vote.problem() : ofBytes;
    }

    /** Why the disk takes no writes; empty if it does. */
    String problem() {
        if (isHung()) {
            return "the disk of " + directory + " has not completed a write for " + stalledSeconds + " s";
        }
        return isFull() ? shortage() : failure;
    }

    /** Checks that an entry can be written now. */
    void check(int entryBytes) throws IOException {
        if (isHung()) {
            throw new IOException(problem());
        }
        try {
            DiskSpace.check(directory, entryBytes);
            if (rejectedSnapshotBytes == 0) {
                shortage = "";
            }
        } catch (IOException tooLarge) {
            updateShortage();
            throw tooLarge;
        }
    }

    /** Checks that the leader's snapshot fits. Until it does, the disk counts as full. */
    void checkSnapshot(long bytes) throws IOException {
        try {
            DiskSpace.checkFile(directory, bytes);
            rejectedSnapshotBytes = 0;
        } catch (IOException tooLarge) {
            rejectedSnapshotBytes = bytes;
            throw tooLarge;
        }
    }

    private void updateShortage() {
        shortage = DiskSpace.shortage(directory, rejectedSnapshotBytes);
    }

    private void probe() {
        updateShortage();
        checkTerm.run();
        if (mark != null && ++probes % PROBES_PER_SYNC == 0) {
            failure = mark.force();
        }
        long before = flushed;
        flushed = entries.getFlushIndex();
        if (flushed != before) {
            // Another leader may still have the entries.
            rejectedSnapshotBytes = 0;
        }
        if (!isLogUsable.getAsBoolean() || flushed != before || flushed + 1 >= entries.getNextIndex()) {
            stalledSeconds.set(0);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
