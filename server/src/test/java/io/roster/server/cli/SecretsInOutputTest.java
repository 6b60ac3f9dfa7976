// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.fixture.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.common.io.Resources;
import io.roster.server.RosterServer;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Without a terminal, a command prints a secret only if it was asked for. Configurations, passwords and the token have
 * one mark. A new command needs a line in {@code secrets-in-output.txt}.
 */
@Tag("commands")
class SecretsInOutputTest {

    private static final String MARK = "MarkedSecret";
    private static final String PASSWORD = MARK + "-password";
    private static final ApiToken TOKEN = new ApiToken(ApiToken.PREFIX + MARK + "x".repeat(43 - MARK.length()));

    /** They run until they are stopped, so they have no line. Each with a word of its output once it has started. */
    private static final Map<String, String> SERVERS = Map.of("server", "serves on", "demo", "http://");

    private final Map<String, String> variables = new HashMap<>(Map.of(
            "ROSTER_TOKEN",
            TOKEN.secret(),
            "ROSTER_PASSWORD",
            PASSWORD,
            "ROSTER_SOURCE_PASSWORD",
            PASSWORD,
            "VISUAL",
            "sh editor"));

    private Path folder;

    /** @param shownIn all, text or - */
    private record Line(int exitCode, String shownIn, String command) {

        String name() {
            List<String> words = List.of(command.split(" ", -1));
            String local = command.equals(CredentialCommands.NEW_KEY) ? command : words.get(0);
            return Objects.requireNonNullElse(ClientCommands.nameIn(words), local);
        }

        /** Only the commands that ask a server have formats. */
        String in(String format) {
            boolean hasFormat = !format.equals("text") && ClientCommands.names().contains(name());
            return hasFormat ? name() + " -o " + format + command.substring(name().length()) : command;
        }

        boolean showsMarkIn(String format) {
            return shownIn.equals("all") || shownIn.equals(format);
        }
    }

    @BeforeEach
    void writeFiles(@TempDir Path temporary) throws IOException {
        folder = temporary;
        new UsersText()
                .user("root", BCrypt.withDefaults().hashToString(4, PASSWORD.toCharArray()), List.of("operate *"))
                .token(TOKEN, "admin", "operate * +secrets")
                .in(folder.resolve("users.json"));
        write("keys", SecretKeys.newKey());
        write("password", PASSWORD);
        write("marked.yaml", "password: " + MARK + '\n');
        // A parser quotes these in an error and in a warning.
        write("broken.yaml", "password: *" + MARK + '\n');
        write("doubtful.yaml", "password: !" + MARK + " x\n");
        write("editor", "echo 'pool: 2' >> \"$1\"");
        Files.createDirectory(folder.resolve("plain"));
        write("plain/db.yaml", "pool: 1\n");
    }

    @Test
    void eachCommandHasALineInWhichItSucceeds() throws IOException {
        // With exit code 3, a command has worked and found something.
        Stream<String> succeeding = lines().stream()
                .filter(line -> line.exitCode() == 0 || line.exitCode() == 3)
                .map(Line::name);
        List<String> covered = Stream.concat(succeeding, SERVERS.keySet().stream())
                .map(ClientCommands::firstName)
                .toList();

        assertThat(covered)
                .containsAll(Commands.LOCAL)
                .containsAll(CredentialCommands.specs().stream()
                        .map(spec -> spec.name())
                        .toList())
                .containsAll(ClientCommands.names().stream()
                        .map(ClientCommands::firstName)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "json", "yaml"})
    void theMarkAppearsOnlyWhereItWasAskedFor(String format) throws IOException {
        Path log = folder.resolve("log");
        try (RosterServer server = clusterOfOne();
                RosterServer source = server("source").start()) {
            variables.put("ROSTER_SERVER", "127.0.0.1:" + server.port());
            try (CommandProcess commands =
                    new CommandProcess(folder, variables, ProcessBuilder.Redirect.to(log.toFile()))) {
                output(commands, "config put moved.yaml marked.yaml --server=127.0.0.1:" + source.port());
                write("sealed.yaml", "password: " + output(commands, "secret seal sealed.yaml <password"));
                for (Line line : lines()) {
                    String command = line.in(format)
                            .replace("SOURCE", "nacos://127.0.0.1:" + source.port() + "?grpc=" + source.port());
                    Result result = commands.run(withWriteId(command, commands));
                    assertThat(result.exitCode()).as("%s: %s", command, result).isEqualTo(line.exitCode());
                    assertThat((result.out() + result.err()).contains(MARK))
                            .as("the mark in %s: %s", command, result)
                            .isEqualTo(line.showsMarkIn(format));
                }
            }
        }

        assertThat(log).content().doesNotContain(MARK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "demo"})
    void aServerPrintsNoMark(String command) throws IOException {
        try (RosterServer server = server("data").start();
                CommandProcess commands = new CommandProcess(folder, variables)) {
            output(commands, "config put db.yaml marked.yaml --server=127.0.0.1:" + server.port());
        }
        variables.putAll(Map.of(
                "ROSTER_BIND", "127.0.0.1",
                "ROSTER_GRPC_PORT", "0",
                "ROSTER_SHUTDOWN_GRACE", "0s",
                "ROSTER_DATA_DIR", "data",
                "ROSTER_USERS", "users.json"));
        Path log = folder.resolve("log");
        ProcessBuilder java = CommandProcess.java(folder, variables, Main.class)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        java.command().addAll(List.of(command, "--port=0"));
        Process process = java.start();
        try {
            eventually(() -> !process.isAlive() || text(log).contains(SERVERS.getOrDefault(command, command)));
            assertThat(process.isAlive()).as(text(log)).isTrue();
        } finally {
            process.destroy();
            process.onExit().join();
        }

        assertThat(log).content().doesNotContain(MARK);
    }

    private RosterServer clusterOfOne() throws IOException {
        int port = Ports.free();
        return server("here")
                .set(Setting.CLUSTER_PORT, port)
                .set(Setting.CLUSTER_MEMBERS, "file:" + write("members", "127.0.0.1:" + port))
                .set(Setting.SECRET_KEYS, folder.resolve("keys"))
                .start();
    }

    private RosterServer.Builder server(String name) throws IOException {
        // A server writes its users file.
        Path users = Files.copy(folder.resolve("users.json"), folder.resolve(name + "-users.json"));
        return RosterServer.builder()
                .port(0)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.USERS, users)
                .set(Setting.DATA_DIR, folder.resolve(name));
    }

    /** Fills in the write that has replaced the marked content at the source. */
    private static String withWriteId(String command, CommandProcess commands) {
        if (!command.contains("WRITE_ID")) {
            return command;
        }
        eventually(() -> overwrite(commands).isPresent());
        return command.replace("WRITE_ID", overwrite(commands).orElseThrow());
    }

    private static Optional<String> overwrite(CommandProcess commands) {
        return output(commands, "migrate writes")
                .lines()
                .filter(row -> row.matches(".* overwrite  .*/moved.yaml.*"))
                .map(row -> row.split(" ", 2)[0])
                .findFirst();
    }

    private static String output(CommandProcess commands, String command) {
        Result result = commands.run(command);
        assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    private static List<Line> lines() throws IOException {
        return Resources.readLines(Resources.getResource(SecretsInOutputTest.class, "secrets-in-output.txt"), UTF_8)
                .stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.split(" +", 3))
                .map(words -> new Line(Integer.parseInt(words[0]), words[1], words[2]))
                .toList();
    }

    private Path write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
