// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

/**
 * A time that never falls, for everything that is ordered by time. It equals the wall clock unless that was ahead
 * earlier, here or on another member. It then runs a little slower than real time, until the wall clock has caught up.
 *
 * <p>A step forward is {@linkplain #announcedMs announced} one check before it is taken. So the disk and the other
 * members know a time before a client does. Thread: any; reading takes no lock and allocates nothing.
 */
public final class RisingClock {

    /** How far a result of {@link #after} can be ahead of the clock. */
    public static final long MAX_LEAD_MS = 100;

    /** While ahead, it loses one part in so many. Members then drift apart by 16 ms between two beacons. */
    private static final int SLOWDOWN = 32;

    private final EventLoop loop;

    /** Replaced under this object's lock. */
    private volatile Line line;

    /** The wall clock minus the monotonic clock at the last check. Guarded by this. */
    private long announcedOffsetMs;

    /**
     * @param floorMs a time that had been reached at {@code floorAtMs} on the monotonic clock
     * @param offsetMs the wall clock minus the monotonic clock, as far as it was announced
     */
    private record Line(long floorMs, long floorAtMs, long offsetMs) {

        long at(long monotonicMs) {
            long elapsedMs = monotonicMs - floorAtMs;
            return Math.max(floorMs + elapsedMs - elapsedMs / SLOWDOWN, monotonicMs + offsetMs);
        }
    }

    public RisingClock(EventLoop loop) {
        this.loop = loop;
        this.announcedOffsetMs = loop.wallClockMs() - loop.nowMs();
        this.line = new Line(0, loop.nowMs(), announcedOffsetMs);
    }

    /** Milliseconds since 1970. It can be far in the future, so it is no label for people. */
    public long nowMs() {
        return line.at(loop.nowMs());
    }

    /** The time of a change that follows one at {@code lastMs}: higher, also within one millisecond. */
    public long after(long lastMs) {
        long nowMs = nowMs();
        if (lastMs - nowMs >= MAX_LEAD_MS) {
            raiseTo(lastMs + 1);
        }
        return Math.max(nowMs, lastMs + 1);
    }

    /** The time with the step that the next check will take. */
    public synchronized long announcedMs() {
        return Math.max(nowMs(), loop.nowMs() + announcedOffsetMs);
    }

    /** Clients may have got this time: from an earlier run, or from another member. */
    public synchronized void raiseTo(long ms) {
        long monotonicMs = loop.nowMs();
        if (ms > line.at(monotonicMs)) {
            line = new Line(ms, monotonicMs, line.offsetMs());
        }
    }

    /** Takes the announced step, and announces the next one. */
    synchronized void check() {
        long offsetMs = loop.wallClockMs() - loop.nowMs();
        long monotonicMs = loop.nowMs();
        long reachedMs = Math.max(line.at(monotonicMs), monotonicMs + announcedOffsetMs);
        line = new Line(reachedMs, monotonicMs, Math.min(announcedOffsetMs, offsetMs));
        announcedOffsetMs = offsetMs;
    }
}
