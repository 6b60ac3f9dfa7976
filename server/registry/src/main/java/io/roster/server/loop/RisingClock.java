// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

/**
 * A time that never falls, for everything that is ordered by time. It {@linkplain #begin begins} at the time of day and
 * follows the wall clock's small corrections, but no jump: a client would remember a wrong time, and nothing takes it
 * back. If it was {@linkplain #raiseTo raised} above the time of day, it runs a little slower until that has caught up.
 *
 * <p>A step forward is {@linkplain #announcedMs announced} one check before it is taken. So the disk and the other
 * members know a time before a client does. Thread: any; reading takes no lock and allocates nothing.
 */
public final class RisingClock {

    /** How far a result of {@link #after} can be ahead of the clock. */
    public static final long MAX_LEAD_MS = 100;

    /** While ahead, it loses one part in so many. Members then drift apart by 16 ms between two beacons. */
    private static final int SLOWDOWN = 32;

    private static final long NOT_BEGUN = Long.MIN_VALUE / 2;

    private final EventLoop loop;

    /** Replaced under this object's lock. */
    private volatile Line line;

    /** The time of day minus the monotonic clock at the last check. Guarded by this. */
    private long announcedOffsetMs = NOT_BEGUN;

    private volatile long startMs;

    /**
     * @param floorMs a time that had been reached at {@code floorAtMs} on the monotonic clock
     * @param offsetMs the time of day minus the monotonic clock, as far as it was announced
     */
    private record Line(long floorMs, long floorAtMs, long offsetMs) {

        long at(long monotonicMs) {
            long elapsedMs = monotonicMs - floorAtMs;
            return Math.max(floorMs + elapsedMs - elapsedMs / SLOWDOWN, monotonicMs + offsetMs);
        }
    }

    public RisingClock(EventLoop loop) {
        this.loop = loop;
        // Positive, because 0 in a beacon stands for a release without this clock.
        this.line = new Line(1, loop.nowMs(), NOT_BEGUN);
    }

    /**
     * Takes the time of day; only the first call counts. Until then, the clock has only what it was raised to, so that a
     * member's wrong wall clock reaches no list and no other member before it was checked.
     */
    public synchronized void begin(long timeOfDayMs) {
        if (announcedOffsetMs == NOT_BEGUN) {
            announcedOffsetMs = timeOfDayMs - loop.nowMs();
            line = new Line(line.floorMs(), line.floorAtMs(), announcedOffsetMs);
            startMs = nowMs();
        }
    }

    /** The time at which it has begun; 0 before. */
    public long startMs() {
        return startMs;
    }

    /** Milliseconds since 1970. It can be far from the wall clock, so it is no label for people. */
    public long nowMs() {
        return line.at(loop.nowMs());
    }

    /** How far it is ahead of the wall clock; 0 within an ordinary correction, so that converted times are stable. */
    public long leadMs() {
        long leadMs = nowMs() - loop.wallClockMs();
        return Math.abs(leadMs) < ServerClock.JUMP_MS ? 0 : leadMs;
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

    /** Clients may have got this time: from an earlier run, another member, or the source of a migration. */
    public synchronized void raiseTo(long ms) {
        long monotonicMs = loop.nowMs();
        if (ms > line.at(monotonicMs)) {
            line = new Line(ms, monotonicMs, line.offsetMs());
        }
    }

    /** Takes the announced step, and announces the next one. */
    synchronized void check() {
        long wallOffsetMs = loop.wallClockMs() - loop.nowMs();
        long monotonicMs = loop.nowMs();
        long reachedMs = Math.max(line.at(monotonicMs), monotonicMs + announcedOffsetMs);
        // After a jump, the wall clock can only confirm a time that was reached anyway. That ends a slowdown.
        long offsetMs = Math.abs(wallOffsetMs - announcedOffsetMs) < ServerClock.JUMP_MS
                ? wallOffsetMs
                : Math.max(announcedOffsetMs, Math.min(wallOffsetMs, reachedMs - monotonicMs));
        line = new Line(reachedMs, monotonicMs, Math.min(announcedOffsetMs, offsetMs));
        announcedOffsetMs = offsetMs;
    }
}
