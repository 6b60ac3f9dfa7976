// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Today's commands against a released server that knows neither scopes, audit searches nor secrets. */
@Tag("upgrade")
class OlderServerCommandsIT {

    private static final Path RELEASED =
            ProgramHome.PROGRAMS.resolve("released-servers/0.3.jar").toAbsolutePath();
    private static final List<String> NAMESPACES = List.of("prod", "test");
    private static final String DRAIN = "drain --app billing -n test --force";
    private static final String TOO_OLD =
            "nothing was changed: this server is too old to narrow the command with -n test";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void theyWorkOrSayThatTheServerIsTooOld() throws Exception {
        assumeTrue(Files.exists(RELEASED), "the released server 0.3 is not built");
        int old = RosterProcess.freePorts();
        RosterProcess server = RosterProcess.startOn(old, Map.of(RosterProcess.SERVER_JAR, RELEASED.toString()));
        try (server) {
            for (String namespace : NAMESPACES) {
                post(old, "Registry/RegisterInstance", 200, """
                    {"service": {"namespace": "%s", "name": "billing"}, "instance": {"ip": "127.0.0.9", "port": 1,
                     "metadata": {"preserved.heart.beat.timeout": "3600000", "preserved.ip.delete.timeout": "3600000"}}}
                    """.formatted(namespace));
            }

            // A command sends protobuf over HTTP to the main port, and gRPC to the other.
            assertThat(run(old, DRAIN, 1)).contains(TOO_OLD);
            assertThat(run(old + 1_000, DRAIN, 1)).contains(TOO_OLD);
            assertThat(run(old, "rehearse stop --app billing -n test", 1)).contains(TOO_OLD);
            assertThat(listedIn(old)).isEqualTo(NAMESPACES);

            assertThat(run(old, "drain --app billing --force", 0)).contains("Scope: all namespaces");
            assertThat(listedIn(old)).isEmpty();
            assertThat(run(old, "undrain -n test", 1)).contains(TOO_OLD);
            assertThat(run(old, "undrain --app billing -n test", 1)).contains(TOO_OLD);
            assertThat(run(old, "undrain", 0)).containsPattern("--app billing +2");
            run(old, "undrain --app billing", 0);
            assertThat(listedIn(old)).isEqualTo(NAMESPACES);

            assertThat(run(old, "audit billing", 1)).contains("this older server cannot search");
            assertThat(run(old, "config get a --linearizable", 1)).contains("has not confirmed a linearizable read");
            assertThat(run(old, "rollout start a.yaml --deadline 1h", 1)).contains("too old for --fail-if");
            assertThat(run(old, "secret status", 1)).contains("may be too old");
            assertThat(run(old, "status --check", 1)).contains("The check is incomplete");
        }
    }

    /** Release 0.4 would ignore these options, and publish for all listeners. */
    @Test
    void rolloutOptionsThatAServerLacksChangeNothing(@TempDir Path folder) throws Exception {
        Path released = RELEASED.resolveSibling("0.4.jar");
        assumeTrue(Files.exists(released), "the released server 0.4 is not built");
        Path file = Files.writeString(folder.resolve("a.yaml"), "a: 1");
        try (RosterProcess server = RosterProcess.startOn(
                RosterProcess.freePorts(),
                Map.of(RosterProcess.SERVER_JAR, released.toString(), "ROSTER_STARTUP_GRACE", "0"))) {
            int old = server.port();
            assertThat(run(old, "config apply " + folder + " --rollout=100%:1s", 1))
                    .contains("the server is too old for --rollout");
            assertThat(run(old, "rollout start a.yaml " + file + " --fail-if=up==0", 1))
                    .contains("a server may be too old for --fail-if");
            assertThat(run(old, "config apply " + folder + " --dry-run", 3)).contains("1 change to apply");
        }
    }

    /** Release 0.5 would promote without a start. */
    @Test
    void optionsAboutApplicationsThatAServerLacksChangeNothing(@TempDir Path folder) throws Exception {
        Path released = RELEASED.resolveSibling("0.5.jar");
        assumeTrue(Files.exists(released), "the released server 0.5 is not built");
        Path file = Files.writeString(folder.resolve("a.yaml"), "a: 1");
        try (RosterProcess server = RosterProcess.startOn(
                RosterProcess.freePorts(),
                Map.of(RosterProcess.SERVER_JAR, released.toString(), "ROSTER_STARTUP_GRACE", "0"))) {
            for (String line : List.of(
                    "rollout start a.yaml " + file + " --detach --require-start",
                    "config apply " + folder + " --rollout=100%:1s --exclude=app:report",
                    "rollout exclude a.yaml app:report")) {
                assertThat(run(server.port(), line, 1)).contains("too old for --require-start and app:NAME");
            }
            assertThat(run(server.port(), "rollout start a.yaml " + file + " --detach", 0))
                    .contains("Creating");
        }
    }

    private static String run(int port, String line, int exitCode) throws InterruptedException {
        try (RosterProcess command =
                RosterProcess.run(Map.of(), (line + " --server=127.0.0.1:" + port).split(" ", -1))) {
            assertThat(command.exitCode()).as("%s: %s", line, command.output()).isEqualTo(exitCode);
            return String.join("\n", command.output());
        }
    }

    /** The namespaces whose consumers get the instance from a server. */
    private List<String> listedIn(int port) throws IOException, InterruptedException {
        List<String> listed = new ArrayList<>();
        for (String namespace : NAMESPACES) {
            String request = "{\"service\": {\"name\": \"billing\", \"namespace\": \"" + namespace + "\"}}";
            if (post(port, "Registry/ListInstances", 200, request).contains("127.0.0.9")) {
                listed.add(namespace);
            }
        }
        return listed;
    }

    private String post(int port, String method, int status, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/roster.v1." + method))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", method, response.body()).isEqualTo(status);
        return response.body();
    }
}
