// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.LogStatuses;
import java.util.List;
import java.util.Map;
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
 * Thread: any; one thread calls {@link #update} and {@link #onLogFailed}.
 */
final class Withdrawal {

    private static final Logger log = LoggerFactory.getLogger(Withdrawal.class);

    /** A very slow disk completes a write now and then. The others must still have time for their election. */
    private static final long LEAST_NS = TimeUnit.SECONDS.toNanos(5);

    private final LogPeers peers;
    private final LogGroup group;
    private final DiskWatch disk;
    private final AtomicBoolean isWithdrawn;
    private volatile long sinceNs;
    private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);

    /** Keeps its decision in a flag that {@link GroupRpc} reads. */
    Withdrawal(LogPeers peers, LogGroup group, DiskWatch disk, AtomicBoolean isWithdrawn) {
        this.peers = peers;
        this.group = group;
        this.disk = disk;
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
            return;
        }
        List<String> voters =
                group.present().voters().stream().map(RaftPeer::getAddress).toList();
        List<String> others = voters.stream().filter(peers.others()::contains).toList();
        Predicate<Map<String, LogStatus>> areQuorum =
                answers -> answers.values().stream().filter(this::isSound).count() > voters.size() / 2;
        asking = LogStatuses.ask(peers, others, areQuorum).thenAccept(answers -> {
            boolean withdraws = areQuorum.test(answers);
            if (!isWithdrawn.getAndSet(withdraws) && withdraws) {
                sinceNs = System.nanoTime();
                log.warn("leaving the leadership of the Raft log to the other members: {}", reason);
            }
        });
    }

    /** A follower that is still writing this leader's entry may have the same fault, and not know it yet. */
    private boolean isSound(LogStatus voter) {
        return voter.getHasLog()
                && voter.getTerm() > 0
                && !voter.getCannotLead()
                && (isWithdrawn.get() || !voter.getAppending());
    }
}
