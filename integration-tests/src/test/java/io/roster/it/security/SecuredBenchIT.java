// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.security.Access;
import io.roster.it.fixture.server.ServerProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The benchmark's clients against a server with authentication, compared with one without and with the ceiling. */
@Tag("bench")
@Execution(ExecutionMode.CONCURRENT)
class SecuredBenchIT {

    private static final List<String> SMALL =
            List.of("--clients=3", "--services=3", "--instances=6", "--rounds=1", "--warmup=0", "--seconds=0.1");

    @TempDir
    static Path folder;

    private static Access access;

    @BeforeAll
    static void makeCertificateAndToken() throws Exception {
        access = Access.secured(folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "nacos", "http"})
    void theBenchmarkRunsWithATokenOverTls(String wire) throws Exception {
        String output = bench(wire, access.words().get(1), "plain");
        assertThat(output)
                .contains("register over " + wire, "roster", "plain", "ratio")
                .doesNotContain("refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "nacos", "http"})
    void theCeilingUsesTheCertificateOfTheServer(String wire) throws Exception {
        assertThat(bench(wire, access.words().get(1), "ceiling"))
                .contains("register over " + wire, "roster", "ceiling", "ratio")
                .doesNotContain("refused");
    }

    @Test
    void theBenchmarkFailsWithAnInvalidToken() throws Exception {
        assertThat(bench("native", "wrong", "plain"))
                .contains("roster-bench: roster: waiting for hello", "UNAUTHENTICATED");
    }

    private static String bench(String wire, String token, String other) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                System.getProperty("roster.bench.jar", "target/roster-bench.jar"),
                "register",
                "--vs=" + other,
                "--wire=" + wire,
                "--tls-ca=" + access.words().get(0),
                "--token=" + token,
                "--jvm-arg=-XX:TieredStopAtLevel=1"));
        access.serverOptions().forEach(option -> command.add("--server-arg=" + option));
        command.addAll(SMALL);
        Process bench = ServerProgram.process(command, Map.of()).start();
        String output = new String(bench.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bench.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return output;
    }
}
