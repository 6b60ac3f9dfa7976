// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable.ratis;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.DivisionInfo;

/** Finds out whether the servers that have the log receive it. Thread: any. */
final class LogHealth {

    /** A leader sends something twice a second. The others elect another one within 2 s. */
    static final long SILENCE_MS = 5_000;

    private final DivisionInfo info;
    private final LongSupplier nowNs;
    private volatile long heardNs;

    /**
     * @param nowNs a monotonic clock
     */
    LogHealth(DivisionInfo info, LongSupplier nowNs) {
        this.info = info;
        this.nowNs = nowNs;
        this.heardNs = nowNs.getAsLong();
    }

    /** A leader has sent something to this server. */
    void onLeader() {
        heardNs = nowNs.getAsLong();
    }

    /** Why this server receives no changes of the others; empty if it does. */
    String problem() {
        long silentMs = info.isLeader() ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNs.getAsLong() - heardNs);
        return silentMs < SILENCE_MS
                ? ""
                : "no leader of the durable log has reached this server for "
                        + TimeUnit.MILLISECONDS.toSeconds(silentMs) + " s";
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
