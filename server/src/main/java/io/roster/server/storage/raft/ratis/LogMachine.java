// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Problem;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.DiskCapacity;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the committed commands of the log to their {@link CommandLog.Applier}. Ratis calls it on one thread. */
final class LogMachine extends BaseStateMachine {

    private static final Logger log = LoggerFactory.getLogger(LogMachine.class);

    private static final long MIN_BYTES_PER_SNAPSHOT = 16L << 20;

    /** What a command counts besides its length: a start must also apply many short commands quickly. */
    private static final long BYTES_PER_COMMAND = 1_600;

    /** The pause after a failed snapshot doubles, because each attempt may fill the disk for a moment. */
    private static final long FIRST_RETRY_MS = 2_000;

    private static final long MAX_RETRY_MS = 300_000;

    private final Path directory;
    private final CommandLog.Applier applier;
    private final @Nullable CommitMark mark;
    private final AtomicBoolean isRetryPlanned = new AtomicBoolean();
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final AtomicLong bytesSinceSnapshot = new AtomicLong();

    /** Ratis's storage would keep the size and checksum of a damaged file that is written again for the same entry. */
    private final AtomicReference<@Nullable SingleFileSnapshotInfo> latest = new AtomicReference<>();

    /** Held while the data and its index change, so that another thread can take a snapshot of both. */
    private final Object applying = new Object();

    private final SnapshotDamage damage = new SnapshotDamage();
    private volatile long snapshotBytes;
    private volatile boolean isSnapshotDue;

    /** The snapshot that is being written, if there is one. */
    private volatile CompletableFuture<?> writing = CompletableFuture.completedFuture(null);

    private volatile Runnable request = () -> {};

    /** Whether {@link #needsSnapshot} would return true. Changes nothing. */
    boolean isLong() {
        return bytesSinceSnapshot.get() >= Math.max(MIN_BYTES_PER_SNAPSHOT, snapshotBytes / 2);
    }

    /** Why the last snapshot has failed, or empty. One that the leader sends also ends the problem. */
    private volatile String snapshotProblem = "";

    private volatile long retryMs = FIRST_RETRY_MS;
    private final AppliedDigests digests = new AppliedDigests();
    private volatile boolean isClosing;
    private final CompletableFuture<IOException> failed = new CompletableFuture<>();

    /** @param mark null on a standalone server, which commits its whole log when it starts */
    LogMachine(Path directory, CommandLog.Applier applier, @Nullable CommitMark mark) {
        this.directory = directory;
        this.mark = mark;
        this.applier = applier;
    }

    /** See {@link LogEntries#check(CommandLog.Applier, List)}. Any thread. */
    void check(List<LogEntryProto> entries) throws IOException {
        LogEntries.check(applier, entries);
    }

    /** See {@link CommandLog.Applier#diskCapacity}. */
    DiskCapacity diskCapacity() {
        return applier.diskCapacity();
    }

    /** The next call of {@link #takeSnapshot} begins one, however short the log is. */
    void makeSnapshotDue() {
        bytesSinceSnapshot.set(0);
        isSnapshotDue = true;
    }

    /** The digests of the data. */
    AppliedDigests digests() {
        return digests;
    }

    /** Completes with the reason if a command cannot be written or applied. The log cannot be used then. */
    CompletableFuture<IOException> failed() {
        return failed;
    }

    /** Why the log cannot be used, or null if it can. */
    @Nullable
    IOException failure() {
        return failed.getNow(null);
    }

    /**
     * Whether the commands since the last snapshot, or since the last call that has returned true, are larger than half of that
     * snapshot. So a start is quick, and the snapshots together are at most three times as large as the log.
     */
    boolean needsSnapshot() {
        long since = bytesSinceSnapshot.get();
        boolean isNeeded = isLong() && bytesSinceSnapshot.compareAndSet(since, 0);
        isSnapshotDue |= isNeeded;
        return isNeeded;
    }

    boolean hasSnapshotFailed() {
        return !snapshotProblem.isEmpty();
    }

    /**
     * A failed snapshot, and one that was found damaged.
     *
     * @param isShared whether other members have the log, from which a start can replace damaged data
     */
    Stream<Problem> snapshotProblems(boolean isShared) {
        String remedy = isShared
                ? "free or repair its disk. If the problem stays, restart this member: it copies damaged data from the"
                        + " others"
                : Problem.Kind.RAFT_SNAPSHOT.remedy();
        return Stream.concat(Problem.Kind.RAFT_SNAPSHOT.because(snapshotProblem, remedy), damage.problems());
    }

    /** The size of the last snapshot and of the commands since then. */
    long bytes() {
        return snapshotBytes + bytesSinceSnapshot.get();
    }

    /** Sets how to let Ratis call {@link #takeSnapshot}: to learn the index of a written snapshot, or for a retry. */
    void requestSnapshotsWith(Runnable task) {
        request = task;
    }

    /** The next snapshot is the last one: {@link #takeSnapshot} waits until it is written. */
    void beginClosing() {
        isClosing = true;
    }

