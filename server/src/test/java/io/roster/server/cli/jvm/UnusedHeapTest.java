// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("faults")
class UnusedHeapTest {

    private static final String WORKING = "the work is steady";

    /** What G1 still has to do when the burst is over. */
    enum Pending {
        NOTHING,
        MIXED_COLLECTIONS,
        /** Half of the regions keep a few objects, so the first marking frees only the others. */
        COMPACTION
    }

    /** Makes its heap grow, and ends when that is small again. */
    static final class Burst {

        private static final int KIB = 1 << 10;
        private static final int MIB = 1 << 20;
        private static final byte[][] held = new byte[300 * KIB][];

        private Burst() {}

        public static void main(String[] args) throws InterruptedException {
            UnusedHeap.release();
            Arrays.setAll(held, i -> new byte[KIB]);
            if (Pending.valueOf(args[0]) == Pending.MIXED_COLLECTIONS) {
                // A marking that finds half-empty regions is followed by mixed collections.
                Arrays.setAll(held, i -> held[i - i % 2]);
                System.gc();
            }
            int fragmented = Pending.valueOf(args[0]) == Pending.COMPACTION ? held.length / 2 : 0;
            Arrays.setAll(held, i -> held[i < fragmented ? i - i % 50 : 0]);
            while (Runtime.getRuntime().totalMemory() > 100 * MIB) {
                Thread.sleep(100);
            }
        }
    }

    /** Makes its heap grow, and then works too little to need a collection. */
    static final class SteadyWork {

        private static final byte[][] held = new byte[1_500][];

        private SteadyWork() {}

        public static void main(String[] args) throws InterruptedException {
            UnusedHeap.release();
            Arrays.setAll(held, i -> new byte[100_000]);
            System.gc();
            if (Boolean.parseBoolean(args[0])) {
                while (!isShrinking()) {
                    Thread.sleep(10);
                }
                work(5_000);
            }
            System.out.println(WORKING);
            work(25_000);
        }

        private static boolean isShrinking() {
            return !ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption("G1PeriodicGCInterval")
                    .getValue()
                    .equals("0");
        }

        /** Allocates 5 MB a second, and catches up after a delay. */
        private static void work(long ms) throws InterruptedException {
            long startNs = System.nanoTime();
            for (long dueMs = 0; dueMs < ms; dueMs += 20) {
                TimeUnit.NANOSECONDS.sleep(startNs + TimeUnit.MILLISECONDS.toNanos(dueMs) - System.nanoTime());
                held[0] = new byte[100_000];
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void steadyWorkGetsNoExtraCollections(boolean beginsWhileShrinking, @TempDir Path directory) throws Exception {
        String output = run(directory, "-Xmn256m", SteadyWork.class, String.valueOf(beginsWhileShrinking));

        assertThat(output.substring(output.indexOf(WORKING))).doesNotContain("Periodic Collection");
    }

    @ParameterizedTest
    @EnumSource
    void theHeapShrinksAfterABurst(Pending pending, @TempDir Path directory) throws Exception {
        assertThat(run(directory, "-Xmn16m", Burst.class, pending.name())).contains("Periodic Collection");
    }

    /** Runs a program to its end, and returns its output with the log of its collections. */
    private static String run(Path directory, String youngSize, Class<?> program, String argument) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms32m",
                        youngSize,
                        "-Xmx1g",
                        "-XX:+UseG1GC",
                        "-XX:+ExplicitGCInvokesConcurrent",
                        // G1 begins no marking of its own.
                        "-XX:-G1UseAdaptiveIHOP",
                        "-XX:InitiatingHeapOccupancyPercent=100",
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:gc",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        argument)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(100, TimeUnit.SECONDS);
            String collections = Files.readString(output);
            assertThat(hasEnded).as("has ended after%n%s", collections).isTrue();
            assertThat(process.exitValue())
                    .as("exit code after%n%s", collections)
                    .isZero();
            return collections;
        } finally {
            process.destroyForcibly();
        }
    }
}
