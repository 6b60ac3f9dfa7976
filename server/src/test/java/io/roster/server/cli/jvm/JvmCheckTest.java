// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.Main;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmCheckTest {

    @Test
    void theJvmOfTheTestsIsAccepted() {
        assertThat(JvmCheck.problem()).isEmpty();
    }

    /** OpenJ9 has this bean since Java 21. */
    @Test
    void aJvmThatDoesNotCountTheAllocationsOfThreadsIsRejected() {
        assertThat(JvmCheck.problemOf("Eclipse OpenJ9 VM", Set.of("com.sun.management.HotSpotDiagnosticMXBean")))
                .hasValueSatisfying(
                        problem -> assertThat(problem).contains("cannot run on Eclipse OpenJ9 VM", "HotSpot"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "java.se   | server --port=0             | (jdk.management)",
                "java.se   | demo --port=0               | (jdk.management)",
                "java.base | --port=0                    | (java.logging, java.net.http, java.xml, jdk.management)",
                "java.base | status --server=127.0.0.1:1 | (java.logging, java.net.http, java.xml, jdk.management)"
            })
    void aRuntimeWithoutARequiredModuleGetsOneSentence(
            String modules, String arguments, String missing, @TempDir Path folder) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--limit-modules=" + modules,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments.split(" ", -1)));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();

            assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .hasLineCount(1)
                    .startsWith("roster: This Java runtime lacks")
                    .contains(missing);
            assertThat(process.exitValue()).isEqualTo(1);
            assertThat(folder).isEmptyDirectory();
        } finally {
            process.destroyForcibly();
        }
    }
}
