// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("limits")
class UnusedHeapTest {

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

    @ParameterizedTest
    @EnumSource
    void theHeapShrinksAfterABurst(Pending pending, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms32m",
                        "-Xmn16m",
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
                        Burst.class.getName(),
                        pending.name())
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
        } finally {
            process.destroyForcibly();
        }
    }
}
