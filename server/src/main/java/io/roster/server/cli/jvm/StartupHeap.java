// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the heap smaller after the start of the server, which needs more memory than an idle server: 30 MB more in a
 * cluster.
 */
public final class StartupHeap {

    private static final Logger log = LoggerFactory.getLogger(StartupHeap.class);

    /** With more objects, a collection of all garbage takes too long. It takes 20 ms with few. */
    private static final long MAX_USED_BYTES = 100L << 20;

    /** The JVM option for the share of the heap that is free after a garbage collection at least, in percent. */
    private static final String MIN_FREE = "MinHeapFreeRatio";

    /** The JVM option for the same share at most. The JVM returns the rest to the system. */
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    private StartupHeap() {}

    /** Collects the garbage of the start. Has no effect on a JVM without these options, or if much data was restored. */
    public static void release() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        Runtime runtime = Runtime.getRuntime();
        if (jvm == null || runtime.totalMemory() - runtime.freeMemory() > MAX_USED_BYTES) {
            return;
        }
        try {
            String minFree = jvm.getVMOption(MIN_FREE).getValue();
            String maxFree = jvm.getVMOption(MAX_FREE).getValue();
            // The JVM refuses a lower limit above the upper one, so they change in this order.
            jvm.setVMOption(MIN_FREE, "10");
            jvm.setVMOption(MAX_FREE, "20");
            System.gc();
            jvm.setVMOption(MAX_FREE, maxFree);
            jvm.setVMOption(MIN_FREE, minFree);
        } catch (IllegalArgumentException unsupported) {
            log.debug("the heap is not reduced: {}", unsupported.getMessage());
        }
    }
}
