// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The script {@code streams}, and the rows for many streams, with short rounds. */
@Tag("bench")
@Isolated
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class StreamsIT {
    @TempDir
    Path directory;

    @Test
    void theAdviceAboutALowOpenFileLimitLeadsToAResult() throws IOException, InterruptedException {
        assertThat(streamsWithFewFiles("", 1))
                .contains("limit is 1024", "ulimit -n 2600", "--share 50")
                .doesNotContain("Starting");

        assertThat(streamsWithFewFiles("--share 50", 0))
                .containsSubsequence(
                        "Warm-up 1 of 1",
                        "Round 1 of 1",
                        "2,000 streams on 40 connections",
                        "push latency p50",
                        "Every subscriber had the correct list");
    }

    @Test
    void theRowsHaveTheNoOpServerAnotherJarAndThePausesOfTheClients() throws IOException, InterruptedException {
        Path output = directory.resolve("output");

        BenchProgram.run(
                output,
                List.of(
                        "peers",
                        "--work=streams-1k",
                        "--vs=" + ServerProgram.JAR,
                        "--without=roster-nacos,nacos,r-nacos,etcd",
                        "--share=50",
                        "--warmup=0",
                        "--rounds=1",
                        "--seconds=1"));

        String threeNumbers = "( \\| [0-9.,]+){3} \\|";
        assertThat(output)
                .content()
                .contains("|  | roster | other jar | ceiling |", "incorrect lists | 0 | 0 | - |")
                .containsPattern("push latency p50, ms" + threeNumbers)
                .containsPattern("longest GC pause, ms" + threeNumbers);
    }

    private String streamsWithFewFiles(String options, int status) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process script = ServerProgram.process(
                        List.of(
                                "sh",
                                "-c",
                                "ulimit -n 1024 && exec ./streams --streams 2000 --warmup 1 --rounds 1 --seconds 1 "
                                        + options),
                        Map.of("ROSTER_BENCH_JAR", BenchProgram.JAR, "JAVA_HOME", System.getProperty("java.home")))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(script.waitFor()).as(Files.readString(output)).isEqualTo(status);
        } finally {
            script.destroy();
        }
        return Files.readString(output);
    }
}
