// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs lines of {@code commands.txt} against a server with authentication, an application {@code shop} and a source registry.
 * A command that ends with {@code &} gets SIGTERM after its first line of output. Used by one thread.
 */
final class CommandSession implements AutoCloseable {

    /** These need standard input, an editor, a home directory or a signal. */
    private static final Set<String> NEED_A_PROCESS =
            Set.of("user set", "secret seal", "config edit", "login", "watch");

    /** JSON omits a field that is 0, and timing decides whether these are. ReleasedMessagesTest checks their names. */
    private static final String SOMETIMES_ZERO =
            "(.*\\.)?(idleMs|partialMessageBytes|probes|failedProbes|pushes|requestsPerSecond)";

    private static final String PASSWORD = "a long password";

    private final Path folder;
    private final int port = RosterProcess.freePorts();
    private final Map<String, String> variables = new HashMap<>();
    private final List<Runnable> closers = new ArrayList<>();
    private List<String> serverOptions = List.of("--server=127.0.0.1:" + port);
    private Path jar = ServerProgram.JAR;
    private Class<?> commands = ClientCommands.class;

    record Result(int exitCode, String output, String errors) {

        /** The exit code; for JSON also its fields, and {@code one-line} if it is not indented. */
        Set<String> form() {
            String status = Integer.toString(exitCode);
            if (!output.startsWith("{")) {
                return Set.of(status);
            }
            Set<String> form = Answer.of(status, output).form();
            form.removeIf(name -> name.matches(SOMETIMES_ZERO));
            form.add(output.lines().allMatch(line -> line.matches("\\{.*}")) ? "one-line" : "indented");
            return form;
        }
    }

    CommandSession(Path folder) {
        this.folder = folder;
    }

    /** Starts the servers and the application. */
    void start() throws Exception {
        ApiToken token = ApiToken.random();
        Files.writeString(folder.resolve("token"), token.secret());
        Files.writeString(folder.resolve("1.yaml"), "a: 1\n");
        Files.writeString(Files.createDirectory(folder.resolve("applied")).resolve("applied.yaml"), "a: 1\n");
        Path users = Files.writeString(folder.resolve("users.json"), """
            {"tokens": [{"name": "admin", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
            """.formatted(token.sha256()));
        Path keys = Files.writeString(folder.resolve("keys"), SecretKeys.newKey());
        Path data = folder.resolve("data");
        closers.add(RosterProcess.startOn(
                port, "--users=" + users, "--secret-keys=" + keys, "--data-dir=" + data, "--startup-grace=0")::close);
        variables.putAll(Map.of("$DIR", folder.toString(), "$DATA", data.toString(), "$PORT", Integer.toString(port)));
        startSource();
        startApplication(token);
    }

    /** Later commands go through a proxy of the manual, with TLS and a sub-path. */
    void useProxy(String program) throws Exception {
        DocumentedProxy proxy = new DocumentedProxy(program, folder, port, text -> text);
        closers.add(proxy::close);
        serverOptions =
                List.of("--server=https://127.0.0.1:" + proxy.port() + "/registry", "--ca=" + proxy.certificate());
    }

