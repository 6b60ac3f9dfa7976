// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.RosterServer;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.cli.Main;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A durable server that keeps one version of each configuration, and commands against it. They may run at once. */
public final class ConfigServer implements AutoCloseable {

    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);

    private final Path folder;
    private final Map<String, ApiToken> tokens = new HashMap<>();
    private RosterServer server;
    private String namespace = "public";
    private int namespaces;

    /** Has the tokens admin, reader, and pay for the group PAY. */
    public ConfigServer(Path folder) throws IOException {
        this.folder = folder;
        grantReader("read *");
        Files.writeString(folder.resolve("keys"), SecretKeys.newKey());
        server = start(0);
    }

    /** Writes the users file, which a running server reads again. */
    void grantReader(String grant) throws IOException {
        Path draft = new UsersText()
                .token(token("admin"), "admin", "operate *")
                .token(token("reader"), "reader", grant)
                .token(token("pay"), "pay", "write * PAY/")
                .in(folder.resolve("users.new"));
        Files.move(draft, folder.resolve("users.json"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Later commands use an empty namespace. Returns the former one. */
    String nextNamespace() {
        String former = namespace;
        namespace = "n" + ++namespaces;
        return former;
    }

    String namespace() {
        return namespace;
    }

    void restart() throws IOException {
        int port = server.port();
        server.close();
        server = start(port);
    }

    void backUp() throws IOException {
        FILES.backUp(folder.resolve("data"), folder.resolve("backup"));
    }

    /** Restarts with the data of the backup. */
    void restore() throws IOException {
        int port = server.port();
        server.close();
        Files.move(folder.resolve("data"), folder.resolve("discarded"));
        FILES.restore(folder.resolve("backup"), folder.resolve("data"));
        server = start(port);
    }

    /** The words of a command, with the options that lead to this server. */
    public List<String> arguments(String token, String line) {
        List<String> words = new ArrayList<>(List.of(line.strip().split(" +", -1)));
        words.addAll(List.of("--server=127.0.0.1:" + server.port(), "--token-file=" + folder.resolve(token)));
        if (line.matches("(config|rollout) .*") && !words.contains("-n")) {
            words.add("--namespace=" + namespace);
        }
        return words;
    }

    /** Runs a command, checks its exit code, and returns its output followed by its errors. */
    public String run(String token, int exitCode, String line) {
        Result result = attempt(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isEqualTo(exitCode);
        return result.out() + result.err();
    }

    public String run(int exitCode, String line) {
        return run("admin", exitCode, line);
    }

    Result attempt(String token, String line) {
        List<String> words = arguments(token, line);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int actual = ClientCommands.run(
                String.valueOf(ClientCommands.nameIn(words)), words, new PrintWriter(out), new PrintWriter(err));
        return new Result(actual, out.toString(), err.toString());
    }

    /** Starts a command as a process. It writes to the files out and err of its directory. */
    static Process launch(Path folder, List<String> words) throws IOException {
        return launch(folder, words, Map.of());
    }

    static Process launch(Path folder, List<String> words, Map<String, String> variables) throws IOException {
        ProcessBuilder java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:disable",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName())
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile());
        java.command().addAll(words);
        java.environment().keySet().removeIf(name -> name.startsWith("ROSTER_"));
        java.environment().put("XDG_CONFIG_HOME", folder.toString());
        java.environment().putAll(variables);
        return java.start();
    }

    /** Returns the revision. */
    String put(String name, String content) throws IOException {
        return run(0, "config put " + name + ' ' + file(content)).replaceAll("(?s).*revision (\\d+).*", "$1");
    }

    Path file(String content) throws IOException {
        return Files.writeString(folder.resolve("content"), content);
    }

    @Override
    public void close() {
        server.close();
    }

    private ApiToken token(String name) throws IOException {
        ApiToken token = tokens.computeIfAbsent(name, first -> ApiToken.random());
        Files.writeString(folder.resolve(name), token.secret());
        return token;
    }

    private RosterServer start(int port) throws IOException {
        return RosterServer.builder()
                .port(port)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.CONFIG_HISTORY_VERSIONS, 1)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.USERS, folder.resolve("users.json"))
                .set(Setting.SECRET_KEYS, folder.resolve("keys"))
                .start();
    }
}
