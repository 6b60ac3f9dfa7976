// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.loop.DelayHistogram;
import io.roster.server.loop.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects pauses of the whole process: it was stopped, swapped out or got no processor. Clients disconnect from a
 * server that does not answer; for a while after a pause every client whose stream breaks gets a grace period, even if
 * it has asked for none.
 *
 * <p>Only the loops' monotonic clocks count: a change of the wall clock is no pause. Thread: any.
 */
public final class PauseDetector {

    private static final Logger log = LoggerFactory.getLogger(PauseDetector.class);

    private static final long TICK_MS = 500;

    /** Clients wait longer than this before they disconnect. */
    private static final long PAUSE_MS = 2_000;

    private final Map<EventLoop, LastTick> ticks = new HashMap<>();
    private final long graceMs;
    private volatile boolean hasPaused;
    private volatile long graceUntilMs;

    /** When a loop was last seen running, and how late its timer has run. Written by that loop. */
    private static final class LastTick {
        private volatile long atMs;
        private long timerMs;
        private final DelayHistogram delays = new DelayHistogram();

        LastTick(long nowMs) {
            atMs = nowMs;
            timerMs = nowMs;
        }
    }

    /**
     * @param loops the loops to observe
     * @param graceMs how long clients have to come back after a pause
     */
    public PauseDetector(List<? extends EventLoop> loops, long graceMs) {
        this.graceMs = graceMs;
        for (EventLoop loop : loops) {
            LastTick tick = new LastTick(loop.nowMs());
            ticks.put(loop, tick);
            loop.every(TICK_MS, () -> {
                long nowMs = loop.nowMs();
                tick.delays.record(nowMs - tick.timerMs - TICK_MS);
                tick.timerMs = nowMs;
                check(tick, nowMs);
            });
        }
    }

    /**
     * The grace period of a client whose stream breaks now; 0 if there was no pause. A loop may read the broken stream
     * before its own timers run, so a pause is also detected here.
     *
     * @param loop the loop that has noticed the broken stream
     */
    long graceAfterPauseMs(EventLoop loop) {
        long nowMs = loop.nowMs();
        LastTick tick = ticks.get(loop);
        if (tick != null) {
            check(tick, nowMs);
        }
        return hasPaused && nowMs < graceUntilMs ? graceMs : 0;
    }

    /** The longest time for which one of the loops has not run. Any thread. */
    public long longestPauseMs() {
        long longest = 0;
        for (Map.Entry<EventLoop, LastTick> each : ticks.entrySet()) {
            longest = Math.max(longest, each.getKey().nowMs() - each.getValue().atMs);
        }
        return longest;
    }

    /** How late each loop has run its timer. Long delays show that something blocks it, or that the machine is overloaded. */
    public List<DelayHistogram> delays() {
        return ticks.values().stream().map(tick -> tick.delays).toList();
    }

    private void check(LastTick tick, long nowMs) {
        long pausedMs = nowMs - tick.atMs - TICK_MS;
        tick.atMs = nowMs;
        if (pausedMs >= PAUSE_MS) {
            log.warn("the server was paused for {} ms: disconnected clients have {} ms to return", pausedMs, graceMs);
            graceUntilMs = nowMs + graceMs;
            hasPaused = true;
        }
    }
}
