// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.UnusedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which log this server has. All copies of a log have the same random id, and each call to another member contains it, so that the
 * data of two logs is never mixed. A log that was written before logs had ids gets one when all members know such ids. Until then,
 * two copies belong together if they know a common copy. Thread: any; {@link #compare} blocks.
 */
final class LogIdentity implements LogPeers {

    private static final Logger log = LoggerFactory.getLogger(LogIdentity.class);

    private final LogPeers peers;
    private final DirectoryUse use;
    private final CommandLog.Applier applier;
    private final boolean isRebuilt;
    private volatile String id;

    /** Whether the log is unused, and is discarded when it is closed. */
    private volatile boolean isAbandoned;

    /** Which other log the other members have; empty if they have the same. */
    private volatile String difference = "";

    private volatile String lastRefusal = "";

    LogIdentity(LogPeers peers, DirectoryUse use, CommandLog.Applier applier) throws IOException {
        this.applier = applier;
        this.isRebuilt = Files.exists(use.directory().resolve(CommandLog.REBUILT_FILE));
        this.peers = peers;
        this.use = use;
        this.id = use.logId();
        peers.onLogId(id);
    }

    /** Which other log the other members had at the last comparison; empty if they had the same. */
    String difference() {
        return difference;
    }

    /** See {@link UnusedLog}. */
    boolean isUnused() {
        return applier.isUnused();
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /** Gives the log up, unless this server or another one with the same log has users' data. */
    void abandonIfUnused(Collection<LogStatus> others) {
        if (!isAbandoned
                && isUnused()
                && others.stream().noneMatch(each -> each.getHasLog() && !isForeign(each) && !each.getUnused())
                && UnusedLog.isIn(use.directory(), RatisLog::read)) {
            log.info(
                    "the Raft log in {} has no data and is no longer that of the cluster, so it is replaced",
                    use.directory());
            isAbandoned = true;
        }
    }

    /** Whether the log has an id. */
    boolean isKnown() {
        return !id.isEmpty();
    }

    /** The part of a status that says which log this server has. */
    LogStatus.Builder status(Collection<String> copies) {
        return LogStatus.newBuilder()
                .setLogId(id)
                .setDirectory(use.directory().toAbsolutePath().toString())
                .setRebuilt(isRebuilt)
                .addAllCopies(copies);
    }

    /**
     * Refuses a call about another log.
     *
     * @param isCopy whether the caller is known to have a copy of this log: it may not know the id yet
     */
    void check(LogCall call, boolean isCopy) throws IOException {
        String other = call.getLogId();
        if (other.equals(id) || (isCopy && (other.isEmpty() || id.isEmpty()))) {
            return;
        }
        String refusal = "a server with " + name(other) + " has called " + peers.self() + " with " + name(id)
                + ". All members must have the same Raft log";
        if (!refusal.equals(lastRefusal)) {
            lastRefusal = refusal;
            log.warn("{}", refusal);
        }
        throw new IOException(refusal);
    }

    private static String name(String id) {
        return id.isEmpty() ? "a Raft log without an id" : "the Raft log " + id;
    }

    /**
     * The id of the log that the other members have; empty if it has none yet.
     *
     * @throws IOException if they have different ones
     */
    static String common(Map<String, LogStatus> others) throws IOException {
        Map<String, String> owners = new TreeMap<>();
        boolean isAnyUsed = others.values().stream().anyMatch(each -> each.getHasLog() && !each.getUnused());
        others.forEach((member, status) -> {
            boolean counts = !status.getUnused() || (!isAnyUsed && owners.isEmpty());
            if (status.getHasLog() && !status.getLogId().isEmpty() && counts) {
                owners.putIfAbsent(
                        status.getLogId(), member + " has " + name(status.getLogId()) + " in " + status.getDirectory());
            }
        });
        if (owners.size() > 1) {
            throw new IOException(String.join(", but ", owners.values())
                    + ". All members must have the same Raft log: choose the one whose data you want to"
                    + " keep, and start the others with empty data directories");
        }
        return owners.isEmpty() ? "" : owners.keySet().iterator().next();
    }

    /** A log with one copy needs no other server to get an id. */
    void createIfAlone(LogGroup group) throws IOException {
        if (id.isEmpty() && group.isAlone()) {
            set(UUID.randomUUID().toString());
        }
    }

    private void set(String next) throws IOException {
        use.setLogId(next);
        id = next;
        peers.onLogId(next);
        log.info("the Raft log in {} has the id {} now", use.directory(), next);
    }

    /**
     * Compares the log with those of the other members, and gets the id of theirs if it has none.
     *
     * @return whether all of them have answered
     */
    boolean compare(LogGroup group) throws IOException {
        Map<String, LogStatus> others = LogGroup.statuses(peers, false);
        String found = "";
        for (Map.Entry<String, LogStatus> other : others.entrySet()) {
            LogStatus status = other.getValue();
            if (!status.getHasLog()) {
                continue;
            }
            if (isDifferent(status, group.copies())) {
                // Of two logs, an unused one gives way. If both are unused, the one with a quorum stays.
                if (!status.getUnused() || (status.getCommitted() >= 0 && status.getCopiesCount() > 1)) {
                    abandonIfUnused(others.values());
                }
                found = status.getUnused() || group.isUnused() ? found : difference(other.getKey(), status);
            } else if (id.isEmpty() && !status.getLogId().isEmpty()) {
                set(status.getLogId());
            }
        }
        boolean isComplete = others.size() + 1 >= peers.size();
        if (isComplete
                && !others.isEmpty()
                && id.isEmpty()
                && isFirst()
                && others.values().stream().allMatch(LogIdentity::awaitsId)) {
            set(UUID.randomUUID().toString());
        }
        difference = found;
        return isComplete;
    }

    private String difference(String member, LogStatus other) {
        return "data-dir: " + use.directory().toAbsolutePath() + " has " + name(id) + ", but " + member + " has "
                + name(other.getLogId()) + " in " + other.getDirectory()
                + ". All members must have the same Raft log. " + advice(member, other);
    }

    /** Only the operator knows which data is newer, so both ways keep the other log. */
    private String advice(String member, LogStatus other) {
        String keepOwn = "stop " + member + ", move its directory durable aside, and start both servers";
        String keepOther = "move this server's directory durable aside, and start it again";
        if (isRebuilt && !other.getRebuilt()) {
            return "This server's log was created by roster recover or restore. To complete that, " + keepOwn
                    + ". Only if the others have accepted changes that you need, " + keepOther;
        }
        return (other.getRebuilt() ? "That of " + member + " was created by roster recover or restore. " : "")
                + "To join the others, " + keepOther + ". To keep this server's data, correct --cluster-members, or "
                + keepOwn;
    }

    /** Fails if the other members had another log at the last comparison. */
    void requireSame() throws IOException {
        if (isAbandoned) {
            throw new CommandLog.UnreachableException("the unused Raft log is being replaced");
        }
        if (!difference.isEmpty()) {
            throw new IOException(difference);
        }
    }

    /** One server chooses the id, whichever leads the log. */
    private boolean isFirst() {
        return peers.others().stream().allMatch(other -> peers.self().compareTo(other) < 0);
    }

    private static boolean awaitsId(LogStatus status) {
        return status.getHasLog() && status.hasLogId() && status.getLogId().isEmpty();
    }

    /** Whether a status is known to be about another log than the one with this id. */
    static boolean differ(String id, LogStatus other) {
        return !id.isEmpty() && !other.getLogId().isEmpty() && !id.equals(other.getLogId());
    }

    /** Whether a status is known to be about another log than this one. */
    boolean isForeign(LogStatus other) {
        return differ(id, other);
    }

    private boolean isDifferent(LogStatus other, List<String> copies) {
        if (!id.isEmpty() && !other.getLogId().isEmpty()) {
            return !id.equals(other.getLogId());
        }
        // The ids of copies are random, too. A server without log ids does not report its copies.
        return !copies.isEmpty() && other.getCopiesCount() > 0 && Collections.disjoint(copies, other.getCopiesList());
    }

    /** Compares again while the log has no id or is unused, or while few members have joined it. */
    void update(LogGroup group) {
        if (group.isShared() && !id.isEmpty() && !isUnused()) {
            difference = "";
            return;
        }
        String before = difference;
        try {
            compare(group);
        } catch (IOException failure) {
            log.warn("the Raft log could not be compared with those of the other members", failure);
        }
        if (!difference.equals(before) && !difference.isEmpty()) {
            log.error("{}", difference);
        }
    }

    @Override
    public String self() {
        return peers.self();
    }

    @Override
    public List<String> others() {
        return peers.others();
    }

    @Override
    public int size() {
        return peers.size();
    }

    @Override
    public boolean keepsCopy(String server) {
        return peers.keepsCopy(server);
    }

    @Override
    public boolean areInLog() {
        return peers.areInLog();
    }

    @Override
    public boolean canGrow() {
        return peers.canGrow();
    }

    @Override
    public CompletableFuture<LogAnswer> call(String member, LogCall call, long timeoutMs) {
        return peers.call(member, call.toBuilder().setLogId(id).build(), timeoutMs);
    }

    @Override
    public void answerWith(@Nullable Handler handler) {
        peers.answerWith(handler);
    }

    @Override
    public boolean isUnreachable() {
        return peers.isUnreachable();
    }

    @Override
    public boolean isStopping() {
        return peers.isStopping();
    }
}
