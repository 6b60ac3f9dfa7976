// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.stream.Stream;

/**
 * Gives the young generation room that grows with the live data, up to a bound. A pause takes longer with each connected
 * client, so a large server must pause less often. A JVM option alone would also enlarge a small server. Used by one
 * thread at a time.
 */
final class HeapGrowth {
    /** About 1,000 connected clients. */
    private static final long LARGE_BYTES = 28L << 20;

    /** The JVM's default until JDK 26. From 27 on it is 0, and the launcher leaves G1 hardly another way to grow. */
    private static final long SMALL_FREE_PERCENT = 40;

    /** Each marking grows the heap to 2.5 times its content, which is then below the 45 % at which G1 marks again. */
    private static final long MAX_FREE_PERCENT = 60;

    /** The largest young generation that the launcher allows, and half as much again for what survives it. */
    private static final long MAX_SPARE_BYTES = 384L << 20;

    /** G1 keeps 10 % in reserve, and needs more for what becomes old while it marks. */
    private static final long MIN_FREE_PERCENT = 25;

    private final HotSpotDiagnosticMXBean jvm;
    private final boolean isChosenByUser;

    /** Must be created before the server changes the free ratios. */
    HeapGrowth(HotSpotDiagnosticMXBean jvm) {
        this.jvm = jvm;
        this.isChosenByUser = Stream.of(UnusedHeap.MIN_FREE, UnusedHeap.MAX_FREE)
                .anyMatch(name -> jvm.getVMOption(name).getOrigin() != VMOption.Origin.DEFAULT);
    }

    /** Sets the share of the heap that the next marking leaves free. */
    void adjust() {
        if (!isChosenByUser) {
            jvm.setVMOption(UnusedHeap.MIN_FREE, String.valueOf(freePercent(oldBytes())));
        }
    }

    static long freePercent(long oldBytes) {
        if (oldBytes < LARGE_BYTES) {
            return SMALL_FREE_PERCENT;
        }
        long bounded = 100 * MAX_SPARE_BYTES / (oldBytes + MAX_SPARE_BYTES);
        return Math.max(MIN_FREE_PERCENT, Math.min(MAX_FREE_PERCENT, bounded));
    }

    private static long oldBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("G1 Old Gen"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
    }
}
