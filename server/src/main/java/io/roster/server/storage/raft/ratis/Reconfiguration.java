// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogJoin;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.proto.cluster.v1.LogStatusRequest;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.Voters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the configuration of Ratis follow the members of the cluster. The leader proposes none whose connected voters
 * are not a majority. A new server votes once it has caught up; see {@link FollowerAppender}. Thread: any.
 */
final class Reconfiguration {

    private static final Logger log = LoggerFactory.getLogger(Reconfiguration.class);

    private static final long CALL_TIMEOUT_MS = 2_000;

    /** A longer change goes on, and Ratis rejects others meanwhile. */
    private static final long CHANGE_TIMEOUT_MS = 10_000;

    private static final int UPDATES_PER_JOIN = 10;
    private static final CompletableFuture<?> NO_CHANGE = CompletableFuture.completedFuture(null);

    private final LogPeers peers;
    private final RaftServer server;
    private final DivisionInfo info;
    private final LogGroup group;
    private final LogHealth health;
    private final ClientId client = ClientId.randomId();
    private final AtomicBoolean isChanging = new AtomicBoolean();

    /** The servers that have asked for a copy. */
    private final Set<String> joining = ConcurrentHashMap.newKeySet();

    /** The number of calls of {@link #update}, which one thread makes. It also owns the next field. */
    private int updates;

    /** A listener that has this entry has caught up: it was committed at the last update. */
    private long committedBefore = Long.MAX_VALUE;

    Reconfiguration(LogPeers peers, RaftServer server, LogGroup group, LogHealth health) throws IOException {
        this.peers = peers;
        this.server = server;
        this.info = server.getDivision(RatisLog.GROUP).getInfo();
        this.group = group;
        this.health = health;
    }

    /** Asks the leader to add this server. The leader removes former members, and replaces missing voters. */
    void update() {
        long caughtUp = committedBefore;
        committedBefore = group.committed();
        if (!info.isLeader()) {
            // A server that was removed and has come back may not know that the group has gone on without it.
            if (!group.isMember() || updates++ % UPDATES_PER_JOIN == 0) {
                group.askToJoin();
            }
            return;
        }
        LogReplicas present = group.present();
        boolean isAllKnown = peers.others().size() + 1 >= peers.size();
        LogReplicas staying = isAllKnown ? present.only(peer -> peers.keepsCopy(name(peer))) : present;
        if (!staying.equals(present)
                || !withAnotherVoter(present, present.listeners()).equals(present)) {
            change(present, connected -> {
                LogReplicas next = isSafe(present, staying, connected) ? staying : present;
                if (next.voters().stream().noneMatch(this::isSelf)) {
                    return handOver(next, connected);
                }
                Set<RaftPeerId> current = health.followersWith(caughtUp);
                List<RaftPeer> candidates = next.listeners().stream()
                        .filter(peer -> connected.contains(peer.getAddress()) && current.contains(peer.getId()))
                        .toList();
                LogReplicas promoted = withAnotherVoter(next, candidates);
                return propose(present, isSafe(present, promoted, connected) ? promoted : next, connected);
            });
        }
    }

    /** Adds a server if this one leads the group. A former copy at the same address is removed. */
    void add(LogJoin request) {
        String member = request.getMember();
        if (!info.isLeaderReady() || !peers.others().contains(member)) {
            return;
        }
        RaftPeer added = LogGroup.peer(RaftPeerId.valueOf(request.getId()), member);
        LogReplicas present = group.present();
        boolean isThere = present.all().stream()
                .anyMatch(peer ->
                        peer.getId().equals(added.getId()) && peer.getAddress().equals(member));
        // A copy of a data directory looks like a move. It is one only if the former address has left the cluster.
        boolean isTaken = present.all().stream()
                .anyMatch(peer -> peer.getId().equals(added.getId()) && (isSelf(peer) || peers.keepsCopy(name(peer))));
        if (isThere || isTaken || mustWait(member)) {
            return;
        }
        LogReplicas others = present.only(peer ->
                !peer.getId().equals(added.getId()) && !peer.getAddress().equals(member));
        LogReplicas asVoter = others.with(added, !group.isNew() || isPreferred(member), peers.size());
        change(
                present,
                connected -> propose(
                        present,
                        isSafe(present, asVoter, connected) ? asVoter : others.with(added, false, peers.size()),
                        connected));
    }

    /** Asks the voters whether they follow the leader. Any member may ask. Never fails. */
    CompletableFuture<Voters> voters() {
        LogReplicas present = group.present();
        return connected(present).thenApply(connected -> voters(present, connected));
    }

    private boolean isSelf(RaftPeer peer) {
        return peer.getId().equals(server.getId());
    }

    /** This server may have another address than in its earlier run. */
    private String name(RaftPeer peer) {
        return isSelf(peer) ? peers.self() : peer.getAddress();
    }

