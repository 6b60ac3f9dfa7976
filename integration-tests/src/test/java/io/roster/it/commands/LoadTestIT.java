// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.security.Access;
import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command {@code load-test} as a process, against a cluster of three with TLS and authentication. */
@Tag("commands")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoadTestIT {

    private static final String LOAD = "load-test --clients 60 --services 6 --subscriptions 2 --changes 30";

    private Access access;
    private ClusterProcesses cluster;
    private Path folder;
    private String servers;
    private String before;

    @BeforeAll
    void startCluster(@TempDir Path temporary) throws Exception {
        folder = temporary;
        access = Access.secured(folder);
        cluster = new ClusterProcesses(3, access.serverOptions().toArray(String[]::new));
        servers = TestCluster.addresses(cluster.ports());
        Files.writeString(folder.resolve("orders.yaml"), "pool: 2\n");
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> output("namespace create prod", 0));
        output("config put orders.yaml orders.yaml -n prod", 0);
        output("register service-1 127.0.0.9:1 -n prod --metadata roster.check=none", 0);
        before = contents();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @AfterEach
    void nothingIsLeft() {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(contents()).isEqualTo(before));
    }

    @ParameterizedTest
    @ValueSource(strings = {"roster", "nacos"})
    void theClusterCarriesASmallLoad(String protocol) throws Exception {
        String report = output(LOAD + " --duration 2s --max-latency 1m --protocol " + protocol, 0);

        assertThat(report)
                .contains("Load test of " + servers.replace(",", ", ") + ", Roster ", "\nCARRIED: ")
                .containsPattern("clients +60 +60");
        assertThat(contents()).isEqualTo(before);
        for (int member = 0; member < 3; member++) {
            assertThat(report).containsPattern(":" + cluster.clusterPort(member) + " +\\d\\.\\d\\d cores +\\d+ MiB");
        }
    }

    @Test
    void aFrozenMemberDoesNotCarryIt() throws Exception {
        Process test = startUntil(LOAD + " --duration 8s --max-latency 1s", "Measuring");
        cluster.pause(2);
        try {
            awaitOutput("CARRIED: ");
        } finally {
            cluster.resume(2);
        }

        assertThat(end(test, 3)).contains("NOT CARRIED: ", "its metrics at");
    }

    @Test
    void aFrozenGeneratorIsNoVerdictOnTheCluster() throws Exception {
        Process test = startUntil(LOAD + " --duration 8s --max-latency 1s", "Measuring");
        signal("-STOP", test);
        // The length of the fault.
        Thread.sleep(4_000);
        signal("-CONT", test);

        assertThat(end(test, 4)).contains("INCONCLUSIVE: ", "the generator itself stood still");
    }

    /** A process that a shell without job control has started ignores SIGINT. The JVM treats both signals alike. */
    @Test
    void aStoppedTestCleansUp() throws Exception {
        Process test = startUntil(LOAD + " --duration 20m --max-latency 1m", "Raising");
        signal("-TERM", test);

        assertThat(end(test, 143)).contains("has no verdict").doesNotContain("CARRIED");
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void aKilledTestLeavesNothingEither() throws Exception {
        Process test = startUntil(LOAD + " --duration 20m --max-latency 1m", "Raising");

        assertThat(test.destroyForcibly().waitFor()).isEqualTo(137);
    }

    private String contents() throws Exception {
        return output("namespace list", 0) + output("services", 0) + output("config list", 0);
    }

    private String output(String line, int exitCode) throws Exception {
        return end(start(line), exitCode);
    }

    private Process start(String line) throws IOException {
        ProcessBuilder command = ServerProgram.with(line.split(" ", -1));
        command.environment()
                .putAll(Map.of(
                        "ROSTER_SERVER", servers,
                        "ROSTER_CA", access.words().get(0),
                        "ROSTER_TOKEN", access.words().get(1),
                        "XDG_CONFIG_HOME", folder.toString()));
        return command.directory(folder.toFile()).redirectOutput(log().toFile()).start();
    }

    private Process startUntil(String line, String text) throws IOException {
        Process process = start(line);
        awaitOutput(text);
        return process;
    }

    private void awaitOutput(String text) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(log()).content().contains(text));
    }

    private String end(Process process, int exitCode) throws Exception {
        boolean hasEnded = process.waitFor(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS);
        process.destroyForcibly();
        String output = Files.readString(log());
        assertThat(hasEnded).as(output).isTrue();
        assertThat(process.exitValue()).as(output).isEqualTo(exitCode);
        return output;
    }

    private Path log() {
        return folder.resolve("output");
    }

    private static void signal(String signal, Process process) throws Exception {
        new ProcessBuilder("kill", signal, Long.toString(process.pid())).start().waitFor();
    }
}
