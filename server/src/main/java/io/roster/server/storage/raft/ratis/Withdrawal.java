// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.LogStatuses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member that cannot write, or that the others cannot reach, from leading. It withdraws by making no calls of
 * Raft: the others miss its heartbeats and elect one of them, and it cannot win an election itself. Unlike a transfer
 * of leadership, this needs neither its disk nor a lock of Ratis.
 *
 * <p>It withdraws only while the sound voters are a quorum. So a fault that all members share causes no election.
 *
 * <p>A leader whose snapshots fail cannot bring a returning member up to date. Its log still works, so it transfers the
 * leadership instead, and one sound voter is enough.
 *
 * <p>Thread: any; one thread calls {@link #update} and {@link #onLogFailed}.
 */
final class Withdrawal {

    private static final Logger log = LoggerFactory.getLogger(Withdrawal.class);

    /** A very slow disk completes a write now and then. The others must still have time for their election. */
    private static final long LEAST_NS = TimeUnit.SECONDS.toNanos(5);

    /** Writes wait during a transfer of leadership, so a failed one is not repeated at once. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(15);

    private final LogPeers peers;
    private final LogGroup group;
    private final DiskWatch disk;
    private final LogMachine machine;
    private final AtomicBoolean isWithdrawn;
    private volatile long sinceNs;
    private volatile long nextTransferNs = System.nanoTime();

    /** The commit index at the last update. Under load, a healthy follower is always a little behind the present one. */
    private long earlierCommitted;

    private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);

    /** Keeps its decision in a flag that {@link GroupRpc} reads. */
    Withdrawal(LogPeers peers, LogGroup group, DiskWatch disk, LogMachine machine, AtomicBoolean isWithdrawn) {
        this.peers = peers;
        this.group = group;
        this.disk = disk;
        this.machine = machine;
        this.isWithdrawn = isWithdrawn;
    }

    /** Why this member should not lead; empty if it can. */
    String reason() {
        return peers.isUnreachable() ? "most members cannot reach this server" : disk.problem();
    }

    /** Its log has failed, and may stay open until its disk has room again. */
    void onLogFailed() {
        isWithdrawn.set(true);
    }

    void update() {
        if (!asking.isDone() || (isWithdrawn.get() && System.nanoTime() - sinceNs < LEAST_NS)) {
            return;
        }
        String reason = reason();
        if (reason.isEmpty()) {
            isWithdrawn.set(false);
            handOverIfSnapshotsFail();
            return;
        }
        int voters = group.present().voters().size();
        Predicate<Map<String, LogStatus>> areQuorum =
                answers -> answers.values().stream().filter(this::isSound).count() > voters / 2;
        asking = LogStatuses.ask(peers, otherVoters(), areQuorum).thenAccept(answers -> {
            boolean withdraws = areQuorum.test(answers);
            if (!isWithdrawn.getAndSet(withdraws) && withdraws) {
                sinceNs = System.nanoTime();
                log.warn("leaving the leadership of the Raft log to the other members: {}", reason);
            }
        });
    }

    private void handOverIfSnapshotsFail() {
        long needed = earlierCommitted;
        earlierCommitted = group.committed();
        if (!machine.hasSnapshotFailed()
                || !peers.self().equals(group.leader())
                || System.nanoTime() - nextTransferNs < 0) {
            return;
        }
        asking = LogStatuses.ask(
                        peers,
                        otherVoters(),
                        answers -> successor(answers, needed).isPresent())
                .thenCompose(answers -> successor(answers, needed)
                        .map(this::handOverTo)
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private List<String> otherVoters() {
        return group.present().voters().stream()
                .map(RaftPeer::getAddress)
                .filter(peers.others()::contains)
                .toList();
    }

    /** A voter that has applied an entry, and has no fault that would make it hand the leadership back. */
    private static Optional<String> successor(Map<String, LogStatus> voters, long needed) {
        return voters.entrySet().stream()
                .filter(voter -> voter.getValue().getApplied() >= needed
                        && canLead(voter.getValue())
                        && !voter.getValue().getSnapshotFailed())
                .map(Map.Entry::getKey)
                .findAny();
    }

    private CompletableFuture<Void> handOverTo(String next) {
        return group.transferLead(next, RatisLog.TRANSFER_TIMEOUT_MS).thenAccept(problem -> {
            if (problem.isEmpty()) {
                log.warn("{} now leads the Raft log, because this server cannot write a snapshot", next);
            } else {
                nextTransferNs = System.nanoTime() + RETRY_NS;
                log.warn("this server cannot write a snapshot, but {} has not become the leader: {}", next, problem);
            }
        });
    }

    /** A follower that is still writing this leader's entry may have the same fault, and not know it yet. */
    private boolean isSound(LogStatus voter) {
        return canLead(voter) && (isWithdrawn.get() || !voter.getAppending());
    }

    private static boolean canLead(LogStatus voter) {
        return voter.getHasLog() && voter.getTerm() > 0 && !voter.getCannotLead();
    }
}
