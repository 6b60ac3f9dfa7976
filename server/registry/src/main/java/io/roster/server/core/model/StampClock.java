// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.function.LongSupplier;

/**
 * Gives each registration a stamp, so that all servers of a cluster agree which registration of an instance is the
 * newest. It is a hybrid logical clock: each stamp is higher than all that this clock has given or seen, even if the wall
 * clocks of the servers differ. A stamp has 42 bits of milliseconds, a 6-bit counter, 7 bits that count how often the client
 * has moved to another server since, and 8 bits from the epoch of the server, so that two servers hardly ever give the same one. Before
 * {@link #begin}, a server only restores its saved registrations. Their stamps have no time, so they are older than those that
 * clients have made meanwhile. Used by one thread.
 */
public final class StampClock {

    private static final int SERVER_BITS = 8;
    private static final int MOVE_BITS = 7;
    private static final int BITS_BELOW_MS = 6 + MOVE_BITS + SERVER_BITS;

    /** The stamps of restored registrations look as if they were from the first hours of 1970. */
    private static final long FIRST_DAY_MS = 86_400_000;

    private final LongSupplier clockMs;
    private final long server;
    private long last;
    private boolean hasBegun;

    /**
     * @param clockMs the rising clock. With the wall clock, a jump during a network partition would reorder stamps
     * @param epoch the epoch of the server; its last bits are random
     */
    public StampClock(LongSupplier clockMs, long epoch) {
        this.clockMs = clockMs;
        this.server = epoch & (1 << SERVER_BITS) - 1;
    }

    /**
     * When a stamp was given, in milliseconds since 1970; 0 if a server has given it while it restored registrations.
     *
     * @param leadMs how far the rising clock is ahead of the wall clock
     */
    public static long wallClockMs(long stamp, long leadMs) {
        long ms = stamp >>> BITS_BELOW_MS;
        return ms < FIRST_DAY_MS ? 0 : ms - leadMs;
    }

    /** Whether a time fits into a stamp with decades to spare: whether it is before 2074. */
    public static boolean canHold(long ms) {
        return ms < (Long.MAX_VALUE >> BITS_BELOW_MS) / 4 * 3;
    }

    /** The server accepts clients from now on. */
    public void begin() {
        hasBegun = true;
    }

    public boolean hasBegun() {
        return hasBegun;
    }

    /** A new stamp, above all earlier ones. */
    public long next() {
        long least = hasBegun ? Math.max(last, (clockMs.getAsLong() << BITS_BELOW_MS) - 1) : last;
        int below = MOVE_BITS + SERVER_BITS;
        last = ((least >>> below) + 1) << below | server;
        return last;
    }

    /**
     * The stamp of a registration whose client has moved to this server: above the former one, but below those of all
     * registrations that were newer.
     *
     * @param former the stamp that another server has given
     */
    public long moved(long former) {
        return ((former >>> SERVER_BITS) + 1) << SERVER_BITS | server;
    }

    /** The highest stamp that a registration can get by moves alone. */
    public static long afterAllMoves(long stamp) {
        return stamp | ((1 << (MOVE_BITS + SERVER_BITS)) - 1);
    }

    /** Another server has given this stamp: later ones of this clock are above it. */
    public void see(long stamp) {
        last = Math.max(last, stamp);
    }
}
