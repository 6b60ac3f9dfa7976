// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import com.google.common.collect.Streams;
import com.google.common.io.Closeables;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.files.Leftovers;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Problem;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.DiskCapacity;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.LogStatuses;
import io.roster.server.storage.raft.UnusedLog;
import io.roster.server.storage.raft.Voters;
import io.roster.server.text.ErrorText;
import io.roster.server.text.SentenceException;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable log on Apache Ratis. The servers of a cluster form a group; a server alone is a group of one. A command is
 * committed when a majority of the group has forced it to the disk. Thread: any.
 */
public final class RatisLog implements CommandLog {

    private static final Logger log = LoggerFactory.getLogger(RatisLog.class);

    static final RaftGroupId GROUP = RaftGroupId.valueOf(UUID.fromString("5f0c9cf4-7d0e-4f43-9a55-ca7a10900001"));

    private static final long SNAPSHOT_TIMEOUT_MS = 60_000;

    private static final long POLL_MS = 2;

    /** The next leader must first have all entries. */
    static final long TRANSFER_TIMEOUT_MS = 3_000;

    /** A member that is further behind its leader does not count as current. */
    private static final long CATCH_UP_TIMEOUT_MS = 2_000;

    private static final long PROGRESS_MS = 1_000;
    private static final long CHECK_MS = 300;
    private static final int CHECKS_PER_QUESTION = 10;

    /** How often the log is compared with those of the others while they may have another one. */
    private static final long COMPARE_MS = 1_000;

    private final Path directory;
    private final LogIdentity peers;
    private final DirectoryUse use;
    private final RaftServer server;
    private final LogMachine machine;
    private final @Nullable CommitMark mark;
    private final DivisionInfo info;
    private final LogGroup group;
    private final Promotion promotion;
    private final LogHealth health;
    private final Reconfiguration reconfiguration;
    private final OtherCopies copies;
    private final Writes writes;
    private final VoteGuard vote;
    private final DiskWatch disk;
    private final Withdrawal withdrawal;
    private final ReplicaProblems replicas;

    /** The number of calls of {@link #check}, which one thread makes. */
    private int checks;

    /** Answer the other servers. A scheduled pool would wake a second thread for each call. */
    private final ExecutorService callThreads = Executors.newFixedThreadPool(4, Threads.named("roster-durable-calls"));

    /** Check the other servers; null if there can be none. */
    private final @Nullable ScheduledExecutorService threads;

    private RatisLog(
            Path directory,
            LogIdentity peers,
            DirectoryUse use,
            RaftServer server,
            LogMachine machine,
            @Nullable CommitMark mark,
            Applier applier,
            VoteGuard vote,
            AtomicBoolean isWithdrawn)
            throws IOException {
        this.directory = directory;
        this.peers = peers;
        this.use = use;
        this.server = server;
        this.machine = machine;
        this.mark = mark;
        this.vote = vote;
        this.info = server.getDivision(GROUP).getInfo();
        this.group = new LogGroup(peers, server);
        this.promotion = new Promotion(server.getDivision(GROUP), server.getId());
        this.health = new LogHealth(info, System::nanoTime);
        this.reconfiguration = new Reconfiguration(peers, server, group, health);
        this.threads =
                peers.canGrow() ? Executors.newScheduledThreadPool(2, Threads.named("roster-durable-group")) : null;
        this.copies = new OtherCopies(peers, directory, machine.digests());
        this.disk = new DiskWatch(
                directory, server.getDivision(GROUP).getRaftLog(), mark, vote, this::checkTerm, this::isUsable);
        this.withdrawal = new Withdrawal(peers, group, disk, machine, isWithdrawn);
        this.replicas = new ReplicaProblems(peers, group, health, copies, info);
        this.writes = new Writes(disk, server, group, peers, copies, applier);
        var unused = machine.failed().thenAccept(writes::fail);
        machine.requestSnapshotsWith(this::requestSnapshot);
    }

    /** Ratis ignores a snapshot whose own checksum file is missing or damaged. Other servers compare the checksum. */
    private static void prepareChecksum(File snapshot, LogPeers peers) throws IOException {
        if (peers.canGrow() || !hasChecksum(snapshot)) {
            SnapshotChecksum.save(snapshot);
        }
    }

    private static boolean hasChecksum(File snapshot) {
        try {
            return MD5FileUtil.readStoredMd5ForFile(snapshot) != null;
        } catch (IOException damaged) {
            return false;
        }
    }

