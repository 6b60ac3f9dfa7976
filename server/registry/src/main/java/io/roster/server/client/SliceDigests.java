// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * One sum over registrations for each slice of the services. Two servers that know the same registrations have the same
 * sums. Thread: any, but only one thread changes a slice.
 */
public final class SliceDigests {

    /** The number of slices into which all services are divided: a power of 2. */
    public static final int SLICES = 256;

    private final AtomicLongArray sums = new AtomicLongArray(SLICES);
    private final AtomicIntegerArray counts = new AtomicIntegerArray(SLICES);

    /** Adds a registration to its slice. */
    public void add(int slice, long digest) {
        sums.setRelease(slice, sums.getPlain(slice) + digest);
        counts.setRelease(slice, counts.getPlain(slice) + 1);
    }

    /** Removes a registration from its slice. */
    public void remove(int slice, long digest) {
        sums.setRelease(slice, sums.getPlain(slice) - digest);
        counts.setRelease(slice, counts.getPlain(slice) - 1);
    }

    /** The number of all registrations. */
    public int count() {
        int all = 0;
        for (int slice = 0; slice < SLICES; slice++) {
            all += counts.getAcquire(slice);
        }
        return all;
    }

    /** The sum of all slices. */
    public long sum() {
        return IntStream.range(0, SLICES).mapToLong(this::get).sum();
    }

    /** The sum of a slice. */
    public long get(int slice) {
        return sums.getAcquire(slice);
    }
}
