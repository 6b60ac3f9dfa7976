// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.process;

import io.roster.bench.load.BenchException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** A process on this machine that the harness starts and stops. Thread: any. */
public final class ServerProcess implements AutoCloseable {

    /** Three Nacos servers on two cores can take more than two minutes. */
    private static final long START_TIMEOUT_MS = 300_000;

    private static final long STOP_TIMEOUT_S = 8;
    private static final int PAGE_TIMEOUT_MS = 5_000;
    private static final int LOG_TAIL_LINES = 20;

    private final Process process;
    private final Thread shutdownHook;
    private final Path log;
    private final InetSocketAddress address;
    private final Path program;
    private final Readiness readiness;
    private final Supplier<ServerProcess> again;

    /** Decides on a new connection whether the server is ready. */
    @FunctionalInterface
    public interface Readiness {
        boolean of(Socket connection) throws IOException;

        /** The server is ready when a page on one of its ports contains a text. */
        static Readiness whenPageHas(int port, String path, String text) {
            return unused -> {
                URLConnection page =
                        URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(Proxy.NO_PROXY);
                page.setReadTimeout(PAGE_TIMEOUT_MS);
                try (InputStream body = page.getInputStream()) {
                    return new String(body.readAllBytes(), StandardCharsets.UTF_8).contains(text);
                }
            };
        }
    }

    private ServerProcess(
            Process process,
            Path log,
            InetSocketAddress address,
            Path program,
            Readiness readiness,
            Supplier<ServerProcess> again) {
        this.again = again;
        this.readiness = readiness;
        this.program = program;
        this.process = process;
        this.log = log;
        this.address = address;
        this.shutdownHook = new Thread(process::destroyForcibly, "bench-shutdown");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /**
     * Starts a Java process without waiting until it listens.
     *
     * @param arguments the arguments of the java command
     * @param settings environment variables; a variable of the same name in this process takes precedence
     * @param port the port on which the process will listen
     * @param program the program's jar, or the directory of its classes
     */
    public static ServerProcess launch(List<String> arguments, Map<String, String> settings, int port, Path program) {
        List<String> command = new ArrayList<>(List.of(java()));
        command.addAll(arguments);
        return launchCommand(command, settings, port, program, Socket::isConnected);
    }

    /**
     * Starts a Roster server without waiting until it listens. The script {@code roster} beside its jar does so, as for users, so that
     * the JVM gets the options that it chooses. Without that script, the jar is started directly.
     */
    public static ServerProcess launchRoster(
            Path jar, List<String> jvmOptions, List<String> options, Map<String, String> settings, int port) {
        Path script = jar.resolveSibling("roster");
        Path archive = jar.resolveSibling("roster-server.jsa");
        boolean hasScript =
                jar.endsWith("roster-server.jar") && Files.isExecutable(script) && File.separatorChar == '/';
        List<String> command = new ArrayList<>();
        if (hasScript && Files.exists(archive)) {
            command.addAll(List.of(
                    "env",
                    "JAVA_HOME=" + System.getProperty("java.home"),
                    "JAVA_OPTS=" + String.join(" ", jvmOptions),
                    script.toAbsolutePath().toString(),
                    "server"));
        } else {
            command.add(java());
            command.addAll(jvmOptions);
            if (Files.exists(archive)) {
                command.add("-XX:SharedArchiveFile=" + archive);
            }
            command.addAll(List.of("-jar", jar.toString()));
        }
        command.addAll(options);
        boolean isMember = options.stream().anyMatch(option -> option.startsWith("--cluster-members="));
        return launchLogged(
                command,
                settings,
                port,
                jar,
                // A new member opens its ports for operators before it accepts clients.
                log -> unused -> !isMember || Files.readString(log).contains(" serves on "));
    }

    /** The java command that runs this program. */
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /**
     * Starts any process without waiting until it listens.
     *
     * @param command the program and its arguments
     * @param settings environment variables; a variable of the same name in this process takes precedence
     * @param port the port on which the process will listen
     * @param program the file of the program
     * @param readiness whether the process is ready; it accepts connections already
     */
    public static ServerProcess launchCommand(
            List<String> command, Map<String, String> settings, int port, Path program, Readiness readiness) {
        return launchLogged(command, settings, port, program, log -> readiness);
    }

    private static ServerProcess launchLogged(
            List<String> command,
            Map<String, String> settings,
            int port,
            Path program,
            Function<Path, Readiness> readinessByLog) {
        try {
            Path log = Files.createTempFile("roster-bench-", ".log");
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            settings.forEach(builder.environment()::putIfAbsent);
            Process process = builder.start();
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            return new ServerProcess(
                    process,
                    log,
                    address,
                    program,
                    readinessByLog.apply(log),
                    () -> launchLogged(command, settings, port, program, readinessByLog));
        } catch (IOException failure) {
            throw new BenchException("could not start " + command, failure);
        }
    }

    /** Waits until the process accepts connections. */
    public void awaitListening() {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(START_TIMEOUT_MS);
        while (!isListening()) {
            if (!process.isAlive() || System.nanoTime() - deadline > 0) {
                String output = lastOutput();
                close();
                throw new BenchException("the server did not start: " + output);
            }
            pause();
        }
    }

    /** Whether the process accepts connections now. */
    public boolean isListening() {
        return meets(readiness);
    }

    /** Whether the process accepts a connection now, and passes a test. */
    public boolean meets(Readiness test) {
        try (Socket probe = new Socket(address.getAddress(), address.getPort())) {
            return test.of(probe);
        } catch (IOException refused) {
            return false;
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(5);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", interruption);
        }
    }

    private String lastOutput() {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        } catch (IOException unreadable) {
            return "(its log is not readable: " + unreadable.getMessage() + ')';
        }
    }

    public InetSocketAddress address() {
        return address;
    }

    /** The program's jar, or the directory of its classes. */
    public Path program() {
        return program;
    }

    public long pid() {
        return process.pid();
    }

    /** Starts the same command again, with the same ports and data, after this process was closed. */
    public ServerProcess launchAgain() {
        return again.get();
    }

    /**
     * Stops the process, however long it takes to save its data.
     *
     * @param onStopping runs when it accepts no more connections
     */
    public void stop(Runnable onStopping) {
        end();
        while (isListening()) {
            pause();
        }
        onStopping.run();
        process.onExit().join();
    }

    /** Ends the process at once, like a crash. */
    public void kill() {
        process.destroyForcibly();
        close();
    }

    /** Requests that the process stops, without waiting. */
    public void end() {
        process.destroy();
    }

    @Override
    public void close() {
        end();
        try {
            if (!process.waitFor(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor(2, TimeUnit.SECONDS);
            }
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
            Files.deleteIfExists(log);
        } catch (InterruptedException interruption) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        } catch (IOException | IllegalStateException left) {
            process.destroyForcibly();
        }
    }
}
