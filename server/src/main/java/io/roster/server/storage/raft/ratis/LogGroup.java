// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import com.google.common.collect.Maps;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogJoin;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.proto.cluster.v1.LogStatusRequest;
import io.roster.server.loop.Threads;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers that have a copy of the log, and how a server joins them. One server creates the log; the leader adds the
 * others when they ask for it. A copy that was lost is replaced by a new one with another id. Thread: any.
 */
final class LogGroup {

    private static final Logger log = LoggerFactory.getLogger(LogGroup.class);

    private static final long CALL_TIMEOUT_MS = 2_000;
    private static final long HAND_OVER_TIMEOUT_MS = 500;

    private final LogIdentity peers;
    private final RaftPeerId self;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final long restoredIndex;
    private final ClientId client = ClientId.randomId();

    /** What the leader had committed when it was first asked; -1 before. Used by the thread that opens the log. */
    private long committedAtStart = -1;

    /** Until then, nothing is written before all members have joined. */
    private volatile long awaitsAllUntil = System.nanoTime();

    LogGroup(LogIdentity peers, RaftServer server) throws IOException {
        this.peers = peers;
        this.self = server.getId();
        this.server = server;
        this.division = server.getDivision(RatisLog.GROUP);
        // The only copy has committed all its entries, although it learns that only when it has elected itself.
        this.restoredIndex = isAlone() ? division.getRaftLog().getNextIndex() - 1 : committed();
    }

    /**
     * Asks all other members what they have; those that do not answer are missing in the result.
     *
     * @param begins whether members without a log must get ready to have one
     */
    static Map<String, LogStatus> statuses(LogPeers peers, boolean begins) throws IOException {
        LogCall question = LogCall.newBuilder()
                .setStatus(LogStatusRequest.newBuilder().setBegins(begins))
                .build();
        Map<String, CompletableFuture<LogAnswer>> calls = new TreeMap<>();
        peers.others().forEach(member -> calls.put(member, peers.call(member, question, CALL_TIMEOUT_MS)));
        Map<String, LogStatus> statuses = new TreeMap<>();
        for (Map.Entry<String, CompletableFuture<LogAnswer>> call : calls.entrySet()) {
            try {
                statuses.put(call.getKey(), call.getValue().get().getStatus());
            } catch (ExecutionException noAnswer) {
                log.debug("{} did not respond: {}", call.getKey(), noAnswer.getMessage());
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while opening the Raft log", interruption);
            }
        }
        return statuses;
    }

    LogReplicas present() {
        return LogReplicas.of(division.getRaftConf());
    }

    /** A server that has a copy, or null. */
    private @Nullable RaftPeer find(RaftPeerId id) {
        return division.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
    }

    private DivisionInfo info() {
        return division.getInfo();
    }

    /** Whether the group has this copy of the log under the present name of this server. */
    boolean isMember() {
        RaftPeer peer = find(self);
        return peer != null
                && (peer.getAddress().equals(peers.self()) || peers.others().isEmpty());
    }

    /** Whether this server has a copy of a log. */
    boolean hasLog() {
        return find(self) != null;
    }

    /** The address at which the group has this server's copy; empty if it has none. */
    String knownAddress() {
        RaftPeer peer = find(self);
        return peer == null ? "" : peer.getAddress();
    }

    /** Whether no entry that this server had committed before its start, or has applied since, has users' data. */
    boolean isUnused() {
        return info().getLastAppliedIndex() >= restoredIndex && peers.isUnused();
    }

    /** Whether a copy of the log belongs to the group. */
    boolean hasCopy(RaftPeerId id) {
        return find(id) != null;
    }

    /** Whether this server has the only copy. */
    boolean isAlone() {
        return hasLog() && present().size() == 1;
    }

    /** Whether enough members of the cluster have copies of this log for a majority. */
    boolean isShared() {
        return present().only(this::isInCluster).hasMajority(peers.size());
    }

    /** The ids of all copies that are different in each log. */
    List<String> copies() {
        return present().all().stream()
                .map(peer -> peer.getId().toString())
                .filter(id -> !id.equals(DirectoryUse.FIRST_ID))
                .toList();
    }

    /** The name of the server that leads the group, or null. */
    @Nullable
    String leader() {
        RaftPeerId id = info().getLeaderId();
        if (self.equals(id)) {
            return peers.self();
        }
        RaftPeer leader = id == null ? null : find(id);
        return leader == null ? null : leader.getAddress();
    }

