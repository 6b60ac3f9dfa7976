// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

/**
 * The latest registrations that have left a shard, so that a service which returns to its address can be told from a
 * new owner. It runs with every removal, so it holds only numbers. Confined to the shard's loop.
 */
final class Departures {

    /** 192 KiB. A lease is judged 15 s after its last heartbeat, so this covers 500 removals a second in each shard. */
    static final int CAPACITY = 8_192;

    private static final int INSTANCE = 0;
    private static final int ARRIVED = 1;
    private static final int LEFT = 2;
    private static final int FIELDS = 3;

    private long[] ring = {};
    private int next;

    /** When the latest registration that is no longer in the ring has left. */
    private long forgottenMs = Long.MIN_VALUE;

    private int size;

    void add(Registration claim, long nowMs) {
        if (size == 0) {
            ring = new long[CAPACITY * FIELDS];
        }
        if (size == CAPACITY) {
            forgottenMs = ring[next + LEFT];
        } else {
            size++;
        }
        ring[next + INSTANCE] = hash(claim);
        ring[next + ARRIVED] = claim.arrivedMs;
        ring[next + LEFT] = nowMs;
        next = (next + FIELDS) % ring.length;
    }

    /**
     * Whether an earlier registration of the same instance existed at some time in a period. It is also true if
     * removals since the end of the period were forgotten.
     */
    boolean mayHaveHad(Registration claim, long fromMs, long untilMs) {
        long instance = hash(claim);
        for (int at = 0; at < size * FIELDS; at += FIELDS) {
            if (ring[at + INSTANCE] == instance && ring[at + ARRIVED] <= untilMs && ring[at + LEFT] > fromMs) {
                return true;
            }
        }
        return forgottenMs > untilMs;
    }

    private static long hash(Registration claim) {
        return ((long) claim.service().hashCode() << Integer.SIZE)
                ^ claim.instance().key().hashCode();
    }
}
