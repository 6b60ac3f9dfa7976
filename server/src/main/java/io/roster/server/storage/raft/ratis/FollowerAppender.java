// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.loop.Threads;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.LogStatuses;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower, one call at a time. Unlike Ratis's own appender, it sends a new commit
 * index without waiting for an entry or a heartbeat, and it cannot miss a wake-up. It does not serve Ratis's watch and
 * read requests, which Roster never makes. Ratis runs it on its own thread; any thread may wake it.
 *
 * <p>{@code RatisDefectsTest.aFollowerLearnsOfACommitOnlyWithTheNextHeartbeat} shows the delay of Ratis's appender.
 */
final class FollowerAppender extends LogAppenderBase {

    private static final Logger log = LoggerFactory.getLogger(FollowerAppender.class);

    private static final long RETRY_MS = 25;

    /** A follower that takes longer than this is asked whether it is still writing. */
    private static final long SLOW_MS = 700;

    private static final long WATCH_MS = 250;

    /** Shorter than the time between heartbeats, so that the follower does not miss its leader. */
    private static final long TRANSFER_RETRY_MS = 400;

    private static final long RESTART_MS = 1_000;

    private final LogPeers peers;
    private final LogMachine machine;
    private final long term;

    private final Semaphore wakeUps = new Semaphore(0);
    private final CommitNotices notices = new CommitNotices();

    /** After a failed call, only empty ones are made until one is answered. A member that is down then costs little. */
    private boolean isProbing;

    /** The commit index in the last call that the follower has accepted. */
    private long acceptedCommit = RaftLog.INVALID_LOG_INDEX;

    FollowerAppender(
            RaftServer.Division server, LeaderState leader, FollowerInfo follower, LogPeers peers, LogMachine machine) {
        super(server, leader, follower);
        this.peers = peers;
        this.machine = machine;
        this.term = server.getInfo().getCurrentTerm();
    }

    @Override
    public long getCallId() {
        return CallId.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return CallId.getComparator();
    }

    /** Ratis calls this after each new entry and each commit. */
    @Override
    public void notifyLogAppender() {
        wakeUps.release();
    }

    @Override
    public void run() throws InterruptedException, RaftLogIOException {
        watchSlowDisk();
        while (isRunning()) {
            wakeUps.drainPermits();
            long nowNs = System.nanoTime();
            notices.onCommitted(getRaftLog().getLastCommittedIndex(), nowNs);
            long idleNs = isProbing || hasAppendEntries()
                    ? 0
                    : Math.min(notices.dueInNs(nowNs), TimeUnit.MILLISECONDS.toNanos(getHeartbeatWaitTimeMs()));
            if (idleNs > 0) {
                var unused = wakeUps.tryAcquire(idleNs, TimeUnit.NANOSECONDS);
            } else {
                send();
            }
        }
    }

    /**
     * No heartbeat can pass an entry that a follower is writing. Without another sign of life, Ratis would depose the
     * leader at each write if most disks are slow.
     */
    private void watchSlowDisk() {
        if (!isRunning()) {
            return;
        }
        boolean isSlow = getFollower().getLastRpcResponseTime().elapsedTimeMs() > SLOW_MS
                && peers.others().contains(member());
        var unused = LogStatuses.ask(peers, isSlow ? List.of(member()) : List.of(), answers -> true)
                .thenAccept(answers -> {
                    LogStatus status = answers.getOrDefault(member(), LogStatus.getDefaultInstance());
                    if (status.getAppending()
                            && !status.getCannotLead()
                            && status.getTerm() == getServer().getInfo().getCurrentTerm()) {
                        getFollower().updateLastRpcResponseTime();
                    }
                })
                .thenRunAsync(
                        this::watchSlowDisk,
                        CompletableFuture.delayedExecutor(WATCH_MS, TimeUnit.MILLISECONDS, Runnable::run));
    }

    private void send() throws InterruptedException, RaftLogIOException {
        try {
            SnapshotInfo snapshot = isProbing ? null : dueSnapshot();
            if (snapshot == null) {
                append();
            } else {
                install(snapshot);
            }
            isProbing = false;
        } catch (RaftLogIOException ownLog) {
            throw ownLog;
        } catch (IOException failure) {
            if (!isProbing) {
                log.debug("cannot replicate the Raft log to {}: {}", member(), failure.getMessage());
            }
            isProbing = true;
            if (getLeaderState().isFollowerBootstrapping(getFollower())) {
                // Despite its name, this only makes Ratis check the progress of a join, and end one that has stalled.
                // By itself it does so only while it has no events, and each heartbeat of another follower is one.
                getLeaderState().onFollowerSuccessAppendEntries(getFollower());
            }
            Thread.sleep(RETRY_MS);
        }
    }

    private @Nullable SnapshotInfo dueSnapshot() {
        if (!isJoining()) {
            return shouldInstallSnapshot();
        }
        SnapshotInfo latest = getServer().getStateMachine().getLatestSnapshot();
        return latest != null && getFollower().getNextIndex() <= latest.getIndex() ? latest : null;
    }

    /**
     * Whether the follower is new and has not caught up. Ratis 3.3.0 adds it to the group once it was offered a snapshot
     * and lacks fewer than 1,000 entries, of any size ({@code LeaderStateImpl.checkProgress}). So the offer is only
     * recorded when it has all that was committed before a call.
     */
    private boolean isJoining() {
        return getLeaderState().isFollowerBootstrapping(getFollower())
                && !getFollower().hasAttemptedToInstallSnapshot();
    }

