// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.loop.Threads;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the directory of the log, together with the other members of the cluster, before Ratis opens it. Used by the
 * thread that opens the log, which may wait.
 */
final class LogPreparation {

    private static final Logger log = LoggerFactory.getLogger(LogPreparation.class);

    /** How long the servers of a new cluster wait for each other, and a server with data for a leader. */
    static final long JOIN_TIMEOUT_MS = 5_000;

    static final long JOIN_RETRY_MS = 50;

    /** How long the first server may take to create the log while all others answer: a busy machine loads Ratis slowly. */
    private static final long CREATE_TIMEOUT_MS = 30_000;

    private LogPreparation() {}

    /** See {@link RatisLog#rejectCopy}. */
    static void rejectCopy(Path directory, LogPeers peers) throws IOException {
        String replica = DirectoryUse.read(directory.resolve(DirectoryUse.ID_FILE));
        String logId = DirectoryUse.read(directory.resolve(CommandLog.ID_FILE));
        if (replica.isEmpty()) {
            return;
        }
        for (Map.Entry<String, LogStatus> other :
                LogGroup.statuses(peers, false).entrySet()) {
            if (other.getValue().getReplica().equals(replica)
                    && other.getValue().getLogId().equals(logId)) {
                throw new IOException(
                        "data-dir: " + directory.toAbsolutePath().getParent() + " is a copy of the data directory of "
                                + other.getKey() + ", which is running. Start this server with an empty one; it then"
                                + " replicates the data from the other members");
            }
        }
    }

    /** If other servers have the log, this one gets a new copy from them instead of a damaged one. */
    static void setAsideIfDamaged(Path directory, LogPeers peers) throws IOException {
        if (peers.others().isEmpty() || !Files.isDirectory(directory)) {
            return;
        }
        DirectoryUse use = DirectoryUse.begin(directory);
        try {
            LogFiles files = new LogFiles(directory);
            files.prepare();
            String doubt = files.doubt();
            if (doubt != null && isWritableElsewhere(peers, use.logId())) {
                setAside(directory, peers, doubt);
            } else if (doubt != null) {
                log.warn(
                        "{}; start all other members, so that the one with the newest data becomes the"
                                + " Raft leader",
                        doubt);
            }
        } catch (DamagedLogException damage) {
            if (!isWritableElsewhere(peers, use.logId())) {
                throw new DamagedLogException(
                        directory,
                        damage.problem() + ". Start the other members first: this one then copies their data. The"
                                + " following applies only if they cannot form a quorum");
            }
            setAside(directory, peers, damage.problem());
        } finally {
            use.close();
        }
    }

    private static void setAside(Path directory, LogPeers peers, String problem) throws IOException {
        // A new copy would not fit, and the present one may still be good for reads.
        FullDiskLog.rejectIfFull(directory, peers);
        Path aside = DurableFiles.moveAside(directory);
        log.error("{}; the files are now in {}, and the data is copied from other servers", problem, aside);
    }

    /** Whether the other members have elected a leader, so that nothing is lost without this copy. Waits for one. */
    private static boolean isWritableElsewhere(LogPeers peers, String logId) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(JOIN_TIMEOUT_MS);
        while (System.nanoTime() - deadline < 0) {
            if (LogGroup.statuses(peers, false).values().stream()
                    .anyMatch(status -> status.getHasLog()
                            && status.getCommitted() >= 0
                            && (logId.isEmpty() || status.getLogId().isEmpty() || logId.equals(status.getLogId())))) {
                return true;
            }
            Threads.sleep(JOIN_RETRY_MS, "opening the Raft log");
        }
        return false;
    }

    /**
     * Decides whether this server creates the log or joins the group of another one. The first member creates it, and only
     * when all others have said that they have none: a server that has lost its copy must not create a second log.
     *
     * @return whether this server has created it
     */
    static boolean createOrJoin(DirectoryUse use, LogPeers peers) throws IOException {
        if (use.hasLog()) {
            return false;
        }
        peers.answerWith(GroupCalls::answerWithoutLog);
        boolean isFirst = peers.others().stream().allMatch(other -> peers.self().compareTo(other) < 0);
        long startNs = System.nanoTime();
        while (true) {
            Map<String, LogStatus> statuses = LogGroup.statuses(peers, true);
            if (statuses.values().stream().anyMatch(LogStatus::getHasLog)) {
                use.setLogId(LogIdentity.common(statuses));
                return false;
            }
            List<String> missing = peers.others().stream()
                    .filter(member -> !statuses.containsKey(member))
                    .toList();
            boolean isComplete = missing.isEmpty() && peers.others().size() + 1 >= peers.size();
            if (isComplete && isFirst) {
                use.found();
                return true;
            }
            long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            if (peers.isStopping() || waitedMs > (isComplete ? CREATE_TIMEOUT_MS : JOIN_TIMEOUT_MS)) {
                throw new CommandLog.UnreachableException("creating the Raft log needs all members"
                        + " of the cluster, but "
                        + (isComplete ? "the first one" : missing.isEmpty() ? "one" : String.join(", ", missing))
                        + " does not respond");
            }
            Threads.sleep(JOIN_RETRY_MS, "opening the Raft log");
        }
    }
}
