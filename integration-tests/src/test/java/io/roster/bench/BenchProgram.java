// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The packaged benchmark program, which runs in a process of its own. */
final class BenchProgram {
    static final String JAR = System.getProperty("roster.bench.jar", "target/roster-bench.jar");

    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private BenchProgram() {}

    /** Runs the program, which must succeed, and returns its results. */
    static List<JsonNode> run(Path output, List<String> arguments) throws IOException, InterruptedException {
        return run(output, arguments, 0);
    }

    /** The same for a program that must end with this status. */
    static List<JsonNode> run(Path output, List<String> arguments, int status)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                QUICK_START,
                "-jar",
                JAR,
                "--json",
                "--jvm-arg=" + QUICK_START));
        command.addAll(arguments);
        Process bench = ServerProgram.process(command, Map.of())
                .redirectErrorStream(false)
                .redirectOutput(output.toFile())
                .redirectError(progress(output).toFile())
                .start();
        try {
            assertThat(bench.waitFor(10, TimeUnit.MINUTES)).isTrue();
        } finally {
            bench.destroy();
            Files.copy(progress(output), System.err);
        }
        assertThat(bench.exitValue()).isEqualTo(status);
        return results(output);
    }

    /** The file with the standard error of the run that has written this output. */
    static Path progress(Path output) {
        return output.resolveSibling(output.getFileName() + ".err");
    }

    private static List<JsonNode> results(Path output) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<JsonNode> results = new ArrayList<>();
        for (String line : Files.readAllLines(output)) {
            if (line.startsWith("{\"")) {
                results.add(json.readTree(line));
            }
        }
        return results;
    }
}
