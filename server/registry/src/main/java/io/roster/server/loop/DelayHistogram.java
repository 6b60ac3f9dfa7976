// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counts delays by their length. Written by one loop; any thread may read. */
public final class DelayHistogram {

    private static final long[] BOUNDS_MS = {1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 5_000};

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_MS.length + 1);
    private volatile long sumMs;

    /** The upper bounds of the classes in milliseconds; a last class has all longer delays. */
    public static long[] boundsMs() {
        return BOUNDS_MS.clone();
    }

    /** Counts a delay. A negative one counts as none: the clock was set back. */
    public void record(long delayMs) {
        int i = 0;
        while (i < BOUNDS_MS.length && delayMs > BOUNDS_MS[i]) {
            i++;
        }
        // The loop is the only writer: no update can be lost between reading and writing.
        counts.lazySet(i, counts.get(i) + 1);
        long before = sumMs;
        sumMs = before + Math.max(0, delayMs);
    }

    /** Adds the number of delays in each class. */
    public void addTo(long[] sums) {
        for (int i = 0; i < sums.length; i++) {
            sums[i] += counts.get(i);
        }
    }

    /** The sum of all delays in milliseconds. */
    public long sumMs() {
        return sumMs;
    }
}
