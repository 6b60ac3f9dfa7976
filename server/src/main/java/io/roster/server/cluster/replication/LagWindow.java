// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.cluster.member.MemberView;
import java.util.Arrays;

/** The delays that were measured within the last minute, one a second. Used by one thread. */
final class LagWindow {

    private static final int SIZE = 60;

    private final long[] values = new long[SIZE];
    private int count;

    void add(long ms) {
        values[count++ % SIZE] = ms;
    }

    /**
     * The delays at this moment.
     *
     * @param waitingMs how long the present measurement has taken so far
     */
    MemberView.Lag lag(long waitingMs) {
        if (count == 0) {
            return new MemberView.Lag(waitingMs, waitingMs, waitingMs);
        }
        long[] sorted = Arrays.copyOf(values, Math.min(count, SIZE));
        Arrays.sort(sorted);
        return new MemberView.Lag(
                Math.max(values[(count - 1) % SIZE], waitingMs),
                sorted[sorted.length / 2],
                Math.max(sorted[(int) (0.99 * (sorted.length - 1) + 0.5)], waitingMs));
    }
}
