// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.LogStatuses;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process has ended, without waiting for the election timeout. Such an election
 * has no pre-vote and would depose a healthy leader. So a majority of the voters must have found the leader's port closed,
 * and only the one with the newest log starts it, once in a term. In every other case the timeout applies. Thread: any.
 */
final class CrashElection {

    private static final Logger log = LoggerFactory.getLogger(CrashElection.class);

    /** The other voters notice the crash a little earlier or later. Each refused connection starts new attempts. */
    private static final int ATTEMPTS = 5;

    private static final long PAUSE_MS = 20;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final LogPeers peers;
    private final LogGroup group;
    private final LogHealth health;
    private final VoteGuard vote;
    private final Executor threads;
    private final AtomicLong lastForcedTerm = new AtomicLong();
    private volatile @Nullable Crash crash;

    /** @param lastIndex see {@link LogStatus#getLastOfCrashedLeader} */
    private record Crash(RaftPeerId leader, long term, long lastIndex, long noticedNs) {}

    /** @param threads for steps that may wait for the disk */
    CrashElection(RaftServer server, LogPeers peers, LogGroup group, LogHealth health, VoteGuard vote, Executor threads)
            throws IOException {
        this.server = server;
        this.division = server.getDivision(RatisLog.GROUP);
        this.peers = peers;
        this.group = group;
        this.health = health;
        this.vote = vote;
        this.threads = threads;
    }

    /** The port of a member has refused a connection. Does not block. */
    void onRefused(String member) {
        long term = division.getInfo().getCurrentTerm();
        RaftPeerId leader = division.getInfo().getLeaderId();
        if (leader == null || !member.equals(group.leader())) {
            return;
        }
        long nowNs = System.nanoTime();
        var unused = CompletableFuture.completedFuture(term)
                .thenAcceptAsync(
                        same -> {
                            TermIndex last = division.getRaftLog().getLastEntryTermIndex();
                            long index = last != null && last.getTerm() == term ? last.getIndex() : -1;
                            crash = new Crash(leader, term, index, nowNs);
                            attempt(ATTEMPTS);
                        },
                        threads);
    }

    /** Adds the present crash, if any, to the status that the other voters request. */
    LogStatus.Builder addTo(LogStatus.Builder status) {
        Crash present = present();
        return present == null || present.term() != status.getTerm()
                ? status
                : status.setLastOfCrashedLeader(present.lastIndex());
    }

    /** The last crash, or null if a new term has begun or the leader has sent a call since then. */
    private @Nullable Crash present() {
        Crash last = crash;
        boolean holds = last != null
                && last.term() == division.getInfo().getCurrentTerm()
                && !health.hasHeardLeaderSince(last.noticedNs());
        return holds ? last : null;
    }

    private void attempt(int left) {
        Crash own = present();
        if (own == null || left == 0) {
            return;
        }
        List<String> voters =
                group.present().voters().stream().map(RaftPeer::getAddress).toList();
        List<String> others =
                voters.stream().filter(voter -> !voter.equals(peers.self())).toList();
        var unused = LogStatuses.ask(peers, others, answers -> false)
                .thenAcceptAsync(
                        answers -> {
                            if (peers.self().equals(candidate(witnesses(own, answers), voters))) {
                                force(own);
                            } else {
                                CompletableFuture.delayedExecutor(PAUSE_MS, TimeUnit.MILLISECONDS, Runnable::run)
                                        .execute(() -> attempt(left - 1));
                            }
                        },
                        threads);
    }

    /** The last entries of those who have noticed the same crash, by their names. */
    private Map<String, Long> witnesses(Crash own, Map<String, LogStatus> answers) {
        Map<String, Long> lastEntries = new TreeMap<>(Map.of(peers.self(), own.lastIndex()));
        answers.forEach((voter, status) -> {
            if (status.hasLastOfCrashedLeader() && status.getTerm() == own.term()) {
                lastEntries.put(voter, status.getLastOfCrashedLeader());
            }
        });
        return lastEntries;
    }

    /** The voter that starts the election; null if the witnesses are no majority. */
    static @Nullable String candidate(Map<String, Long> witnesses, List<String> voters) {
        List<String> counted = voters.stream().filter(witnesses::containsKey).toList();
        if (counted.size() <= voters.size() / 2) {
            return null;
        }
        return counted.stream()
                .max(Comparator.<String, Long>comparing(voter -> witnesses.getOrDefault(voter, -1L))
                        .thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    /** Ratis takes this request only in the name of the leader, and rejects it if the term has ended meanwhile. */
    private void force(Crash own) {
        if (own.lastIndex() < 0 || present() == null || lastForcedTerm.getAndSet(own.term()) == own.term()) {
            return;
        }
        log.info("the Raft leader {} has stopped or crashed; starting an election", group.leader());
        try {
            vote.checkRoom();
            server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(own.leader().toByteString())
                            .setReplyId(server.getId().toByteString())
                            .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(RatisLog.GROUP.toByteString())))
                    .setLeaderLastEntry(
                            TermIndex.valueOf(own.term(), own.lastIndex()).toProto())
                    .build());
        } catch (IOException notNow) {
            log.debug("no election was started: {}", notNow.getMessage());
        }
    }
}
