// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** The highest value of the present period and of some before it. One thread at a time changes it; any thread reads it. */
final class RecentPeak {

    /** The highest value of each period, as a ring. */
    private final AtomicLongArray peaks;

    private int present;
    private long last;

    /** @param periods a value counts for so many whole periods, and for the rest of its own */
    RecentPeak(int periods) {
        peaks = new AtomicLongArray(periods + 1);
    }

    void add(long value) {
        last = value;
        peaks.accumulateAndGet(present, value, Math::max);
    }

    /** The last value still holds in the new period. */
    void nextPeriod() {
        present = (present + 1) % peaks.length();
        peaks.set(present, last);
    }

    /** At least 0. */
    long highest() {
        return IntStream.range(0, peaks.length()).mapToLong(peaks::get).reduce(0, Math::max);
    }
}