    private void append() throws IOException {
        resetHeartbeatTrigger();
        AppendEntriesRequestProto request =
                newAppendEntriesRequest(CallId.getAndIncrement(), isProbing || !hasAppendEntries());
        // A leader that has just stepped down may have read the entries of its successor.
        if (request == null || !isRunning()) {
            return;
        }
        if (request.getEntriesCount() > 0) {
            notices.onEntries(lastAwaited(request), System.nanoTime());
        }
        getFollower().updateLastRpcSendTime(request.getEntriesCount() == 0);
        // The commit indexes of all members would be most of a small call, and no follower needs them.
        AppendEntriesReplyProto reply = getServerRpc()
                .appendEntries(request.toBuilder().clearCommitInfos().build());
        // A new member that answers probes but takes no data must not block other changes of the group.
        if (!(isProbing && isJoining())) {
            getFollower().updateLastRpcResponseTime();
        }
        notices.onAnswered();
        switch (reply.getResult()) {
            case SUCCESS -> onAccepted(request, reply.getNextIndex());
            case INCONSISTENCY -> onMismatch(request, reply.getNextIndex());
            case NOT_LEADER -> onFollowerTerm(reply.getTerm());
            case UNRECOGNIZED -> throw new IOException("the reply has the unknown result " + reply.getResultValue());
        }
    }

    private long lastAwaited(AppendEntriesRequestProto request) {
        for (int i = request.getEntriesCount() - 1; i >= 0; i--) {
            if (Writes.isFrom(getFollowerId(), request.getEntries(i))) {
                return request.getEntries(i).getIndex();
            }
        }
        return RaftLog.INVALID_LOG_INDEX;
    }

    private void onAccepted(AppendEntriesRequestProto request, long nextIndex) {
        FollowerInfo follower = getFollower();
        if (request.getEntriesCount() > 0) {
            follower.updateMatchIndex(nextIndex - 1);
            follower.increaseNextIndex(nextIndex);
        } else if (request.hasPreviousLog()) {
            // After a lost acknowledgement, a new member would otherwise not join before the next write. The index is
            // already committed, so this commits nothing.
            follower.updateMatchIndex(Math.min(request.getPreviousLog().getIndex(), request.getLeaderCommit()));
        }
        boolean hasCaughtUp = isJoining() && follower.getMatchIndex() >= request.getLeaderCommit();
        if (hasCaughtUp) {
            follower.setAttemptedToInstallSnapshot();
        }
        // Ratis starts the election of a leadership transfer from here. Without heartbeats, a transfer in an idle log
        // would time out if its first attempt fails.
        boolean isHeartbeat = request.getLeaderCommit() == acceptedCommit;
        acceptedCommit = request.getLeaderCommit();
        if (hasCaughtUp || isHeartbeat || request.getEntriesCount() > 0) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    private void onMismatch(AppendEntriesRequestProto request, long firstMissing) {
        FollowerInfo follower = getFollower();
        if (firstMissing <= follower.getMatchIndex()) {
            log.warn("{} has lost its Raft log from entry {} on, and gets it again", member(), firstMissing);
            // Ratis does not resend confirmed entries, and only this method lowers the match index.
            follower.setSnapshotIndex(Math.min(follower.getSnapshotIndex(), firstMissing - 1));
        }
        long firstSent = request.getEntriesCount() == 0
                ? RaftLog.INVALID_LOG_INDEX
                : request.getEntries(0).getIndex();
        follower.setNextIndex(getNextIndexForInconsistency(firstSent, firstMissing));
    }

    private void install(SnapshotInfo snapshot) throws IOException, InterruptedException {
        try {
            new SnapshotSender(this, machine).send(snapshot);
        } catch (IOException failure) {
            Thread.sleep(TRANSFER_RETRY_MS);
            throw failure;
        }
        getFollower().setSnapshotIndex(snapshot.getIndex());
    }

    /**
     * When a new member fails to join, Ratis stops the appenders of all followers that it has not marked as caught up.
     * Those include each non-voting member that has joined under this leader, which would get no more entries.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        CompletableFuture<LifeCycle.State> stopped = super.stopAsync();
        if (getLeaderState().isFollowerBootstrapping(getFollower())) {
            var unused = stopped.thenRunAsync(this::restartWhenConnected, Threads.oneEach("roster-durable-group"));
        }
        return stopped;
    }

    /** While a follower is silent, its appender would make each further join fail. */
    private void restartWhenConnected() {
        // Ratis stops an appender before it removes it, and holds this lock until it has done both.
        synchronized (getServer()) {
            if (!isMissed()) {
                return;
            }
        }
        var unused = LogStatuses.ask(peers, List.of(member()), answers -> true)
                .thenAcceptAsync(
                        answers -> {
                            if (answers.values().stream().anyMatch(LogStatus::getHasLog)) {
                                restartIfMissed();
                            } else {
                                restartWhenConnected();
                            }
                        },
                        CompletableFuture.delayedExecutor(
                                RESTART_MS, TimeUnit.MILLISECONDS, Threads.oneEach("roster-durable-group")));
    }

    private void restartIfMissed() {
        // Ratis changes its appenders under this lock.
        synchronized (getServer()) {
            if (isMissed()) {
                getLeaderState().restart(this);
            }
        }
    }

    /** Whether the follower belongs to the group of this leader, which has no appender for it. */
    private boolean isMissed() {
        DivisionInfo info = getServer().getInfo();
        return info.isAlive()
                && info.isLeader()
                && info.getCurrentTerm() == term
                && getServer().getRaftConf().getPeer(getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                        != null
                && info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                        .noneMatch(each ->
                                each.getId().getId().equals(getFollowerId().toByteString()));
    }

    private String member() {
        return getFollower().getPeer().getAddress();
    }
}
