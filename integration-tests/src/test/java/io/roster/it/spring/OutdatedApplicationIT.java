// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static io.roster.it.spring.StarterIT.awaitStart;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.cli.command.ClientCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A Spring Boot application starts with a canary that is then rolled back. */
@Tag("refresh")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class OutdatedApplicationIT {

    private final int registry = TestServer.freePorts();
    private final int port = TestServer.freePorts();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itsInstanceIsNamedUntilItRestarts(boolean hasStableVersion) throws Exception {
        String problem = "orders at 127.0.0.1:" + port
                + " may need a restart to use the current values of app.yaml: server.servlet.context-path";
        TestServer server = startServer();
        // A process starts with the canary only if its application takes part already.
        try (RosterClient first = server.client().app("orders").build()) {
            first.configs().subscribe("app.yaml", config -> {});
            if (hasStableVersion) {
                roster(0, "config", "put", "app.yaml", file("name: stable"));
            }
            roster(
                    0,
                    "rollout",
                    "start",
                    "app.yaml",
                    file("server.servlet.context-path: /v2"),
                    "--steps=100%:1h",
                    "--detach");
            try (ExternalProgram canary = startApplication()) {
                awaitStart(canary);
                assertThat(Packages.get(port, "/v2/greeting")).contains("hello");
                awaitOutput("2 applied it", 0, "rollout", "status", "app.yaml");
                assertThat(roster(0, "status")).doesNotContain("outdated");

                assertThat(roster(0, "rollout", "abort", "app.yaml"))
                        .contains("Rolled back", "orders at 127.0.0.1:" + port);
                awaitOutput(problem, 3, "rollout", "status", "app.yaml");
                assertThat(Packages.get(port, "/v2/greeting")).contains("hello");

                server.stop();
                server.close();
                server = startServer();
                awaitOutput(problem, 0, "status");
                canary.stop();
                assertThat(canary.awaitEnd(Timeouts.PROCESS)).isTrue();
            }
            try (ExternalProgram restarted = startApplication()) {
                awaitStart(restarted);
                assertThat(Packages.get(port, "/greeting")).contains("hello");
                assertThat(roster(0, "status") + roster(3, "rollout", "status", "app.yaml"))
                        .doesNotContain("outdated");
            }
        } finally {
            server.close();
        }
    }

    private TestServer startServer() {
        return TestServer.startOn(registry, "--startup-grace=0", "--data-dir=" + folder.resolve("data"));
    }

    private ExternalProgram startApplication() {
        return StarterIT.application(
                3,
                registry,
                "orders",
                port,
                "--greeting=hello",
                "--roster.timeout=1m",
                "--spring.config.import=optional:roster:app.yaml");
    }

    private String file(String content) throws IOException {
        return Files.writeString(folder.resolve("app.yaml"), content).toString();
    }

    private void awaitOutput(String part, int exitCode, String... command) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(roster(exitCode, command)).contains(part));
    }

    private String roster(int exitCode, String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        words.add("--server=127.0.0.1:" + registry);
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        assertThat(ClientCommands.run(String.valueOf(ClientCommands.nameIn(words)), words, out, out))
                .as("%s", printed)
                .isEqualTo(exitCode);
        return printed.toString();
    }
}
