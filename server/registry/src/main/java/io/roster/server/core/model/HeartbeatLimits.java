// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * How long an instance with a lease may go without a heartbeat.
 *
 * @param intervalMs how often it should send one; a third of the shorter time below if it would otherwise time out between two
 *     heartbeats
 * @param timeoutMs the time after which it is marked as unhealthy
 * @param deleteMs the time after which it is removed
 * @param isChecked false if missing heartbeats have no effect
 */
public record HeartbeatLimits(long intervalMs, long timeoutMs, long deleteMs, boolean isChecked) {

    /** The values that Nacos clients expect. */
    public static final HeartbeatLimits DEFAULT = new HeartbeatLimits(5_000, 15_000, 30_000, true);

    public HeartbeatLimits {
        long shorterMs = Math.min(timeoutMs, deleteMs);
        if (shorterMs <= intervalMs) {
            intervalMs = Math.max(1, shorterMs / 3);
        }
    }

    /** The time without a heartbeat before which nothing happens; {@link Long#MAX_VALUE} if nothing ever does. */
    public long shortestMs() {
        return isChecked ? Math.min(timeoutMs, deleteMs) : Long.MAX_VALUE;
    }
}
