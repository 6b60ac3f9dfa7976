// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.outcome.RegistryException;

/**
 * What a server knows of its own state, as far as that explains why clients are missing.
 *
 * @param isStarting whether the clients of its earlier run still have time to return
 * @param isFailingOver whether another member stops, is lost or has restarted, and its clients still have time
 * @param isInMinority whether clients may have moved to a majority that this server cannot reach
 * @param isIsolated whether a majority may be running that cannot reach this server, and will evict its clients
 * @param hangMs how long the heartbeat of an HTTP client may hang at another member: 0 if none is silent, the grace period
 *     of a partition if one is unreachable, and {@link #WHILE_FROZEN} if one accepts connections without responding
 * @param isReplicationLate whether a member that others reach has not sent its changes to this server lately
 */
public record Situation(
        boolean isStarting,
        boolean isFailingOver,
        boolean isInMinority,
        boolean isIsolated,
        long hangMs,
        boolean isReplicationLate) {

    public static final long WHILE_FROZEN = Long.MAX_VALUE;

    public static final Situation STARTING = new Situation(true, false, false, false, 0, false);

    public Situation started() {
        return new Situation(false, isFailingOver, isInMinority, isIsolated, hangMs, isReplicationLate);
    }

    public Situation failingOver() {
        return new Situation(isStarting, true, isInMinority, isIsolated, hangMs, isReplicationLate);
    }

    public boolean expectsReconnects() {
        return isStarting || isFailingOver;
    }

    /**
     * Makes a client send its heartbeats to another member while this one is isolated. Called after the heartbeat has
     * taken effect, and only for clients that go on if no other member responds.
     *
     * @throws RegistryException UNAVAILABLE
     */
    public void redirectHeartbeat() {
        if (isIsolated) {
            throw RegistryException.unavailable(
                    "the heartbeat was recorded, but most members cannot reach this server; send it to another one");
        }
    }
}
