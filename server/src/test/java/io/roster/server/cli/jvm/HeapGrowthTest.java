// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapGrowthTest {
    /** Prints the free share of the heap with little data, with much, and with little again. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            HeapGrowth growth = new HeapGrowth(jvm);
            // Each JDK may have another default; that of JDK 27 is 0.
            jvm.setVMOption("MinHeapFreeRatio", "0");
            for (int mib : new int[] {10, 40, 10}) {
                byte[] live = new byte[mib << 20];
                try {
                    System.gc();
                    growth.adjust();
                } finally {
                    Reference.reachabilityFence(live);
                }
                System.out.println(jvm.getVMOption("MinHeapFreeRatio").getValue());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 40", "100, 60", "256, 60", "700, 35", "5000, 25"})
    void theSpareRoomOfALargeHeapIsBounded(long oldMib, long freePercent) {
        assertThat(HeapGrowth.freePercent(oldMib << 20)).isEqualTo(freePercent);
    }

    @ParameterizedTest
    @CsvSource({"-Dnothing,40,60", "-XX:MinHeapFreeRatio=20,0,0", "-XX:MaxHeapFreeRatio=50,0,0"})
    void onlyALargeServerGetsMoreRoomUnlessTheUserHasChosen(String option, String small, String large)
            throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseG1GC",
                        option,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName())
                .redirectErrorStream(true)
                .start();

        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(output.lines()).endsWith(small, large, small);
    }
}