    /** Writes nothing for this time before all members have a copy. */
    void awaitAll(long timeoutMs) {
        awaitsAllUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    /** Why nothing can be written although there is a leader, or null. */
    @Nullable
    String shortage() {
        int members = peers.size();
        if (members == 1 || peers.areInLog()) {
            return null;
        }
        LogReplicas present = present();
        if (isNew() ? present.size() >= members && isSettled() : present.hasMajority(members)) {
            return null;
        }
        return present.size() >= members
                ? "the servers are still joining the Raft log"
                : "only " + present.size() + " of " + members + " servers have joined the Raft log";
    }

    /** Whether the members of a new log may still be joining it. */
    boolean isNew() {
        return System.nanoTime() - awaitsAllUntil < 0;
    }

    /** Whether the group is not being changed. */
    boolean isSettled() {
        RaftConfiguration present = division.getRaftConf();
        return present.getPreviousPeers().isEmpty()
                && present.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex();
    }

    LogStatus status(AppliedDigests digests) {
        // The term first: a former leader must not name its commit index together with a later term.
        long term = info().getCurrentTerm();
        return digests.addTo(peers.status(copies()))
                .setHasLog(hasLog())
                .setReplica(isAlone() || isMember() ? self.toString() : "")
                .setUnused(isUnused())
                .setApplied(info().getLastAppliedIndex())
                .setVersion(FormatVersions.KNOWN.newest())
                .setCommitted(info().isLeaderReady() ? division.getRaftLog().getLastCommittedIndex() : -1)
                .setTerm(term)
                .build();
    }

    private static List<String> addresses(Collection<RaftPeer> servers) {
        return servers.stream().map(RaftPeer::getAddress).sorted().toList();
    }

    /**
     * What operators see of the log.
     *
     * @param problem why it cannot be written, or empty
     * @param differing the servers that have other data
     * @param bytes its size
     */
    DurableLogView view(String problem, LogHealth health, List<String> differing, long bytes, int clusterVersion) {
        String leader = leader();
        List<String> voters = addresses(present().voters());
        return new DurableLogView(
                problem,
                leader == null ? "" : leader,
                addresses(present().all()),
                voters,
                health.silent(voters::contains),
                differing,
                division.getRaftLog().getLastCommittedIndex(),
                info().getLastAppliedIndex(),
                info().getCurrentTerm(),
                bytes,
                0,
                clusterVersion);
    }

    /**
     * An index that includes every entry that was committed before the members were asked; -1 if their answers do not
     * show one. It is the leader's commit index, once a quorum has confirmed that there is no later term (Raft's read
     * index).
     */
    long readIndex(LogStatus own, Map<String, LogStatus> others) {
        Map<String, LogStatus> statuses =
                new HashMap<>(Maps.filterValues(others, each -> !LogIdentity.differ(own.getLogId(), each)));
        statuses.put(peers.self(), own);
        String name = leader();
        LogStatus leader = name == null ? null : statuses.get(name);
        if (leader == null || leader.getCommitted() <= 0 || !(peers.areInLog() || isShared())) {
            return -1;
        }
        Collection<RaftPeer> voters = present().voters();
        List<LogStatus> answers = voters.stream()
                .map(voter -> statuses.get(voter.getId().equals(self) ? peers.self() : voter.getAddress()))
                .filter(Objects::nonNull)
                .toList();
        long confirming = answers.stream()
                .filter(each -> each.getTerm() > 0 && each.getTerm() == leader.getTerm())
                .count();
        return confirming > voters.size() / 2 ? leader.getCommitted() : -1;
    }

    /** A removed member votes until the quorum can do without it. */
    Set<String> otherVotersAndMembers() {
        Set<String> all = new HashSet<>(peers.others());
        present().voters().stream()
                .filter(voter -> !voter.getId().equals(self))
                .forEach(voter -> all.add(voter.getAddress()));
        all.remove(peers.self());
        return all;
    }

    /** The last entry that this server knows to be committed. */
    long committed() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    /** Whether everything has been applied that was committed when the leader was first asked. */
    boolean isCaughtUp() throws IOException {
        if (info().isLeader()) {
            return info().isLeaderReady();
        }
        String leader = leader();
        if (leader == null || !isMember()) {
            return false;
        }
        if (committedAtStart < 0) {
            LogStatus status = statuses(peers, false).get(leader);
            committedAtStart = status == null ? -1 : status.getCommitted();
        }
        return committedAtStart >= 0 && info().getLastAppliedIndex() >= committedAtStart;
    }

    /**
     * Lets another server lead the group, if this one leads it.
     *
     * @return completes with the reason why it does not lead the group, or with an empty text
     */
    CompletableFuture<String> transferLead(String member, long timeoutMs) {
        if (!info().isLeaderReady()) {
            return CompletableFuture.completedFuture(peers.self() + " is not the Raft leader");
        }
        RaftPeer next = present().voters().stream()
                .filter(peer -> peer.getAddress().equals(member))
                .findAny()
                .orElse(null);
        if (next == null) {
            return CompletableFuture.completedFuture((member.isEmpty() ? "a member without a name" : member)
                    + " cannot become the Raft leader (expected: one of "
                    + addresses(present().voters()) + ")");
        }
        if (next.getId().equals(self)) {
            return CompletableFuture.completedFuture("");
        }
        try {
            return server.transferLeadershipAsync(new TransferLeadershipRequest(
                            client, self, RatisLog.GROUP, CallId.getAndIncrement(), next.getId(), timeoutMs))
                    .thenApply(reply -> reply.isSuccess() ? "" : Refusals.text(reply.getException()));
        } catch (IOException notNow) {
            return CompletableFuture.completedFuture(Refusals.text(notNow));
        }
    }

    /** Lets another server lead the group, so that nobody waits for an election when this one ends. */
    void handOver() {
        for (RaftPeer peer : present().voters()) {
            if (!info().isLeaderReady() || peer.getId().equals(self)) {
                continue;
            }
            try {
                String problem = Threads.await(
                        transferLead(peer.getAddress(), HAND_OVER_TIMEOUT_MS), HAND_OVER_TIMEOUT_MS, "handing over");
                if (!problem.isEmpty()) {
                    log.debug("{} is not the Raft leader: {}", peer.getAddress(), problem);
                }
            } catch (IOException notReady) {
                log.debug("{} is not the Raft leader: {}", peer.getAddress(), notReady.getMessage());
            }
        }
    }

    /** Asks the leader to add this server. */
    void askToJoin() {
        LogCall call = LogCall.newBuilder()
                .setJoin(LogJoin.newBuilder().setId(self.toString()).setMember(peers.self()))
                .build();
        peers.others().forEach(member -> {
            var unused = peers.call(member, call, CALL_TIMEOUT_MS);
        });
    }

    private boolean isInCluster(RaftPeer peer) {
        return peer.getId().equals(self) || peers.others().contains(peer.getAddress());
    }

    static RaftPeer peer(RaftPeerId id, String member) {
        return RaftPeer.newBuilder().setId(id).setAddress(member).build();
    }
}