    private LogReplicas withAnotherVoter(LogReplicas copies, List<RaftPeer> candidates) {
        return group.isNew() || candidates.isEmpty() ? copies : copies.withVoter(candidates.get(0), peers.size());
    }

    private Voters voters(LogReplicas copies, Set<String> connected) {
        return Voters.of(copies.voters().stream().map(this::name).toList(), connected::contains);
    }

    /**
     * Whether the connected voters are a quorum afterwards. A new voter does not count: Ratis lets it vote only when it
     * has received the change, so no leader could be elected if the present one failed before that. A single voter may
     * add a second one, since Ratis lets it elect itself during that change.
     */
    private boolean isSafe(LogReplicas present, LogReplicas next, Set<String> connected) {
        if (present.voters().size() == 1 && next.voters().containsAll(present.voters())) {
            return true;
        }
        Set<String> voting = next.voters().stream()
                .filter(present.voters()::contains)
                .map(this::name)
                .filter(connected::contains)
                .collect(Collectors.toSet());
        return voters(next, voting).hasQuorum();
    }

    /** Finds out which servers are connected, and then runs a change, unless another one runs. */
    private void change(LogReplicas present, Function<Set<String>, CompletableFuture<?>> change) {
        if (!info.isLeaderReady() || !group.isSettled() || !isChanging.compareAndSet(false, true)) {
            return;
        }
        var unused = connected(present)
                .thenCompose(connected ->
                        (present.equals(group.present()) ? change.apply(connected) : NO_CHANGE).thenRun(() -> {}))
                .orTimeout(CHANGE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .whenComplete((done, failure) -> {
                    isChanging.set(false);
                    if (failure != null) {
                        log.debug("the members of the Raft log were not changed: {}", failure.toString());
                    }
                });
    }

    /**
     * The servers that answer now with a copy in this term, and that the leader reaches. Heartbeats alone would count
     * a server that has just died, and answers alone one that only the asking member reaches.
     */
    private CompletableFuture<Set<String>> connected(LogReplicas copies) {
        LogCall question = LogCall.newBuilder()
                .setStatus(LogStatusRequest.newBuilder().setWithSilent(true))
                .build();
        Map<String, CompletableFuture<LogAnswer>> answers = new HashMap<>();
        copies.only(peer -> !isSelf(peer))
                .all()
                .forEach(peer -> answers.put(
                        peer.getAddress(),
                        peers.call(peer.getAddress(), question, CALL_TIMEOUT_MS)
                                .exceptionally(noAnswer -> LogAnswer.getDefaultInstance())));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    Set<String> connected = new HashSet<>(Set.of(peers.self()));
                    Set<String> silent = new HashSet<>(health.silent(any -> true));
                    answers.forEach((member, answer) -> {
                        LogStatus status = answer.join().getStatus();
                        if (status.getHasLog()
                                && !status.getCannotLead()
                                && status.getTerm() == info.getCurrentTerm()) {
                            connected.add(member);
                            silent.addAll(status.getSilentList());
                        }
                    });
                    connected.removeAll(silent);
                    return connected;
                });
    }

    /** Ratis stops a leader that removes itself, and the others would wait for an election. */
    private CompletableFuture<?> handOver(LogReplicas next, Set<String> connected) {
        String successor = next.voters().stream()
                .map(RaftPeer::getAddress)
                .filter(connected::contains)
                .findFirst()
                .orElseThrow();
        return group.transferLead(successor, RatisLog.TRANSFER_TIMEOUT_MS);
    }

    private CompletableFuture<?> propose(LogReplicas present, LogReplicas next, Set<String> connected) {
        if (next.equals(present) || !isSafe(present, next, connected)) {
            return NO_CHANGE;
        }
        List<RaftPeer> voters = next.voters().stream()
                .map(peer -> LogGroup.peer(peer.getId(), name(peer)))
                .toList();
        try {
            return server.setConfigurationAsync(new SetConfigurationRequest(
                            client, server.getId(), RatisLog.GROUP, CallId.getAndIncrement(), voters, next.listeners()))
                    .thenAccept(reply -> {
                        if (reply.isSuccess()) {
                            log.info(
                                    "the Raft log is replicated on {} (voters: {})",
                                    next.all().stream().map(this::name).sorted().toList(),
                                    voters.size());
                        }
                    });
        } catch (IOException busy) {
            return CompletableFuture.failedFuture(busy);
        }
    }

    /**
     * Whether a server must wait until all others ask, too. If the second server lost its copy before the third one had
     * one, the first could have no majority any more.
     */
    private boolean mustWait(String member) {
        joining.add(member);
        return group.isNew() && !joining.containsAll(peers.others());
    }

    private boolean isPreferred(String member) {
        List<String> others = new ArrayList<>(peers.others());
        others.add(peers.self());
        others.remove(member);
        return LogReplicas.isPreferred(member, others);
    }
}
