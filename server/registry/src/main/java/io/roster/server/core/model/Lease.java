// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * The lease of one or more registrations, renewed by heartbeats. One heartbeat of a stream renews the lease of all
 * instances that it keeps alive, whatever their number.
 *
 * <p>Thread: any may renew it; the shards read it. All fields are volatile: a health check sets {@code lapsed} and then
 * reads the last heartbeat again, a heartbeat writes its time and then reads {@code lapsed}, so at least one sees the
 * other.
 */
public final class Lease {

    private volatile long lastHeartbeatMs;

    /**
     * Whether a registration under this lease was marked as unhealthy or removed since the last call of {@link #renew}.
     */
    private volatile boolean lapsed;

    /** Whether it was restored from a snapshot and has not been renewed yet. */
    private volatile boolean awaited;

    public Lease(long nowMs) {
        this.lastHeartbeatMs = nowMs;
    }

    /** The lease of a registration that was restored from a snapshot. */
    public static Lease restored(long nowMs) {
        Lease lease = new Lease(nowMs);
        lease.awaited = true;
        return lease;
    }

    /** Records a heartbeat, or a registration that counts as one. */
    public void stamp(long nowMs) {
        lastHeartbeatMs = nowMs;
        confirmReturn();
    }

    /** The client of a registration that was restored from a snapshot has sent something. */
    public void confirmReturn() {
        if (awaited) {
            awaited = false;
        }
    }

    /**
     * Records a heartbeat for all registrations under this lease.
     *
     * @return false if one of them was marked as unhealthy or removed since the last call: then each needs a heartbeat
     *     of its own
     */
    public boolean renew(long nowMs) {
        lastHeartbeatMs = nowMs;
        if (!lapsed) {
            return true;
        }
        lapsed = false;
        return false;
    }

    /** Whether it was restored from a snapshot and has not been renewed yet. */
    public boolean isAwaited() {
        return awaited;
    }

    public long lastHeartbeatMs() {
        return lastHeartbeatMs;
    }

    /** A registration under this lease is marked as unhealthy or removed. */
    public void lapse() {
        lapsed = true;
    }
}
