// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.server.RosterServer;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A server in this JVM with a key, a token {@code operator}, and a token {@code orders} with the secrets grant. */
final class SecretServer implements AutoCloseable {
    final String key = SecretKeys.newKey();
    final int port = RosterProcess.freePorts();

    private final Path folder;
    private RosterServer server;

    SecretServer(Path folder) throws IOException {
        this.folder = folder;
        Files.writeString(folder.resolve("users.json"), """
            {"tokens": [
              {"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]},
              {"name": "orders", "sha256": "%s", "grants": [{"role": "write", "namespace": "public", "secrets": true}]}]}
            """.formatted(createToken("operator"), createToken("orders")));
        server = start(key);
    }

    void restartWith(String otherKey) throws IOException {
        server.close();
        server = start(otherKey);
    }

    private RosterServer start(String keys) throws IOException {
        return RosterServer.builder()
                .port(port)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.DURABLE, true)
                .set(Setting.USERS, folder.resolve("users.json"))
                .set(Setting.SECRET_KEYS, Files.writeString(folder.resolve("keys"), keys))
                .start();
    }

    String seal(String plain) {
        return SecretKeys.parse(key)
                .seal(plain, new SecretScope("public", "", true))
                .text();
    }

    void put(String name, String content) throws IOException {
        run("operator", 0, "config put " + name + ' ' + Files.writeString(folder.resolve("content"), content));
    }

    /** Returns when the server has loaded them. */
    void useKeys(String... keys) throws IOException {
        String text = String.join("\n", keys);
        Files.move(
                Files.writeString(folder.resolve("draft"), text),
                folder.resolve("keys"),
                StandardCopyOption.ATOMIC_MOVE);
        String ids = "[\"" + String.join("\",\"", SecretKeys.parse(text).ids()) + "\"]";
        await().atMost(Timeouts.EVENT)
                .until(() ->
                        execute("operator", "secret status --json").getValue().contains(ids));
    }

    String token(String name) throws IOException {
        return Files.readString(folder.resolve(name));
    }

    RosterClientBuilder client(String token) throws IOException {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .token(token(token))
                .timeout(Timeouts.EVENT);
    }

    /** Runs a command, checks its exit code, and returns its output and errors. */
    String run(String token, int exitCode, String line) {
        Map.Entry<Integer, String> result = execute(token, line);
        assertThat(result.getKey()).as("%s: %s", line, result).isEqualTo(exitCode);
        return result.getValue();
    }

    /** For a command that reads standard input or does not end. */
    ProcessBuilder process(String token, String line) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command =
                new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-jar", ServerProgram.JAR.toString()));
        command.addAll(arguments(token, line));
        return ServerProgram.process(command, Map.of()).redirectErrorStream(false);
    }

    /** The bytes of all files in a directory, for a search. */
    static String allFiles(Path directory) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return all.toString();
    }

    @Override
    public void close() {
        server.close();
    }

    private String createToken(String name) throws IOException {
        ApiToken token = ApiToken.random();
        Files.writeString(folder.resolve(name), token.secret());
        return token.sha256();
    }

    private Map.Entry<Integer, String> execute(String token, String line) {
        List<String> words = arguments(token, line);
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int exitCode = ClientCommands.run(String.valueOf(ClientCommands.nameIn(words)), words, out, out);
        return Map.entry(exitCode, printed.toString());
    }

    private List<String> arguments(String token, String line) {
        return List.of(
                (line + " --server=127.0.0.1:" + port + " --token-file=" + folder.resolve(token)).split(" ", -1));
    }
}
