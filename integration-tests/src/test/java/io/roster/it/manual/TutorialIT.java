// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Tutorial;
import io.roster.it.fixture.manual.TutorialTerminal;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tutorial keeps its promises, with the jars of its project and the real {@code roster} command. */
@Tag("refresh")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class TutorialIT {

    @TempDir
    Path folder;

    @Test
    @Timeout(900)
    void aReaderGetsWhatEachStepPromises() throws Exception {
        try (TutorialTerminal terminal = new TutorialTerminal(folder)) {
            startRoster(terminal);
            registerOrders(terminal);
            callOrdersByName(terminal);
            changeTheDiscount(terminal);
            deployWithoutAFailedCall(terminal);
            rollBackABadCanary(terminal);
            terminal.run().succeeded();
            assertThat(terminal.hasReached("## Optional: run it with Docker Compose"))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "shop"})
    void withTheEnvironmentOfItsPodAnApplicationRegistersAndPassesItsProbes(String application) throws Exception {
        int port = TestServer.freePorts();
        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient client = server.client().build();
                ExternalProgram pod = startAsPod(application, server, port)) {
            await().atMost(Timeouts.PROCESS)
                    .untilAsserted(() -> assertThat(client.getAllInstances(application))
                            .as("%s", pod)
                            .extracting(instance -> instance.ip() + ":" + instance.port())
                            .containsExactly("127.0.0.2:" + port));
            for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
                String path = Tutorial.container(application)
                        .requiredAt("/" + probe + "/httpGet/path")
                        .asText();
                await().atMost(Timeouts.EVENT)
                        .ignoreExceptions()
                        .untilAsserted(
                                () -> assertThat(Packages.get(port, path)).contains("UP"));
            }
        }
    }

    private ExternalProgram startAsPod(String application, TestServer server, int port) throws IOException {
        Map<String, String> variables = Tutorial.environment(application, "127.0.0.2");
        variables.replace("ROSTER_SERVER", "127.0.0.1:" + server.port());
        variables.replace("ROSTER_CACHE_DIRECTORY", folder.toString());
        List<String> command = new ArrayList<>(List.of("env"));
        variables.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                Tutorial.PROJECT
                        .resolve(application + "/target/" + application + ".jar")
                        .toString(),
                "--server.port=" + port));
        return ExternalProgram.start(command);
    }

    private static void startRoster(TutorialTerminal terminal) throws IOException {
        // The build that runs this test has done both.
        assertThat(terminal.read()).contains("./mvnw ");
        assertThat(terminal.read()).contains("mvn -q package");
        terminal.run().succeeded();
        terminal.repeatUntil(status -> assertThat(status).isNotBlank());
    }

    private static void registerOrders(TutorialTerminal terminal) throws IOException {
        terminal.run().succeeded();
        awaitRegistration(terminal, "orders-8081.log", "orders-8082.log");
        terminal.repeatUntil(service -> assertThat(service).contains("127.0.0.1:8081", "127.0.0.1:8082"));
    }

    private static void callOrdersByName(TutorialTerminal terminal) throws IOException {
        terminal.run().succeeded();
        awaitRegistration(terminal, "shop.log");
        terminal.repeatUntil(services -> assertThat(services).contains("orders", "shop"));
        terminal.runAsShown();
    }

    private static void changeTheDiscount(TutorialTerminal terminal) throws IOException {
        terminal.run().succeeded();
        terminal.repeatUntilAsShown();
        terminal.repeatUntil(listeners -> assertThat(listeners.lines())
                .filteredOn(line -> line.contains(" orders ") && line.contains(" applied"))
                .hasSize(2));
    }

    private static void deployWithoutAFailedCall(TutorialTerminal terminal) throws IOException {
        terminal.run().succeeded();
        terminal.run().succeeded();
        awaitRegistration(terminal, "orders-8083.log", "orders-8084.log");
        terminal.repeatUntil(service -> assertThat(service).contains(":8081", ":8082", ":8083", ":8084"));

        assertThat(terminal.run().exitCode()).as("the exit code after SIGTERM").isEqualTo(143);
        // A consumer that still had the old list would fail only now.
        long callsAtExit = terminal.file("calls.log").lines().count();
        await().atMost(Timeouts.EVENT)
                .until(() -> terminal.file("calls.log").lines().count() >= callsAtExit + 8);

        List<String> responses = withoutCounts(terminal.run().succeeded());
        assertThat(responses)
                .allMatch(line -> line.endsWith("(HTTP 200)"))
                .containsExactlyInAnyOrderElementsOf(withoutCounts(terminal.read()));
    }

    private static void rollBackABadCanary(TutorialTerminal terminal) throws IOException {
        Packages.Result bad = terminal.run();
        assertThat(bad.output())
                .contains("the discount must be from 0 to 50, but is 90")
                .containsPattern("orders at 127.0.0.1:808[34]");
        assertThat(bad.exitCode()).as(bad.output()).isEqualTo(3);
        terminal.runAsShown();
        assertThat(List.of(terminal.file("orders-8083.log"), terminal.file("orders-8084.log")))
                .filteredOn(log -> log.contains("but is 90"))
                .as("instances that have received the bad version")
                .hasSize(1);

        terminal.run().succeeded();
        terminal.runAsShown();
    }

    /** Polling the logs is cheaper than repeating a command, which starts a JVM. */
    private static void awaitRegistration(TutorialTerminal terminal, String... logs) {
        for (String log : logs) {
            await().atMost(Timeouts.PROCESS)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(terminal.file(log)).containsPattern("(?i)registered \\S+ at "));
        }
    }

    private static List<String> withoutCounts(String lines) {
        return lines.lines().map(line -> line.replaceFirst("^ *\\d+ ", "")).toList();
    }
}