    /** Later commands are those of another build. */
    void useCommandsOf(Path other) throws IOException, ClassNotFoundException {
        jar = other;
        // It stays open, because gRPC's shared threads may load classes after the last command.
        ClassLoader classes =
                new URLClassLoader(new URL[] {other.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
        commands = classes.loadClass(ClientCommands.class.getName());
    }

    private void startSource() throws Exception {
        TodaysServer source = new TodaysServer(folder.resolve("source"), ReleasedMessagesTest.today());
        closers.add(source::close);
        for (String request : ReleasedState.requests("source.txt")) {
            source.client().require(request);
        }
        variables.put("$SOURCE", source.asSource());
    }

    private void startApplication(ApiToken token) throws Exception {
        // A migration counts only the clients of its namespaces.
        connect(token, "legacy").subscribe("ledger", event -> {});
        RosterClient shop = connect(token, "public");
        shop.registerInstance(
                "orders",
                Instance.builder("127.0.0.11", 8080).metadata("zone", "a").build());
        shop.registerInstance("orders", "127.0.0.12", 8080);
        shop.registerInstance("reports", "127.0.0.12", 8081);
        shop.subscribe("orders", event -> {});
        shop.subscribe("ordres", event -> {});
        variables.put("$REVISION", Long.toString(shop.configs().publish("shop.yaml", "a: 1")));
        shop.configs().publish("shop.yaml", "a: 2");
        shop.configs().subscribe("shop.yaml", config -> {});
        awaitField("config listeners shop.yaml --json", "listeners[].current");
        awaitField("addresses --json", "addresses[].unreachable");
    }

    private RosterClient connect(ApiToken token, String namespace) {
        RosterClient client = RosterClient.builder()
                .servers("127.0.0.1:" + (port + 1_000))
                .namespace(namespace)
                .app("shop")
                .token(token.secret())
                .timeout(Timeouts.EVENT)
                .build();
        closers.add(client::close);
        return client;
    }

    private void awaitField(String line, String field) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(run(line).form()).contains(field));
    }

    /** Runs a command in this JVM if it can, which saves the start of another one. */
    Result run(String line) throws IOException, InterruptedException {
        List<String> arguments = arguments(line);
        String name = ClientCommands.nameIn(arguments);
        if (name == null || NEED_A_PROCESS.contains(name)) {
            return runAsProcess(line);
        }
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        try {
            int exitCode =
                    (Integer) commands.getMethod("run", String.class, List.class, PrintWriter.class, PrintWriter.class)
                            .invoke(null, name, arguments, new PrintWriter(out), new PrintWriter(err));
            return new Result(exitCode, out.toString(), err.toString());
        } catch (ReflectiveOperationException failure) {
            if (failure.getCause() == null
                    || !failure.getCause().getClass().getName().startsWith("picocli.")) {
                throw new IllegalStateException(line, failure);
            }
            // The main program chooses the exit code for wrong arguments.
            return runAsProcess(line);
        }
    }

    Result runAsProcess(String line) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:SharedArchiveFile=" + jar.toString().replace(".jar", ".jsa"),
                "-Xlog:disable",
                "-jar",
                jar.toString()));
        command.addAll(arguments(line));
        Path output = folder.resolve("output");
        Path errors = folder.resolve("errors");
        Process process = ServerProgram.process(
                        command,
                        Map.of(
                                "XDG_CONFIG_HOME",
                                folder.toString(),
                                "VISUAL",
                                "echo 'b: 2' >>",
                                "ROSTER_PASSWORD",
                                PASSWORD))
                .directory(folder.toFile())
                .redirectInput(Files.writeString(folder.resolve("input"), PASSWORD + '\n')
                        .toFile())
                .redirectOutput(output.toFile())
                .redirectErrorStream(false)
                .redirectError(errors.toFile())
                .start();
        try {
            if (line.endsWith(" &")) {
                await().atMost(Timeouts.PROCESS)
                        .until(() ->
                                !process.isAlive() || Files.readString(output).contains("\n"));
                process.destroy();
            }
            assertThat(process.waitFor(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS))
                    .as("%s has ended", line)
                    .isTrue();
            return new Result(process.exitValue(), Files.readString(output), Files.readString(errors));
        } finally {
            process.destroyForcibly();
        }
    }

    private List<String> arguments(String line) {
        List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
        arguments.remove("&");
        variables.forEach((name, value) -> arguments.replaceAll(word -> word.replace(name, value)));
        if (ClientCommands.nameIn(arguments) != null) {
            arguments.addAll(serverOptions);
            arguments.add("--token-file=" + folder.resolve("token"));
        }
        return arguments;
    }

    @Override
    public void close() {
        Collections.reverse(closers);
        closers.forEach(Runnable::run);
    }
}
