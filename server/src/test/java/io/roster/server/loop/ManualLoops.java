// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Event loops with one shared clock. The test runs them in turn, or in a random order. */
public final class ManualLoops {

    private static final long START_MS = 1_000_000;

    private final List<ManualEventLoop> all;
    private long nowMs = START_MS;
    private long wallClockStartMs = 1_800_000_000_000L;
    private Runnable afterEachStep = () -> {};

    public ManualLoops(int count) {
        all = IntStream.range(0, count)
                .mapToObj(i -> new ManualEventLoop(() -> nowMs, () -> nowMs + wallClockStartMs))
                .toList();
    }

    public List<ManualEventLoop> all() {
        return all;
    }

    public ManualEventLoop get(int i) {
        return all.get(Math.floorMod(i, all.size()));
    }

    public long nowMs() {
        return nowMs;
    }

    /** Sets the wall clock forward or back; the monotonic clock does not change. */
    public void setWallClock(long aheadMs) {
        wallClockStartMs += aheadMs;
    }

    /** Runs a check after each command of {@link #step}, {@link #settle} and {@link #advance}. */
    public void afterEachStep(Runnable check) {
        afterEachStep = check;
    }

    /** Runs one command of a randomly chosen loop; false if no command waits. */
    public boolean step(Random random) {
        if (isIdle()) {
            return false;
        }
        List<ManualEventLoop> busy =
                all.stream().filter(loop -> loop.waiting() > 0).toList();

        busy.get(random.nextInt(busy.size())).step();
        afterEachStep.run();
        return true;
    }

    /** Runs all waiting commands and those that follow from them, in random order. */
    public void settle(Random random) {
        boolean more = true;
        while (more) {
            more = step(random);
        }
    }

    /** Runs all waiting commands and those that follow from them. */
    public void settle() {
        if (!isIdle()) {
            settle(new Random(0));
        }
    }

    /** Advances the clock and runs each timer at its time. */
    public void advance(long ms) {
        settle();
        long until = nowMs + ms;
        while (nextDueMs() <= until) {
            nowMs = Math.max(nowMs, nextDueMs());
            all.forEach(ManualEventLoop::fire);
            settle();
        }
        nowMs = until;
    }

    /** Advances the clock and runs nothing. */
    public void skip(long ms) {
        nowMs += ms;
    }

    /** Advances the clock while no loop runs, as in a process pause. Then runs all overdue timers. */
    public void freeze(long ms) {
        freeze(ms, () -> {});
    }

    /**
     * Like {@link #freeze(long)}. Input that arrived during the pause is handled before the overdue timers, as in
     * Netty.
     */
    public void freeze(long ms, Runnable arriving) {
        settle();
        nowMs += ms;
        arriving.run();
        all.forEach(ManualEventLoop::fire);
        settle();
    }

    private long nextDueMs() {
        long next = Long.MAX_VALUE;
        for (ManualEventLoop loop : all) {
            next = Math.min(next, loop.nextDueMs());
        }
        return next;
    }

    private boolean isIdle() {
        for (ManualEventLoop loop : all) {
            if (loop.waiting() > 0) {
                return false;
            }
        }
        return true;
    }
}
