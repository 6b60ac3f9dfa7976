// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.loop.Threads;
import io.roster.server.storage.raft.CommandLog.UnreachableException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.DivisionInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until a log that has just been started has its earlier entries. Used by the thread that opens the log. */
record LogStart(
        DirectoryUse use,
        LogIdentity peers,
        LogGroup group,
        LogMachine machine,
        LogHealth health,
        DiskWatch disk,
        DivisionInfo info,
        BooleanSupplier isUsable) {

    /** To readers of the server's log, this is the Raft log. */
    private static final Logger log = LoggerFactory.getLogger(RatisLog.class);

    private static final long OPEN_TIMEOUT_MS = 60_000;
    private static final long POLL_MS = 2;

    /**
     * A leader begins to send a copy of the log within this time, also on a busy machine. A copy that has begun goes on for as
     * long as the leader sends something.
     */
    private static final long COPY_TIMEOUT_MS = 15_000;

    /** The only member of a group leads it. */
    void awaitLeader() throws IOException {
        if (group.present().voters().size() > 1) {
            peers.abandonIfUnused(List.of());
            peers.requireSame();
            throw new IOException(
                    "data-dir: " + use.directory() + " belongs to a cluster. Set --cluster-members, or run"
                            + " roster recover to use its data on a standalone server");
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(OPEN_TIMEOUT_MS);
        while (!info.isLeaderReady()) {
            IOException failure = machine.failure();
            if (failure != null) {
                throw failure;
            }
            if (!info.isAlive() || System.nanoTime() > deadline) {
                throw new IOException(
                        "the Raft log in " + use.directory() + " could not be opened; the server's log has the error");
            }
            Threads.sleep(POLL_MS, "opening the Raft log");
        }
    }

    void awaitGroup(boolean canStartAlone) throws IOException {
        boolean hadLog = use.hasLog();
        boolean needsLeader = hadLog && !canStartAlone;
        if (needsLeader) {
            log.warn(
                    "{} or the end of the Raft log is lost; this server starts when there is a quorum",
                    use.directory().resolve(CommitMark.FILE));
        }
        long timeoutMs = hadLog ? LogPreparation.JOIN_TIMEOUT_MS : COPY_TIMEOUT_MS;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (!group.isCaughtUp()) {
            IOException failure = machine.failure();
            if (failure != null) {
                throw failure;
            }
            if (peers.isStopping()) {
                throw new UnreachableException("the server is stopping");
            }
            if (group.hasLog()) {
                use.join();
            } else {
                group.askToJoin();
            }
            boolean isLate = System.nanoTime() - deadline > 0;
            if (isLate || !group.isShared() || peers.isUnused()) {
                peers.compare(group);
                peers.requireSame();
            }
            if (isLate && hadLog && !needsLeader && disk.isFull()) {
                log.warn("the durable data may be stale: {}", disk.problem());
                return;
            }
            if (isLate && !isCatchingUp() && !(needsLeader && isUsable.getAsBoolean())) {
                if (hadLog) {
                    log.warn("the durable data may be stale: the members that have it do not form a quorum");
                    return;
                }
                throw new UnreachableException("this server could not join the Raft log of the other members");
            }
            Threads.sleep(LogPreparation.JOIN_RETRY_MS, "opening the Raft log");
        }
        use.join();
        // A server that was alone leads its log at once. The others may have another one.
        while (!group.isShared()) {
            boolean isComplete = peers.compare(group);
            peers.requireSame();
            if (isComplete || System.nanoTime() - deadline > 0) {
                return;
            }
            Threads.sleep(LogPreparation.JOIN_RETRY_MS, "opening the Raft log");
        }
    }

    /** Whether a leader sends this server what it misses, however long that takes. */
    private boolean isCatchingUp() {
        return machine.failure() == null && info.isAlive() && health.problem().isEmpty();
    }
}
