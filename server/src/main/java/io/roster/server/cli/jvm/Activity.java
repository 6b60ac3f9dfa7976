// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Detects whether the process is idle, by how much it allocates. Unlike CPU time or the time between collections,
 * this depends on neither the machine nor the size of the heap. Used by one thread.
 */
final class Activity {

    /** Allocations are averaged over this time, so that a single request does not count as work. */
    static final long WINDOW_MS = 10_000;

    /** About 1 MB a second, which is a few hundred requests or pushes. */
    private static final long MAX_IDLE_BYTES_PER_MS = 1_000;

    /** An estimate of the bytes that were allocated in the last window. */
    private long recentBytes;

    boolean isIdle() {
        return recentBytes <= WINDOW_MS * MAX_IDLE_BYTES_PER_MS;
    }

    /** Sleeps for at most a window, and counts what is allocated meanwhile, except by threads that start or end. */
    void observe(long ms) {
        observe(ms, () -> {});
    }

    /** The same with a task that runs before each second of the sleep. */
    void observe(long ms, Runnable eachSecond) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] ids = threads.getAllThreadIds();
        long[] before = threads.getThreadAllocatedBytes(ids);
        for (long left = ms; left > 0; left -= 1_000) {
            eachSecond.run();
            Uninterruptibles.sleepUninterruptibly(Math.min(left, 1_000), TimeUnit.MILLISECONDS);
        }
        long[] after = threads.getThreadAllocatedBytes(ids);
        recentBytes -= recentBytes * ms / WINDOW_MS;
        for (int i = 0; i < ids.length; i++) {
            recentBytes += Math.max(0, after[i] - before[i]);
        }
    }
}
