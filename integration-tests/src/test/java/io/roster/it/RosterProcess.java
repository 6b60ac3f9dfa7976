// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.bench.process.ServerProcess;
import io.roster.server.cli.ProgramOptions;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The process form of {@link TestServer}: the real jar, with signals, exit codes, output and limits. Closing it kills the process.
 */
public final class RosterProcess extends TestServer {

    private static final String MAX_OPEN_FILES = "MAX_OPEN_FILES";

    private static final String DISK_BYTES = "DISK_BYTES";

    /** A directory with classes that the server uses instead of its own. */
    static final String CHANGED_CLASSES = "CHANGED_CLASSES";

    /** The jar of another version than today's. */
    public static final String SERVER_JAR = "SERVER_JAR";

    /** The process in whose network namespace the server runs. */
    static final String NETWORK = "NETWORK";

    private static final String SMALL_DISK =
            "mkdir -p roster-data && mount -t tmpfs -o size=$" + DISK_BYTES + " tmpfs roster-data";

    private final Process process;
    private final Map<String, String> environment;
    private final List<String> arguments;
    private final List<String> output = new CopyOnWriteArrayList<>();
    private final CountDownLatch outputEnded = new CountDownLatch(2);

    /** Null if the coverage of this process is not measured. */
    private final @Nullable ProcessCoverage coverage;

    /** Whether a line has arrived on standard output. Its reader sets it. */
    private volatile boolean hasPrinted;