    /** Opens the log of a server without others; see {@link CommandLog.Opener#open}. */
    public static RatisLog open(Path directory, Applier applier) throws IOException {
        return open(directory, applier, LogPeers.NONE);
    }

    /**
     * See {@link CommandLog.Opener#open}.
     *
     * @param peers the other servers with a copy of the log
     */
    public static RatisLog open(Path directory, Applier applier, LogPeers peers) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.exists(directory)) {
            PrivateFiles.createDirectories(parent);
            DiskSpace.check(parent, 0);
        }
        try {
            LogPreparation.setAsideIfDamaged(directory, peers);
        } catch (IOException unusable) {
            // A repair needs room, but reads need no repair.
            FullDiskLog.rejectIfFull(directory, peers);
            throw unusable;
        }
        DirectoryUse use = DirectoryUse.begin(directory);
        RaftServer server = null;
        CommitMark mark = null;
        RatisLog opened = null;
        try {
            if (DiskSpace.isLow(directory)) {
                new LogFiles(directory).dropSnapshotsBefore(Long.MAX_VALUE);
            }
            if (!peers.canGrow() || !DiskSpace.whyNoNewFiles(directory).isEmpty()) {
                // A standalone server would have to elect itself. A member may follow the others with little room.
                FullDiskLog.rejectIfFull(directory, peers);
            }
            Path snapshot = new LogFiles(directory).prepare();
            if (snapshot != null) {
                prepareChecksum(snapshot.toFile(), peers);
            }
            boolean isNew = LogPreparation.createOrJoin(use, peers);
            mark = peers.canGrow() ? new CommitMark(directory) : null;
            LogMachine machine = new LogMachine(directory, applier, mark);
            VoteGuard vote = new VoteGuard(directory);
            RaftPeerId self = RaftPeerId.valueOf(use.id());
            LogIdentity identity = new LogIdentity(peers, use, applier);
            AtomicBoolean isWithdrawn = new AtomicBoolean();
            List<RaftPeer> first = use.isFounder() ? List.of(LogGroup.peer(self, peers.self())) : List.of();
            server = RaftServer.newBuilder()
                    .setServerId(self)
                    .setGroup(RaftGroup.valueOf(GROUP, first))
                    .setStateMachine(machine)
                    .setProperties(LogSettings.properties(directory, peers.canGrow(), isNew))
                    .setParameters(GroupRpc.parameters(identity, isWithdrawn, vote, machine))
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .build();
            server.start();
            boolean canStartAlone =
                    mark == null || mark.restore(server.getDivision(GROUP).getRaftLog());
            opened = new RatisLog(directory, identity, use, server, machine, mark, applier, vote, isWithdrawn);
            opened.awaitReady(isNew, canStartAlone);
            opened.watchProgress();
            // Ratis creates its files for everybody.
            PrivateFiles.restrictAll(directory);
            return opened;
        } catch (IOException | RuntimeException unusable) {
            peers.answerWith(null);
            if (opened != null) {
                opened.close();
            } else if (server != null) {
                server.close();
            }
            Closeables.close(mark, true);
            use.close();
            FullDiskLog.rejectIfFull(directory, peers);
            throw unusable instanceof IOException failure
                    ? failure
                    : new IOException(Refusals.text(unusable), unusable);
        }
    }

    /**
     * Waits until all earlier commands have been applied.
     *
     * @param isNew whether this server has created the log: then the others must join first, so that no change is on one
     *     disk only
     * @param canStartAlone whether it knows which commands are committed
     */
    private void awaitReady(boolean isNew, boolean canStartAlone) throws IOException {
        peers.createIfAlone(group);
        if (!peers.isKnown()) {
            // The others refuse a copy that returns without the id.
            peers.compare(group);
        }
        LogStart start = new LogStart(use, peers, group, machine, health, disk, info, this::isUsable);
        if (threads == null) {
            start.awaitLeader();
        } else {
            if (isNew) {
                group.awaitAll(LogPreparation.JOIN_TIMEOUT_MS);
            }
            var election = new CrashElection(server, peers, group, health, vote, callThreads);
            peers.answerWith(new GroupCalls(
                    server,
                    group,
                    reconfiguration,
                    machine,
                    peers,
                    promotion,
                    health,
                    copies,
                    writes,
                    election,
                    new LeaderTransfers(peers, group),
                    withdrawal,
                    disk,
                    vote,
                    new SnapshotReceiver(server, directory, disk),
                    callThreads));
            var unused = threads.scheduleWithFixedDelay(this::check, 0, CHECK_MS, TimeUnit.MILLISECONDS);
            start.awaitGroup(canStartAlone);
            // From now on, only a lost mark is empty.
            TermIndex applied = machine.getLastAppliedTermIndex();
            Objects.requireNonNull(mark).advance(applied.getTerm(), applied.getIndex());
            copies.awaitVersions();
            unused = threads.scheduleWithFixedDelay(
                    () -> peers.update(group), COMPARE_MS, COMPARE_MS, TimeUnit.MILLISECONDS);
        }
        IOException failure = machine.failure();
        if (failure != null) {
            throw failure;
        }
    }

    /** Uses the JDK's timer, because a standalone server has no threads for its group. Ends with the log. */
    private void watchProgress() {
        if (info.isAlive()) {
            disk.onSecond();
            health.onCommitted(Math.max(group.committed(), info.isLeader() ? -1 : copies.committed()));
            CompletableFuture.delayedExecutor(PROGRESS_MS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::watchProgress);
        }
    }

    private void checkTerm() {
        try {
            if (isUsable()) {
                vote.onSecond(server.getDivision(GROUP));
            }
        } catch (IOException unsaved) {
            if (info.isAlive()) {
                machine.fail(unsaved);
            }
        }
    }

    private void check() {
        if (!isUsable()) {
            withdrawal.onLogFailed();
            peers.answerWith(null);
            return;
        }
        try {
            withdrawal.update();
            reconfiguration.update();
            if (checks++ % CHECKS_PER_QUESTION == 0) {
                copies.ask();
                if (peers.isUnused() && replicas.isQuorumLost()) {
                    peers.abandonIfUnused(copies.statuses().values());
                }
            }

            copies.compare(peers::isForeign);
            takeSnapshotIfLong();
        } catch (RuntimeException failure) {
            log.error("the members of the Raft log could not be checked", failure);
        }
    }

    /** See {@link DurableFiles.Reader#read}. */
    public static void read(Path directory, Applier applier, boolean isDamageAccepted) throws IOException {
        new LogFiles(directory).read(applier, isDamageAccepted);
    }

    /** Fails if a running member has the same replica as this directory, as on a cloned machine. Changes nothing. */
    public static void rejectCopy(Path directory, LogPeers peers) throws IOException {
        LogPreparation.rejectCopy(directory, peers);
    }

    /** See {@link DurableFiles.Lock#take}. */
    public static Closeable lock(Path directory) throws IOException {
        return DirectoryUse.begin(directory);
    }

    @Override
    public CompletableFuture<Void> append(byte[] command) {
        takeSnapshotIfLong();
        return writes.add(command);
    }

    @Override
    public @Nullable CompletableFuture<Void> tryAppend(byte[] command) {
        // Requesting a snapshot may wait, so it is left to append.
        return machine.isLong() ? null : writes.addToNext(command);
    }

    private void takeSnapshotIfLong() {
        if (machine.needsSnapshot()) {
            requestSnapshot();
        }
    }

    /** Lets Ratis call {@link LogMachine#takeSnapshot}. */
    private void requestSnapshot() {
        var unused = snapshotRequest();
    }

    private CompletableFuture<?> snapshotRequest() {
        return server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                ClientId.randomId(), server.getId(), GROUP, CallId.getAndIncrement(), SNAPSHOT_TIMEOUT_MS, 1));
    }

    @Override
    public void takeSnapshot() throws IOException {
        if (isUsable()) {
            machine.awaitSnapshot();
            machine.makeSnapshotDue();
            Threads.await(snapshotRequest(), "requesting a snapshot");
            machine.awaitSnapshot();
        }
    }

    @Override
    public void dropReplacedFiles() throws IOException {
        // The snapshot that is being written may need this space.
        dropBeforeSnapshot();
        machine.awaitSnapshot();
        dropBeforeSnapshot();
    }

    /** Ratis keeps two snapshots, and deletes nothing unless another command follows a snapshot. */
    private void dropBeforeSnapshot() throws IOException {
        SnapshotInfo newest = machine.getLatestSnapshot();
        if (newest == null) {
            return;
        }
        new LogFiles(directory).dropSnapshotsBefore(newest.getIndex());
        if (isUsable()) {
            Threads.await(
                    server.getDivision(GROUP)
                            .getRaftLog()
                            .purge(newest.getIndex())
                            .copy()
                            .orTimeout(SNAPSHOT_TIMEOUT_MS, TimeUnit.MILLISECONDS),
                    "shortening the Raft log");
        }
    }

    @Override
    public int clusterVersion() {
        return copies.clusterVersion();
    }

    @Override
    public List<DiskCapacity> otherDiskCapacities() {
        return copies.diskCapacities();
    }

    @Override
    public CompletableFuture<Void> transferLead(String next) {
        return new LeaderTransfers(peers, group).request(next);
    }

    /** Tests use it to transfer leadership with a longer timeout. */
    LogGroup group() {
        return group;
    }

    @Override
    public CompletableFuture<Voters> voters() {
        return reconfiguration.voters();
    }

    @Override
    public DurableLogView view() {
        return group.view(problem(), health, copies.differing(), machine.bytes(), copies.clusterVersion());
    }

    private String problem() {
        IOException failure = machine.failure();
        if (failure != null) {
            return String.valueOf(failure.getMessage());
        }
        if (!disk.problem().isEmpty()) {
            return disk.problem();
        }
        if (!peers.difference().isEmpty() && !group.isShared()) {
            return peers.difference();
        }
        String leader = group.leader();
        if (leader != null && !leader.equals(peers.self()) && !peers.others().contains(leader)) {
            return "the Raft leader " + leader + " is not a member of this cluster";
        }
        String shortage = info.isLeaderReady() ? group.shortage() : null;
        return shortage == null ? health.problem() : shortage;
    }

    @Override
    public Stream<Problem> problems() {
        return Streams.concat(
                Problem.Kind.DISK.because(disk.problem()),
                replicas.all(),
                machine.snapshotProblems(group.present().voters().size() > 1),
                Problem.Kind.LOG_NOT_APPLIED.because(whyNotApplied()));
    }

    private String whyNotApplied() {
        IOException failure = machine.failure();
        if (failure != null) {
            return String.valueOf(failure.getMessage());
        } else if (!info.isAlive()) {
            return "the Raft log has stopped; the server's log has the error";
        } else if (!peers.difference().isEmpty() && !group.isShared()) {
            return peers.difference();
        }
        String silence = health.problem();
        return silence.isEmpty() ? health.stall() : silence;
    }

    @Override
    public CompletableFuture<Void> confirmCurrent() {
        LogStatus own = group.status(machine.digests());
        return LogStatuses.ask(peers, group.otherVotersAndMembers(), others -> group.readIndex(own, others) >= 0)
                .thenCompose(others -> whenApplied(
                        () -> group.readIndex(own, others),
                        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CATCH_UP_TIMEOUT_MS)));
    }

    /** The index is asked for again, because the entries on the way may change the voters that must confirm it. */
    private CompletableFuture<Void> whenApplied(LongSupplier readIndex, long deadlineNs) {
        long applied = info.getLastAppliedIndex();
        long index = readIndex.getAsLong();
        if (index < 0) {
            return CompletableFuture.failedFuture(new SentenceException(ErrorText.NO_QUORUM.of()));
        } else if (applied >= index) {
            return CompletableFuture.completedFuture(null);
        } else if (System.nanoTime() - deadlineNs > 0) {
            return CompletableFuture.failedFuture(new SentenceException(ErrorText.BEHIND_LEADER.of()));
        }
        return CompletableFuture.completedFuture(readIndex)
                .thenComposeAsync(
                        same -> whenApplied(same, deadlineNs),
                        CompletableFuture.delayedExecutor(POLL_MS, TimeUnit.MILLISECONDS, Runnable::run));
    }

    @Override
    public boolean isUsable() {
        return info.isAlive() && machine.failure() == null && !promotion.needsRestart() && !peers.isAbandoned();
    }

    @Override
    public boolean awaitsRepair() {
        return disk.isFull();
    }

    @Override
    public void close() throws IOException {
        group.handOver();
        peers.answerWith(null);
        writes.fail(new IOException("the Raft log was closed"));
        if (threads != null) {
            threads.shutdownNow();
        }
        callThreads.shutdownNow();
        disk.close();
        machine.beginClosing();
        try {
            server.close();
        } finally {
            machine.awaitSnapshot();
            Leftovers.delete(LogFiles.receivedIn(directory), "*");
            PrivateFiles.restrictAll(directory);
            Closeables.close(mark, true);
            use.close();
        }
        if (peers.isAbandoned()) {
            UnusedLog.discard(directory, RatisLog::read);
        }
    }
}
