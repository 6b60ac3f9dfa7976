// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.bench.process.ServerProcess;
import io.roster.client.RosterClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code roster} against a real server. */
@Tag("long")
class CommandsIT {

    private static final Path ROSTER = ServerProgram.JAR.resolveSibling("roster");

    @TempDir
    private Path folder;

    /** What a command has printed, and how it has ended. */
    private record Result(int code, String output) {}

    private static ProcessBuilder command(RosterProcess server, Map<String, String> environment, String... arguments) {
        Map<String, String> variables = new HashMap<>(Map.of(
                "JAVA_HOME", System.getProperty("java.home"), "ROSTER_SERVER", "127.0.0.1:" + server.grpcPort()));
        variables.putAll(environment);
        return ServerProgram.process(
                Stream.concat(Stream.of(ROSTER.toString()), Stream.of(arguments))
                        .toList(),
                variables);
    }

    private static Result run(RosterProcess server, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        Process process = command(server, environment, arguments).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    private static String ok(RosterProcess server, String... arguments) throws IOException, InterruptedException {
        Result result = run(server, Map.of(), arguments);
        assertThat(result.code())
                .as("%s: %s", List.of(arguments), result.output())
                .isZero();
        return result.output();
    }

    @Test
    void anOperatorFindsAndDrainsAnInstance() throws Exception {
        try (RosterProcess server = RosterProcess.start("--startup-grace", "0");
                RosterClient provider = server.client().app("shop").build();
                RosterClient consumer = server.client().app("basket").build()) {
            provider.registerInstance("orders", "10.0.0.1", 8080);
            consumer.subscribe("orders", change -> {});
            assertThat(ok(server, "services")).containsPattern("public +DEFAULT_GROUP +orders +1 +1");
            assertThat(ok(server, "instances", "orders")).containsPattern("10\\.0\\.0\\.1:8080 +DEFAULT +yes +yes");
            assertThat(ok(server, "clients")).contains("shop", "basket");
            assertThat(ok(server, "subscribers", "orders")).contains("1 of 1 subscribers have it", "basket", "has it");
            Path watched = folder.resolve("watched");
            Process watch = command(server, Map.of(), "watch", "orders")
                    .redirectOutput(watched.toFile())
                    .start();
            try {
                await().atMost(Timeouts.PROCESS)
                        .until(() -> Files.readString(watched).contains("= 10.0.0.1:8080"));
                assertThat(ok(server, "drain", "orders", "10.0.0.1:8080"))
                        .contains("All subscribers have the new list");
                await().atMost(Timeouts.EVENT)
                        .until(() -> Files.readString(watched).contains("- 10.0.0.1:8080"));
            } finally {
                watch.destroy();
            }
            assertThat(ok(server, "explain", "orders", "10.0.0.1:8080")).startsWith("Consumers do not get it:");
            ok(server, "override", "orders", "10.0.0.1:8080", "--remove");
            assertThat(new ObjectMapper()
                            .readTree(ok(server, "call", "Registry/GetService", "{\"service\":{\"name\":\"orders\"}}"))
                            .get("instances")
                            .asInt())
                    .isEqualTo(1);
            assertThat(ok(server, "members")).contains("belongs to no cluster");
            assertThat(ok(server, "held")).startsWith("SERVICE");
        }
    }

    @Test
    void theCommandServerStartsAServerWithTheClassArchive() throws Exception {
        assertThat(outputUntil("serves on 127.0.0.1: main port", ROSTER.toString(), "server"))
                .doesNotContain("half the time", "warning");
        outputUntil(
                "with the JVM option -XX:SharedArchiveFile=",
                ServerProcess.java(),
                "-jar",
                ServerProgram.JAR.toString());
    }

    /** Starts a server, stops it when it has printed a text, and returns its output. */
    private String outputUntil(String expected, String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "server", ".out");
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(
                List.of("--port", Integer.toString(RosterProcess.freePorts()), "--data-dir", folder + "/data"));
        Process server = ServerProgram.process(arguments, Map.of("JAVA_HOME", System.getProperty("java.home")))
                .redirectOutput(output.toFile())
                .start();
        try {
            await().atMost(Timeouts.PROCESS)
                    .until(() -> Files.readString(output).contains(expected));
        } finally {
            server.destroy();
        }
        assertThat(server.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return Files.readString(output);
    }

    @Test
    void errorsAreOneLineAndHaveAnExitCode() throws Exception {
        try (RosterProcess server = RosterProcess.start()) {
            Result unknown = run(server, Map.of(), "drain", "orders", "10.0.0.9:80");
            assertThat(unknown.code()).isEqualTo(1);
            assertThat(unknown.output()).startsWith("roster: not found: ").hasLineCount(1);
            Result malformed = run(server, Map.of(), "explain", "orders", "somewhere");
            assertThat(malformed.output()).contains("expected: IP:PORT");
            Result unreachable = run(server, Map.of("ROSTER_SERVER", "127.0.0.1:1"), "services");
            assertThat(unreachable.code()).isEqualTo(1);
            assertThat(unreachable.output()).startsWith("roster: cannot reach the server at 127.0.0.1:1");
            assertThat(run(server, Map.of(), "servces").output()).contains("did you mean: services");
        }
    }

    @Test
    void aCommandLogsInWithAPasswordOrAToken() throws Exception {
        Secured secured = new Secured(folder);
        try (RosterProcess server = RosterProcess.start(secured.options())) {
            String authority = secured.authority().toString();
            assertThat(run(server, Map.of(), "services", "--ca", authority).output())
                    .contains("unauthenticated");
            assertThat(run(
                                    server,
                                    Map.of("ROSTER_PASSWORD", Secured.PASSWORD),
                                    "services",
                                    "--ca",
                                    authority,
                                    "--user",
                                    "deployer")
                            .output())
                    .startsWith("NAMESPACE");
            assertThat(run(server, Map.of("ROSTER_TOKEN", "wrong"), "services", "--ca", authority)
                            .output())
                    .contains("unauthenticated");
        }
    }

    @Test
    void bashCompletesTheCommands() throws Exception {
        try (RosterProcess server = RosterProcess.start()) {
            Path script = Files.writeString(folder.resolve("completion"), ok(server, "completion"));
            Process bash = new ProcessBuilder(
                            "bash",
                            "-c",
                            "source " + script
                                    + "; COMP_WORDS=(roster sub); COMP_CWORD=1; _complete_roster; echo \"${COMPREPLY[@]}\"")
                    .start();
            assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("subscribers");
        }
    }
}
