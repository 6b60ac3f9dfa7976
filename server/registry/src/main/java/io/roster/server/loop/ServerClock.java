// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import io.roster.server.outcome.Problem;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a server uses instead of trusting its wall clock: a {@link RisingClock} for order, and its {@link ObservedTime}
 * for expiry. It also reports jumps. Thread: any; its lock guards its state.
 */
public final class ServerClock {

    public static final long CHECK_MS = 1_000;

    /** A smaller step is an ordinary correction. */
    public static final long JUMP_MS = 5_000;

    private static final Logger log = LoggerFactory.getLogger(ServerClock.class);

    /** A jump stays a problem for long enough to raise an alert. */
    private static final long JUMP_SHOWN_MS = 3_600_000;

    /** A pause of the process between the readings of the two clocks would look like a jump. */
    private static final long MAX_READING_MS = 100;

    /** A power failure loses what the operating system has not written yet; Linux waits up to 35 s. */
    private static final long UNWRITTEN_MS = 60_000;

    private final EventLoop loop;
    private final RisingClock rising;
    private final ObservedTime observed;
    private volatile LongSupplier timestamps;

    /** The wall clock minus the monotonic clock at the last check. */
    private long offsetMs;

    private String jump = "";
    private long jumpAtMs;

    /**
     * What the next run needs.
     *
     * @param risingMs no client has got a higher time
     * @param wallClockMs the wall clock when it was saved
     */
    public record Saved(long risingMs, long wallClockMs, List<ObservedTime.Span> spans) {}

    public ServerClock(EventLoop loop) {
        this.loop = loop;
        this.rising = new RisingClock(loop);
        this.observed = new ObservedTime(loop.nowMs(), loop.wallClockMs());
        this.timestamps = loop::wallClockMs;
        this.offsetMs = loop.wallClockMs() - loop.nowMs();
    }

    public RisingClock rising() {
        return rising;
    }

    /** Changes get their timestamps from this clock, and not from the server's own. */
    public void useTimestampsOf(LongSupplier clock) {
        timestamps = clock;
    }

    /** The time of day on the clock that gives changes their timestamps. */
    public long wallClockMs() {
        return timestamps.getAsLong();
    }

    /** Every lower timestamp was given at least {@code ageMs} ago; 0 if that is not known of any. */
    public synchronized long olderThan(long ageMs) {
        observed.observe(loop.nowMs(), timestamps.getAsLong());
        return observed.lowestWithin(ageMs);
    }

    /** Compares the wall clock with the monotonic clock. Called every {@link #CHECK_MS}. */
    public synchronized void check() {
        rising.check();
        long monotonicMs = loop.nowMs();
        long wallClockMs = loop.wallClockMs();
        long timestampMs = timestamps.getAsLong();
        if (loop.nowMs() - monotonicMs > MAX_READING_MS) {
            return;
        }
        observed.observe(monotonicMs, timestampMs);
        long stepMs = wallClockMs - monotonicMs - offsetMs;
        offsetMs += stepMs;
        if (Math.abs(stepMs) >= JUMP_MS) {
            report(stepMs, "");
        }
    }

    /**
     * The state for the next run.
     *
     * @param reserveMs how much longer the server may run without saving again
     */
    public Saved save(long reserveMs) {
        return new Saved(rising.announcedMs() + reserveMs, loop.wallClockMs(), observed.spans());
    }

    /** Continues an earlier run. Called before the server accepts clients. */
    public synchronized void restore(Saved earlier) {
        observed.restore(earlier.spans());
        long stepMs = loop.wallClockMs() - earlier.wallClockMs();
        boolean isSetBack = stepMs <= -JUMP_MS;
        rising.raiseTo(earlier.risingMs() + (isSetBack ? UNWRITTEN_MS : 0));
        if (isSetBack) {
            report(stepMs, " while the server was stopped");
        }
    }

    /** The latest jump, unless it is long ago. */
    public synchronized Stream<Problem> problems() {
        return Problem.Kind.CLOCK.because(loop.nowMs() - jumpAtMs < JUMP_SHOWN_MS ? jump : "");
    }

    private void report(long stepMs, String when) {
        jumpAtMs = loop.nowMs();
        jump = "it jumped " + text(Math.abs(stepMs)) + (stepMs > 0 ? " forward" : " back") + when + ", to "
                + Instant.ofEpochMilli(loop.wallClockMs()).truncatedTo(ChronoUnit.SECONDS)
                + ". Timestamps may be wrong; check the machine's time synchronization"
                + (stepMs > 0 ? ". If the clock was behind when the server started, restart the server" : "");
        log.warn("the clock is not steady: {}", jump);
    }

    /** A difference between two clocks, for people. */
    public static String text(long ms) {
        Duration rounded = Duration.ofSeconds((ms + 500) / 1_000);
        return rounded.toDays() >= 2
                ? rounded.plusHours(12).toDays() + " days"
                : rounded.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