    private RosterProcess(int port, Map<String, String> environment, List<String> arguments) {
        super(port);
        this.environment = Map.copyOf(environment);
        this.arguments = arguments;
        List<String> command = new ArrayList<>();
        if (environment.containsKey(NETWORK)) {
            command.addAll(TestNetwork.inside(environment.get(NETWORK), List.of()));
        }
        if (environment.containsKey(MAX_OPEN_FILES)) {
            command.addAll(List.of("sh", "-c", "ulimit -n $" + MAX_OPEN_FILES + " && exec \"$@\"", "sh"));
        }
        if (environment.containsKey(DISK_BYTES)) {
            command.addAll(List.of("unshare", "-rm", "sh", "-c", SMALL_DISK + " && exec \"$@\"", "sh"));
        }
        if (environment.containsKey(DiskImage.VARIABLE)) {
            command.addAll(DiskImage.MOUNTING);
        }
        String jar = environment.getOrDefault(SERVER_JAR, ServerProgram.JAR.toString());
        command.addAll(List.of(ServerProcess.java(), "-Xmx256m"));
        command.addAll(ServerProgram.quickStart(jar));
        String changed = environment.get(CHANGED_CLASSES);
        boolean isMeasured = changed == null
                && !environment.containsKey(NETWORK)
                && Path.of(jar).equals(ServerProgram.JAR);
        coverage = isMeasured ? ProcessCoverage.ofThisRun() : null;
        if (coverage != null) {
            command.add(coverage.jvmOption());
        }
        command.addAll(
                changed == null
                        ? List.of("-jar", jar)
                        : List.of("-cp", changed + File.pathSeparator + jar, "io.roster.server.cli.Main"));
        command.addAll(arguments);
        try {
            process = ServerProgram.process(command, environment)
                    .directory(directory().toFile())
                    // The lines of a program that is only run keep their order.
                    .redirectErrorStream(port == 0)
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        if (coverage != null) {
            coverage.collect(process);
        }
        read(process.getInputStream(), () -> hasPrinted = true);
        read(process.getErrorStream(), () -> {});
    }

    /** Runs the program; the caller waits for its exit code. */
    public static RosterProcess run(Map<String, String> environment, String... arguments) {
        return new RosterProcess(0, environment, List.of(arguments));
    }

    /** Starts a server on free ports and waits until it accepts connections. */
    public static RosterProcess start(String... more) {
        return startOn(freePorts(), more);
    }

    /**
     * Starts a server on this main port, with the gRPC port 1,000 above it, and waits until it accepts connections.
     */
    public static RosterProcess startOn(int port, String... more) {
        return startOn(port, Map.of(), more);
    }

    /** Starts a server that may open only a few files and connections; see {@link #startOn(int, String...)}. */
    public static RosterProcess startWithFiles(int maxOpenFiles, int port, String... more) {
        return startOn(port, Map.of(MAX_OPEN_FILES, Integer.toString(maxOpenFiles)), more);
    }

    /**
     * Starts a server that finds the addresses of hosts in a file instead of asking DNS; see {@link #startOn(int, String...)}.
     */
    static RosterProcess startWithHosts(Path hosts, int port, String... more) {
        return startOn(port, withHosts(hosts), more);
    }

    /** The environment of a server that finds the addresses of hosts in a file. */
    public static Map<String, String> withHosts(Path hosts) {
        return Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
    }

    /** Starts a server whose data directory is a file system of this size, which ends with the server. */
    static RosterProcess startWithDisk(long bytes) {
        return startOn(freePorts(), withDisk(bytes));
    }

    /** The environment of a server whose data directory is a file system of this size, which ends with the server. */
    static Map<String, String> withDisk(long bytes) {
        return Map.of(DISK_BYTES, Long.toString(bytes));
    }

    /** Whether this machine allows such servers. */
    static boolean canHaveDisk() throws Exception {
        return new ProcessBuilder("unshare", "-rm", "true").start().waitFor() == 0;
    }

    /** Writes to the data directory until its file system is full. Returns the file to delete. */
    Path fillDisk() {
        Path filler = data().resolve("filler");
        byte[] block = new byte[64 << 10];
        try (OutputStream out = Files.newOutputStream(filler)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException full) {
            if (!Files.exists(filler)) {
                throw new UncheckedIOException(full);
            }
        }
        return filler;
    }

    /** The data directory as the server sees it. */
    Path data() {
        return Path.of("/proc", Long.toString(pid()), "root")
                .resolve(directory().resolve("roster-data").toString().substring(1));
    }

    /** Starts a server with these environment variables; see {@link #startOn(int, String...)}. */
    public static RosterProcess startOn(int port, Map<String, String> environment, String... more) {
        List<String> arguments = new ArrayList<>(List.of("--port", Integer.toString(port)));
        arguments.addAll(List.of(more));
        RosterProcess server = new RosterProcess(port, environment, arguments);
        server.awaitServing();
        return server;
    }

    /**
     * Waits until the server has saved its state.
     *
     * @param data the data directory of the server
     */
    public static void awaitSavedState(Path data) {
        // This file exists while the server has unsaved changes. It may appear a moment after the last change.
        await().atMost(Timeouts.PROCESS)
                .during(Duration.ofSeconds(1))
                .until(() -> Files.exists(data.resolve("registry.snapshot"))
                        && !Files.exists(data.resolve("registry.snapshot.outdated")));
    }

    @Override
    RosterProcess openLog() {
        super.openLog();
        return this;
    }

    private void read(InputStream stream, Runnable onLine) {
        Thread reader = new Thread(
                () -> {
                    try (BufferedReader lines =
                            new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
                        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                            output.add(line);
                            onLine.run();
                        }
                    } catch (IOException ended) {
                        output.add(ended.toString());
                    } finally {
                        outputEnded.countDown();
                    }
                },
                "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /**
     * A server logs to standard error, and prints its first line to standard output when it serves. The readiness route cannot
     * replace this line: it answers before the program handles SIGTERM, and not in another network namespace.
     */
    private void awaitServing() {
        try {
            await().atMost(Timeouts.PROCESS)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> hasPrinted || outputEnded.getCount() == 0);
        } catch (ConditionTimeoutException late) {
            close();
            throw new IllegalStateException("the server did not start in time: " + output, late);
        }
        if (!hasPrinted) {
            close();
            throw new IllegalStateException("the server did not start: " + output);
        }
    }

    @Override
    boolean isConnectedTo(int members) {
        if (!environment.containsKey(NETWORK)) {
            return super.isConnectedTo(members);
        }
        // The test cannot reach a port in another network namespace.
        return output.stream()
                        .filter(line -> line.contains("is connected: its registrations are complete"))
                        .count()
                >= members;
    }

    @Override
    ServerConfig config() {
        // The names of members may be known only to the process.
        return ProgramOptions.parseOnly(
                arguments,
                environment,
                Setting.BIND,
                Setting.PORT,
                Setting.DNS_PORT,
                Setting.TLS_CERT,
                Setting.TLS_KEY,
                Setting.USERS);
    }

    public long pid() {
        return process.pid();
    }

    /** The lines that the process has printed so far, to either stream. */
    public List<String> output() {
        return List.copyOf(output);
    }

    /** Waits for a line of the log, which may appear later than the response that it belongs to. */
    public void awaitLine(Predicate<String> line) {
        await().atMost(Timeouts.EVENT).untilAsserted(() -> assertThat(output()).anyMatch(line));
    }

    /** Waits for the process to end by itself. */
    public int exitCode() throws InterruptedException {
        if (!process.waitFor(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS)
                || !outputEnded.await(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the program did not end: " + output);
        }
        if (coverage != null) {
            coverage.awaitEnd();
        }
        return process.exitValue();
    }

    /** Sends SIGTERM and waits for the end of the process and of its output. */
    @Override
    public int stop() throws InterruptedException {
        process.toHandle().destroy();
        return exitCode();
    }

    /** Sends SIGKILL and waits for the end of the process. */
    public void kill() throws InterruptedException {
        saveCoverage();
        process.toHandle().destroyForcibly();
        exitCode();
    }

    @Override
    public void close() {
        saveCoverage();
        process.destroyForcibly();
    }

    private void saveCoverage() {
        if (coverage != null && process.isAlive()) {
            coverage.dump();
        }
    }
}
