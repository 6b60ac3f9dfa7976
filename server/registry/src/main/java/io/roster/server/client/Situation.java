// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

/**
 * What a server knows of its own state, as far as that explains why clients are missing or should move.
 *
 * @param isStarting whether the clients of its earlier run still have time to return
 * @param isFailingOver whether another member stops, is lost or has restarted, and its clients still have time
 * @param isInMinority whether clients may have moved to a majority that this server cannot reach
 * @param isIsolated whether a majority may be running that cannot reach this server, and will evict its clients. Crashed
 *     members look like a firewall that rejects packets, so a lone survivor is isolated too
 * @param hangMs how long the heartbeat of an HTTP client may hang at another member: 0 if none is silent, the grace period
 *     of a partition if one is unreachable, and {@link #WHILE_FROZEN} if one accepts connections without responding
 * @param isReplicationLate whether a member that others reach has not sent its changes to this server lately
 * @param isBehindLog whether this server does not apply the Raft log, while another member does
 */
public record Situation(
        boolean isStarting,
        boolean isFailingOver,
        boolean isInMinority,
        boolean isIsolated,
        long hangMs,
        boolean isReplicationLate,
        boolean isBehindLog) {

    public static final long WHILE_FROZEN = Long.MAX_VALUE;

    public static final Situation STARTING = new Situation(true, false, false, false, 0, false, false);

    public Situation started() {
        return new Situation(false, isFailingOver, isInMinority, isIsolated, hangMs, isReplicationLate, isBehindLog);
    }

    public Situation failingOver() {
        return new Situation(isStarting, true, isInMinority, isIsolated, hangMs, isReplicationLate, isBehindLog);
    }

    public Situation behindLog(boolean isBehind) {
        return new Situation(isStarting, isFailingOver, isInMinority, isIsolated, hangMs, isReplicationLate, isBehind);
    }

    public boolean expectsReconnects() {
        return isStarting || isFailingOver;
    }

    /** Why this member asks its clients to try another one; empty if it does not. It still serves those that stay. */
    public String redirectReason() {
        if (isIsolated) {
            return "most members cannot reach this server";
        }
        return isBehindLog ? "this server cannot apply the Raft log" : "";
    }
}
