// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.roster.server.loop.Threads;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns memory to the system: after the start, and when a burst of work has made the heap grow and is over. The JVM would keep it
 * for ever. A working server keeps its heap, because the collections would delay its clients. Confined to its thread.
 */
public final class UnusedHeap {

    private static final Logger log = LoggerFactory.getLogger(UnusedHeap.class);

    /** With more objects, a collection that stops the server takes too long. It takes 20 ms with few. */
    private static final long MAX_USED_BYTES = 100L << 20;

    /** Less is not worth a collection. */
    private static final long MIN_GROWTH_BYTES = 64L << 20;

    private static final long CHECK_MS = 500;

    /** An attempt takes at most a minute. The marking of a large heap needs many seconds. */
    private static final int MAX_CHECKS = 120;

    /** G1 shrinks the heap only at the end of a marking. Up to nine collections that follow the last marking may come first. */
    private static final int MAX_COLLECTIONS = 12;

    /** After so many failed attempts, the server keeps the present size. Those that new work ends do not count. */
    private static final int MAX_ATTEMPTS = 3;

    /** The JVM option for the share of the heap that is free after a garbage collection at least, in percent. */
    static final String MIN_FREE = "MinHeapFreeRatio";

    /** The JVM option for the same share at most. The JVM returns the rest to the system. */
    static final String MAX_FREE = "MaxHeapFreeRatio";

    /** The JVM option for the time without a collection after which G1 begins one, which runs beside the server. */
    private static final String PERIOD = "G1PeriodicGCInterval";

    private final HotSpotDiagnosticMXBean jvm;
    private final Runtime runtime = Runtime.getRuntime();
    private final Activity activity = new Activity();

    private UnusedHeap(HotSpotDiagnosticMXBean jvm) {
        this.jvm = jvm;
    }

    /**
     * Shrinks the heap now, and after each burst. It has no effect on a JVM without these options. Bursts are watched only with G1,
     * and only if the user has not set G1PeriodicGCInterval.
     */
    public static void release() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        UnusedHeap heap = new UnusedHeap(jvm);
        try {
            HeapGrowth growth = new HeapGrowth(jvm);
            if (heap.runtime.totalMemory() - heap.runtime.freeMemory() <= MAX_USED_BYTES) {
                heap.shrinkBy(System::gc);
            }
            if (heap.option("UseG1GC").equals("true") && heap.option(PERIOD).equals("0")) {
                Threads.oneEach("roster-heap").execute(() -> heap.watch(growth));
            }
        } catch (IllegalArgumentException unsupported) {
            log.debug("the heap is not reduced: {}", unsupported.getMessage());
        }
    }

    private void watch(HeapGrowth growth) {
        long smallest =
                Math.max(Long.parseLong(option("MinHeapSize")), Math.min(MAX_USED_BYTES, runtime.totalMemory()));
        int attempts = 0;
        while (true) {
            activity.observe(Activity.WINDOW_MS, growth::adjust);
            if (activity.isIdle() && hasGrown(smallest)) {
                long size = runtime.totalMemory();
                shrinkTowards(smallest);
                if (activity.isIdle() && (runtime.totalMemory() < size || ++attempts == MAX_ATTEMPTS)) {
                    attempts = 0;
                    smallest = Math.min(size, runtime.totalMemory());
                    log.debug("the heap has {} MiB instead of {}", smallest >> 20, size >> 20);
                }
            }
        }
    }

    private boolean hasGrown(long smallest) {
        return runtime.totalMemory() - smallest > Math.max(MIN_GROWTH_BYTES, smallest / 4);
    }

    /** The first marking frees only empty regions. G1 then compacts the others, and the next one returns them. */
    private void shrinkTowards(long smallest) {
        long size;
        do {
            size = runtime.totalMemory();
            shrinkBy(this::collectConcurrently);
        } while (activity.isIdle() && runtime.totalMemory() < size && hasGrown(smallest));
    }

    private void collectConcurrently() {
        long size = runtime.totalMemory();
        long last = collections() + MAX_COLLECTIONS;
        jvm.setVMOption(PERIOD, String.valueOf(2 * CHECK_MS));
        for (int i = 0; i < MAX_CHECKS && collections() < last && runtime.totalMemory() >= size; i++) {
            activity.observe(CHECK_MS);
            if (!activity.isIdle()) {
                break;
            }
        }
        jvm.setVMOption(PERIOD, "0");
    }

    private void shrinkBy(Runnable collection) {
        String minFree = option(MIN_FREE);
        String maxFree = option(MAX_FREE);
        // The JVM refuses a lower limit above the upper one, so they change in this order.
        jvm.setVMOption(MIN_FREE, "10");
        jvm.setVMOption(MAX_FREE, "20");
        collection.run();
        jvm.setVMOption(MAX_FREE, "100");
        jvm.setVMOption(MIN_FREE, minFree);
        jvm.setVMOption(MAX_FREE, maxFree);
    }

    private String option(String name) {
        return jvm.getVMOption(name).getValue();
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
