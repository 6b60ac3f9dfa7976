// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;

/** Finds out whether the servers that have the log receive it. Thread: any. */
final class LogHealth {

    /** A leader sends something twice a second. The others elect another one within 2 s. */
    static final long SILENCE_MS = 5_000;

    private final DivisionInfo info;
    private final LongSupplier nowNs;
    private volatile long heardNs;

    /** When this server was last seen to lead. A leader receives nothing, and that time is no silence. */
    private volatile long ledNs;

    /** The first committed entry that was not applied at the last look, or -1. Guarded by this, like the next field. */
    private long awaited = -1;

    private long awaitedSinceNs;

    /**
     * @param nowNs a monotonic clock
     */
    LogHealth(DivisionInfo info, LongSupplier nowNs) {
        this.info = info;
        this.nowNs = nowNs;
        this.heardNs = nowNs.getAsLong();
        this.ledNs = heardNs;
    }

    /** A leader has sent something to this server. */
    void onLeader() {
        heardNs = nowNs.getAsLong();
    }

    boolean hasHeardLeaderSince(long atNs) {
        return heardNs - atNs > 0;
    }

    /** Why this server receives no changes of the others; empty if it does. */
    String problem() {
        long silentMs = info.isLeader() ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNs.getAsLong() - heardNs);
        long notLeadingMs = TimeUnit.NANOSECONDS.toMillis(nowNs.getAsLong() - ledNs);
        return silentMs < SILENCE_MS
                ? ""
                : "this server has not heard from a Raft leader for "
                        + TimeUnit.MILLISECONDS.toSeconds(Math.min(silentMs, notLeadingMs)) + " s";
    }

    /** Notes how far the log is applied, and whether this server leads. Called regularly. */
    synchronized void onCommitted(long committed) {
        if (info.isLeader()) {
            ledNs = nowNs.getAsLong();
        }
        long applied = info.getLastAppliedIndex();
        long next = applied < committed ? applied + 1 : -1;
        if (next != awaited) {
            awaited = next;
            awaitedSinceNs = nowNs.getAsLong();
        }
    }

    /** Names the committed entry that has waited for too long, as on a disk that hangs; empty if there is none. */
    synchronized String stall() {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(nowNs.getAsLong() - awaitedSinceNs);
        return awaited <= info.getLastAppliedIndex() || waitedMs < SILENCE_MS
                ? ""
                : "the committed entry " + awaited + " has waited for " + TimeUnit.MILLISECONDS.toSeconds(waitedMs)
                        + " s";
    }

    /** The followers that have the log up to an entry. Only the leader knows them. */
    Set<RaftPeerId> followersWith(long index) {
        List<ServerRpcProto> followers = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        // Both have the same order.
        long[] matched = info.getFollowerMatchIndices();
        if (matched == null || matched.length != followers.size()) {
            return Set.of();
        }
        return IntStream.range(0, matched.length)
                .filter(i -> matched[i] >= index)
                .mapToObj(i -> RaftPeerId.valueOf(followers.get(i).getId().getId()))
                .collect(Collectors.toSet());
    }

    /** The addresses of servers that do not answer this one. Only the leader knows them. */
    List<String> silent(Predicate<String> isVoter) {
        return info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() >= SILENCE_MS)
                .map(follower -> follower.getId())
                .map(RaftPeerProto::getAddress)
                .filter(isVoter)
                .sorted()
                .toList();
    }
}