    /** Waits until no snapshot is being written. */
    void awaitSnapshot() {
        writing.join();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, raftStorage);
                            storage.init(raftStorage);
                            load();
                        },
                        IOException.class);
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo found = storage.loadLatestSnapshot();
        if (found != null) {
            applier.load(found.getFile().getPath(), found.getIndex());
            snapshotProblem = "";
            use(found);
            digests.restart(found.getIndex(), applier.digest());
            setLastAppliedTermIndex(found.getTermIndex());
        }
    }

    private void use(SingleFileSnapshotInfo snapshot) {
        snapshotBytes = snapshot.getFile().getFileSize();
        latest.updateAndGet(before -> before == null || before.getIndex() <= snapshot.getIndex() ? snapshot : before);
    }

    /** Reads a snapshot before a follower installs it. If it is damaged, this fails and a new one is written. */
    void checkSnapshot(SnapshotInfo snapshot) throws IOException {
        damage.check(snapshot, () -> snapshot.equals(latest.get()));
        rejectIfDamaged(snapshot);
    }

    /** Fails if a check has found this snapshot damaged, and asks for a new one. */
    void rejectIfDamaged(SnapshotInfo snapshot) throws IOException {
        if (damage.isIn(snapshot)) {
            // Ratis would ignore a request if no entry has followed the snapshot.
            synchronized (applying) {
                if (!isClosing && failure() == null && !isRetryPlanned.get() && snapshot.equals(latest.get())) {
                    beginSnapshot();
                }
            }
            throw new IOException("the snapshot is damaged, and a new one is being written");
        }
    }

    /** The leader has sent a snapshot, because it has no longer the commands that this server needs. */
    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            synchronized (applying) {
                load();
            }
        } catch (IOException unreadable) {
            // Ratis would try it again and again without a pause.
            fail(unreadable);
            throw unreadable;
        }
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest.get();
    }

    /** Ratis has saved a group, and only logs it if that fails. The log must still have the entry when it is rebuilt. */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto group) {
        try {
            if (new LogMetadata(directory).savedIndex() < index) {
                throw new IOException("the members of the Raft log were not saved");
            }
        } catch (IOException unsaved) {
            notifyLogFailed(unsaved, null);
        }
    }

    /** An entry of Ratis itself was applied. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (mark != null) {
            mark.advance(term, index);
        }
        super.notifyTermIndexUpdated(term, index);
        digests.onApplied(index);
    }

    /** After a failed write, Ratis writes nothing more and answers no request. */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        fail(new IOException("a write to the disk failed: " + cause.getMessage(), cause));
    }

    /** Makes the log unusable until it is opened again. */
    void fail(IOException reason) {
        if (failed.complete(reason)) {
            log.error("durable changes are no longer applied on this server: {}", reason.getMessage());
        }
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        IOException earlier = failure();
        if (earlier != null) {
            // A later command must not take effect without the one that failed.
            return CompletableFuture.failedFuture(earlier);
        }
        long index = transaction.getLogEntry().getIndex();
        if (mark != null) {
            mark.advance(transaction.getLogEntry().getTerm(), index);
        }
        synchronized (applying) {
            try {
                ByteString entry = transaction.getStateMachineLogEntry().getLogData();
                CompletableFuture<?> visible = LogEntries.apply(applier, index, entry);
                digests.add(index, applier.digest());
                bytesSinceSnapshot.addAndGet(entry.size() + BYTES_PER_COMMAND);
                updateLastAppliedTermIndex(transaction.getLogEntry().getTerm(), index);
                return visible.thenApply(unused -> Message.EMPTY);
            } catch (IOException unreadable) {
                fail(unreadable);
                return CompletableFuture.failedFuture(unreadable);
            }
        }
    }

    /**
     * Begins to write a snapshot if one is due. Meanwhile, commands are applied.
     *
     * @return the index of the newest snapshot that is complete: Ratis removes the log until there
     */
    @Override
    public long takeSnapshot() throws IOException {
        IOException reason = failure();
        if (reason != null) {
            // The snapshot would replace a command that another version of the server can read.
            throw reason;
        }
        if (isClosing) {
            awaitSnapshot();
            write(applier.snapshot(), getLastAppliedTermIndex());
        } else if (isSnapshotDue) {
            beginSnapshot();
        }
        SingleFileSnapshotInfo newest = latest.get();
        return newest == null ? RaftLog.INVALID_LOG_INDEX : newest.getIndex();
    }

    private void beginSnapshot() {
        synchronized (applying) {
            if (writing.isDone()) {
                isSnapshotDue = false;
                TermIndex last = getLastAppliedTermIndex();
                CommandLog.Snapshot snapshot = applier.snapshot();
                writing = CompletableFuture.runAsync(
                        () -> writeLater(snapshot, last), Threads.oneEach("roster-durable-snapshot"));
            }
        }
    }

    private void writeLater(CommandLog.Snapshot snapshot, TermIndex last) {
        try {
            write(snapshot, last);
            snapshotProblem = "";
            retryMs = FIRST_RETRY_MS;
            request.run();
        } catch (IOException | RuntimeException failure) {
            log.error("a snapshot of the durable data cannot be written; the log grows until the next one", failure);
            snapshotProblem = failure instanceof IOException file ? PrivateFiles.problem(file) : failure.toString();
            planRetry();
        }
    }

    /** Without further commands, no snapshot would become due again. */
    private void planRetry() {
        if (isRetryPlanned.compareAndSet(false, true)) {
            long pauseMs = retryMs;
            retryMs = Math.min(2 * pauseMs, MAX_RETRY_MS);
            CompletableFuture.delayedExecutor(
                            pauseMs, TimeUnit.MILLISECONDS, Threads.oneEach("roster-durable-snapshot"))
                    .execute(this::retry);
        }
    }

    private void retry() {
        isRetryPlanned.set(false);
        if (!isClosing && !snapshotProblem.isEmpty()) {
            isSnapshotDue = true;
            request.run();
        }
    }

    private void write(CommandLog.Snapshot snapshot, TermIndex last) throws IOException {
        File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
        snapshot.writeTo(file.toPath());
        MD5Hash md5 = SnapshotChecksum.save(file);
        use(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), md5), last));
    }
}
