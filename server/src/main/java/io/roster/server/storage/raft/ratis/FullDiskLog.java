// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.loop.Threads;
import io.roster.server.outcome.Problem;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A log that was only read, because Ratis must write to open it and the disk is full. It rejects all commands, and takes
 * no part in a cluster. As soon as there is room, it asks to be opened again. Thread: any.
 */
final class FullDiskLog implements CommandLog {

    private final DirectoryUse use;
    private final boolean isShared;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("roster-durable-disk"));

    /** Written by that thread, because the check may wait for the disk. */
    private volatile String shortage;

    private FullDiskLog(DirectoryUse use, boolean isShared) {
        this.use = use;
        this.isShared = isShared;
        this.shortage = shortage(use.directory());
        var unused = thread.scheduleWithFixedDelay(() -> shortage = shortage(use.directory()), 1, 1, TimeUnit.SECONDS);
    }

    private static String shortage(Path directory) {
        String ofBytes = DiskSpace.shortage(directory);
        return ofBytes.isEmpty() ? DiskSpace.whyNoNewFiles(directory) : ofBytes;
    }

    /** Throws if the directory has a log that can be read, but no room to write. */
    static void rejectIfFull(Path directory, LogPeers peers) throws DiskFullException {
        String shortage = Files.exists(directory.resolve(ROLE_FILE)) ? shortage(directory) : "";
        if (!shortage.isEmpty()) {
            throw new DiskFullException(shortage, (same, applier) -> open(same, applier, peers));
        }
    }

    /** A member of a cluster leaves out the entries that it does not know to be committed. */
    private static FullDiskLog open(Path directory, Applier applier, LogPeers peers) throws IOException {
        boolean isShared = peers.canGrow();
        DirectoryUse use = DirectoryUse.begin(directory);
        try {
            // The members in the log only count once it is known which log this is.
            peers.onLogId(use.logId());
            long last = Long.MAX_VALUE;
            if (isShared) {
                try (CommitMark mark = new CommitMark(directory)) {
                    last = mark.savedIndex()
                            .orElseThrow(() ->
                                    new IOException(shortage(directory) + ", and " + CommitMark.FILE + " is lost"));
                }
            }
            new LogFiles(directory).read(applier, false, last);
            return new FullDiskLog(use, isShared);
        } catch (DamagedLogException damage) {
            use.close();
            if (peers.others().isEmpty()) {
                throw damage;
            }
            throw new DamagedLogException(
                    directory,
                    damage.problem() + ", and the disk is full. Make room, and start this member again: it then copies"
                            + " the data of the others. The following applies only if they cannot form a quorum");
        } catch (IOException | RuntimeException unreadable) {
            use.close();
            throw unreadable;
        }
    }

    private String problem() {
        String present = shortage;
        return present.isEmpty()
                ? "the disk of " + use.directory() + " was full, and the Raft log is not open yet"
                : present;
    }

    @Override
    public CompletableFuture<Void> append(byte[] command) {
        return CompletableFuture.failedFuture(new IOException(problem()));
    }

    @Override
    public CompletableFuture<Void> transferLead(String server) {
        return CompletableFuture.failedFuture(new IOException(problem()));
    }

    @Override
    public CompletableFuture<Void> confirmCurrent() {
        return isShared
                ? CompletableFuture.failedFuture(new IOException(problem()))
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public DurableLogView view() {
        return DurableLogView.CLOSED.with(problem(), 0);
    }

    @Override
    public int clusterVersion() {
        return 0;
    }

    @Override
    public Stream<Problem> problems() {
        return Problem.Kind.DISK.because(problem());
    }

    @Override
    public boolean isUsable() {
        return false;
    }

    @Override
    public boolean awaitsRepair() {
        return !shortage.isEmpty();
    }

    @Override
    public void close() throws IOException {
        thread.shutdownNow();
        use.close();
    }
}
