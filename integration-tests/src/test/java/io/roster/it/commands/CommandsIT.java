// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.bench.process.ServerProcess;
import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.fixture.server.TestServer;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of {@code roster} against a real server. */
@Tag("commands")
class CommandsIT {

    private static final Path ROSTER = ServerProgram.JAR.resolveSibling("roster");

    @TempDir
    private Path folder;

    /** What a command has printed, and how it has ended. */
    private record Result(int code, String output) {}

    private ProcessBuilder command(TestServer server, Map<String, String> environment, String... arguments) {
        Map<String, String> variables = new HashMap<>(Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "ROSTER_SERVER",
                "127.0.0.1:" + server.port(),
                "XDG_CONFIG_HOME",
                folder.toString()));
        variables.putAll(environment);
        return ServerProgram.process(
                Stream.concat(Stream.of(ROSTER.toString()), Stream.of(arguments))
                        .toList(),
                variables);
    }

    private Result run(TestServer server, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        Process process = command(server, environment, arguments).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    private String ok(TestServer server, String... arguments) throws IOException, InterruptedException {
        Result result = run(server, Map.of(), arguments);
        assertThat(result.code())
                .as("%s: %s", List.of(arguments), result.output())
                .isZero();
        return result.output();
    }

    @Test
    void anOperatorFindsAndDrainsAnInstance() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient provider = server.client().app("shop").build();
                RosterClient consumer = server.client().app("basket").build()) {
            provider.registerInstance("orders", "10.0.0.1", 8080);
            consumer.subscribe("orders", change -> {});
            assertThat(ok(server, "services")).containsPattern("public +DEFAULT_GROUP +orders +1 +1");
            assertThat(ok(server, "instances", "orders")).containsPattern("10\\.0\\.0\\.1:8080 +DEFAULT +Healthy");
            assertThat(ok(server, "clients")).contains("shop", "basket");
            assertThat(ok(server, "search", "10.0.0.1")).containsPattern("orders +1 of 1 +10\\.0\\.0\\.1:8080 +shop");
            assertThat(ok(server, "status")).containsPattern("Instances +1 healthy");
            assertThat(run(server, Map.of(), "deregister", "orders", "10.0.0.1:8080")
                            .output())
                    .contains("a connected client keeps it registered");
            assertThat(ok(server, "subscribers", "orders")).contains("): 1 of 1", "basket", "confirmed");
            Path watched = folder.resolve("watched");
            Process watch = command(server, Map.of(), "watch", "orders")
                    .redirectOutput(watched.toFile())
                    .start();
            try {
                await().atMost(Timeouts.PROCESS)
                        .until(() -> Files.readString(watched).contains("= 10.0.0.1:8080"));
                assertThat(ok(server, "drain", "orders", "10.0.0.1:8080"))
                        .contains("All subscribers have the new list", "roster undrain orders 10.0.0.1:8080");
                await().atMost(Timeouts.EVENT)
                        .until(() -> Files.readString(watched).contains("- 10.0.0.1:8080"));
            } finally {
                watch.destroy();
            }
            assertThat(ok(server, "explain", "orders", "10.0.0.1:8080")).contains("Consumers do not receive it");
            assertThat(ok(server, "search", "--problems")).containsPattern("shop +disabled");
            assertThat(ok(server, "changes", "orders")).containsPattern("disabled +overridden");
            ok(server, "undrain", "orders", "10.0.0.1:8080");
            assertThat(new ObjectMapper()
                            .readTree(ok(server, "call", "Registry/GetService", "{\"service\":{\"name\":\"orders\"}}"))
                            .get("instances")
                            .asInt())
                    .isEqualTo(1);
            assertThat(ok(server, "members")).contains("not a member of a cluster");
            assertThat(ok(server, "held")).startsWith("NAMESPACE");
        }
    }

    @Test
    void theCommandServerStartsAServerWithTheClassArchive() throws Exception {
        assertThat(outputUntil("serves on 127.0.0.1: main port", ROSTER.toString(), "server"))
                .doesNotContain("halve the startup time", "warning");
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
        arguments.addAll(List.of("--port", Integer.toString(TestServer.freePorts()), "--data-dir", folder + "/data"));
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
        try (TestServer server = TestServer.start()) {
            Result unknown = run(server, Map.of(), "drain", "orders", "10.0.0.9:80");
            assertThat(unknown.code()).isEqualTo(1);
            assertThat(unknown.output())
                    .startsWith("roster: Service orders was not found in namespace public.")
                    .hasLineCount(1);
            Result malformed = run(server, Map.of(), "explain", "orders", "somewhere");
            assertThat(malformed.output()).contains("expected: IP:PORT");
            Result unreachable = run(server, Map.of("ROSTER_SERVER", "127.0.0.1:1"), "services");
            assertThat(unreachable.code()).isEqualTo(1);
            assertThat(unreachable.output()).startsWith("roster: cannot reach the server at 127.0.0.1:1");
            assertThat(run(server, Map.of(), "servces").output()).contains("did you mean: services");
            assertThat(run(server, Map.of(), "config", "gte").output()).contains("config gte", "did you mean: get");
            assertThat(run(server, Map.of(), "server", "--prot=1").output()).contains("did you mean: --port?");
            assertThat(run(server, Map.of(), "status", "--server=a b").output()).startsWith("roster: --server: a b");
            for (String missing : List.of(
                    "instances a",
                    "explain a 10.0.0.9:80",
                    "config get a",
                    "config delete a",
                    "deregister a 10.0.0.9:80")) {
                Result result = run(server, Map.of(), missing.split(" ", -1));
                assertThat(result.code()).as(missing).isEqualTo(1);
                assertThat(result.output()).contains(" a was not found in namespace public.");
            }
        }
    }

    @Test
    void aCommandLogsInWithAPasswordOrAToken() throws Exception {
        Secured secured = new Secured(folder);
        try (TestServer server = TestServer.start(secured.options())) {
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
            assertThat(run(server, Map.of(), "services").output()).contains("--tls or --ca");
        }
    }

    @Test
    void aLoginServesLaterCommandsWhichManageUsersAndTokens() throws Exception {
        Secured secured = new Secured(folder);
        Path users = folder.resolve("users.json");
        Files.writeString(
                users,
                Files.readString(users)
                        .replace("write", "operate")
                        .replace("public-", "public-*")
                        .replace("\n", "\r\n"),
                StandardCharsets.UTF_16);
        try (TestServer server = TestServer.start(secured.options());
                TestServer other = TestServer.start(secured.optionsInTheClear(folder.resolve("other")))) {
            Map<String, String> login = Map.of(
                    "ROSTER_PASSWORD",
                    Secured.PASSWORD,
                    "ROSTER_USER",
                    "deployer",
                    "ROSTER_CA",
                    secured.authority().toString());
            String second = "127.0.0.1:" + server.grpcPort();
            assertThat(run(server, login, "login", "--server=127.0.0.1:" + server.port() + ',' + second)
                            .output())
                    .contains("https://127.0.0.1:" + server.port() + ",https://" + second);
            assertThat(run(server, Map.of("ROSTER_SERVER", second), "status").output())
                    .contains("running for");
            assertThat(run(server, Map.of("ROSTER_SERVER", ""), "status").output())
                    .contains("running for");
            assertThat(run(other, Map.of(), "status").output())
                    .contains("unauthenticated")
                    .doesNotContain("expired");

            ok(server, "register", "public-news", "127.0.0.1:1");
            ok(server, "register", "salaries", "127.0.0.1:1");
            assertThat(run(
                                    server,
                                    Map.of("ROSTER_USER", "developer", "ROSTER_PASSWORD", Secured.PASSWORD),
                                    "search",
                                    "127.0.0.1")
                            .output())
                    .contains("public-news")
                    .doesNotContain("salaries");

            String token =
                    ok(server, "token", "create", "ci", "--grant", "read:*").strip();
            Path password = Files.writeString(folder.resolve("password"), "long enough\n");
            assertThat(command(server, Map.of(), "user", "set", "tester", "--grant=write:public:shop")
                            .redirectInput(password.toFile())
                            .start()
                            .waitFor())
                    .isZero();
            assertThat(ok(server, "user", "list"))
                    .containsPattern("tester +user +write:public:shop")
                    .containsPattern("ci +token +read:\\*");
            assertThat(run(server, Map.of("ROSTER_TOKEN", token), "services").code())
                    .isZero();
            ok(server, "token", "delete", "ci");
            ok(server, "user", "delete", "tester");
            assertThat(run(server, Map.of("ROSTER_TOKEN", token), "services").code())
                    .isEqualTo(1);
            assertThat(ok(server, "logout")).contains("The login has ended");
            assertThat(run(server, Map.of(), "status").code()).isEqualTo(1);
        }
    }

    @Test
    void aServerIsNamedAsPeopleHaveIt() throws Exception {
        try (RosterProcess server = RosterProcess.start()) {
            for (String address : List.of(
                    "127.0.0.1:" + server.grpcPort(),
                    "http://localhost:" + server.port() + "/nacos",
                    "127.0.0.1:1, 127.0.0.1:" + server.port())) {
                assertThat(ok(server, "--server", address, "namespace", "list")).contains("public");
            }
            assertThat(server.output()).noneMatch(line -> line.contains("WARN"));
        }
    }

    @Test
    void aConfigurationIsPublishedComparedAndCopied() throws Exception {
        try (TestServer server = TestServer.start();
                RosterClient program = server.client().app("billing").build()) {
            Path file = Files.writeString(folder.resolve("content"), "limit: 1\n名: 值\n");
            assertThat(ok(server, "config", "put", "shop.yaml", file.toString(), "-m", "first"))
                    .contains("revision 1");
            program.configs().subscribe("shop.yaml", change -> {});
            assertThat(ok(server, "config", "listeners", "shop.yaml")).containsPattern("billing .*:\\d+");
            assertThat(run(server, Map.of("VISUAL", "sed -i s/1/2/"), "config", "edit", "shop.yaml")
                            .output())
                    .contains("revision 2");
            assertThat(ok(server, "config", "diff", "shop.yaml")).contains("-limit: 1\n+limit: 2\n");
            ok(server, "config", "rollback", "shop.yaml", "1");
            assertThat(ok(server, "config", "history", "shop.yaml"))
                    .hasLineCount(4)
                    .contains("first");
            Files.writeString(file, "limit: 1\n  wrong: 2");
            assertThat(run(server, Map.of(), "config", "put", "shop.yaml", file.toString())
                            .output())
                    .contains("line 2");

            String zip = folder.resolve("all.zip").toString();
            ok(server, "config", "export", zip);
            ok(server, "namespace", "create", "test");
            assertThat(ok(server, "config", "import", zip, "-n", "test")).containsPattern("shop.yaml +added");
            ok(server, "config", "delete", "shop.yaml");
            assertThat(run(server, Map.of("ROSTER_NAMESPACE", "test"), "config", "get", "shop.yaml")
                            .output())
                    .isEqualTo("limit: 1\n名: 值\n");
            assertThat(ok(server, "config", "list")).hasLineCount(2);
            assertThat(ok(server, "call")).contains("Config/History", "Operator/GetServer");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish"})
    void aShellCompletesCommandsAndNames(String shell) throws Exception {
        String program = DebianProgram.find(shell);
        try (TestServer server = TestServer.start()) {
            ok(server, "register", "orders", "127.0.0.1:80");
            Path script = Files.writeString(folder.resolve("completion"), ok(server, "completion", shell));
            for (Map.Entry<String, String> typed : Map.of(
                            "sub", "subscribers", "drain or", "orders", "drain -n public orders ", "127.0.0.1:80")
                    .entrySet()) {
                String line = ROSTER + " " + typed.getKey();
                String ask = switch (shell) {
                    case "bash" -> "source %s; COMP_LINE='%s'; COMP_POINT=999; _complete_roster; echo $COMPREPLY";
                    // The completion system of zsh needs a terminal, so two of its functions are replaced.
                    case "zsh" ->
                        "compdef() {}; compadd() { echo $found }; source %s; line='%s'; words=(\"${(@s: :)line}\"); CURRENT=$#words; _roster";
                    default -> "source %s; complete -C '%s'";
                };
                Process asked = command(server, Map.of("XDG_DATA_HOME", folder.toString()))
                        .command(program, "-c", ask.formatted(script, line))
                        .start();
                assertThat(new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip())
                        .isEqualTo(typed.getValue());
            }
            ok(server, "deregister", "orders", "127.0.0.1:80");
        }
    }
}
