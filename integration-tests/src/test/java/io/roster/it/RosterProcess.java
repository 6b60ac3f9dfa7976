// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.bench.process.FreePort;
import io.roster.bench.process.ServerProcess;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The real server jar in a process of its own. Closing it kills the process. */
public final class RosterProcess implements AutoCloseable {

    private static final String SERVES = " serves on ";

    /** Ports that this test run has given out: a program may need a while to bind its port. */
    private static final Set<Integer> GIVEN_PORTS = ConcurrentHashMap.newKeySet();

    /**
     * The working directories of the servers of this test run, by port. A server that is started again on its port finds
     * its saved state, as in production; no server finds the state of another test.
     */
    private static final Path DIRECTORIES = Path.of(
                    "target", "servers", Long.toString(ProcessHandle.current().pid()))
            .toAbsolutePath();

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

    private static final AtomicInteger UNNUMBERED = new AtomicInteger();

    private final Process process;
    private final int port;
    private final Path directory;
    private final List<String> output = new CopyOnWriteArrayList<>();
    private final CountDownLatch serving = new CountDownLatch(1);
    private final CountDownLatch outputEnded = new CountDownLatch(1);

    private RosterProcess(int port, Map<String, String> environment, List<String> arguments) {
        this.port = port;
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
        String jar = environment.getOrDefault(SERVER_JAR, ServerProgram.JAR.toString());
        command.addAll(List.of(ServerProcess.java(), "-Xmx256m"));
        command.addAll(ServerProgram.quickStart(jar));
        String changed = environment.get(CHANGED_CLASSES);
        command.addAll(
                changed == null
                        ? List.of("-jar", jar)
                        : List.of("-cp", changed + File.pathSeparator + jar, "io.roster.server.cli.Main"));
        command.addAll(arguments);
        directory = DIRECTORIES.resolve(port == 0 ? "run-" + UNNUMBERED.incrementAndGet() : Integer.toString(port));
        try {
            process = ServerProgram.process(command, environment)
                    .directory(Files.createDirectories(directory).toFile())
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        Thread reader = new Thread(this::read, "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /** Runs the program; the caller waits for its exit code. */
    public static RosterProcess run(Map<String, String> environment, String... arguments) {
        return new RosterProcess(0, environment, List.of(arguments));
    }

    /** Starts a server on free ports and waits until it accepts connections. */
    static RosterProcess start(String... more) {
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
    static Map<String, String> withHosts(Path hosts) {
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
                .resolve(directory.resolve("roster-data").toString().substring(1));
    }

    /** Starts a server with these environment variables; see {@link #startOn(int, String...)}. */
    public static RosterProcess startOn(int port, Map<String, String> environment, String... more) {
        List<String> arguments = new ArrayList<>(List.of("--port", Integer.toString(port)));
        arguments.addAll(List.of(more));
        RosterProcess server = new RosterProcess(port, environment, arguments);
        try {
            if (!server.serving.await(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS)
                    || server.output.stream().noneMatch(line -> line.contains(SERVES))) {
                server.close();
                throw new IllegalStateException("the server did not start: " + server.output);
            }
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
        return server;
    }

    /** Finds a free port whose neighbour 1,000 above is free, too. */
    public static int freePorts() {
        while (true) {
            int port = FreePort.withNeighbour(1_000);
            if (!GIVEN_PORTS.contains(port + 1_000) && !GIVEN_PORTS.contains(port - 1_000) && GIVEN_PORTS.add(port)) {
                return port;
            }
        }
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

    /**
     * Registers a persistent instance and removes it. The first one opens the durable log. If the machine is busy with other programs,
     * this takes longer than a Nacos client waits for an answer.
     */
    RosterProcess openLog() {
        for (String method : new String[] {"POST", "DELETE"}) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port
                            + "/nacos/v1/ns/instance?serviceName=first&ip=127.0.0.1&port=1&ephemeral=false"))
                    .timeout(Timeouts.PROCESS)
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .build();
            try {
                HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            } catch (InterruptedException interruption) {
                throw new IllegalStateException(interruption);
            }
        }
        return this;
    }

    /** The working directory of the server; its state is in {@code roster-data}. */
    public Path directory() {
        return directory;
    }

    private void read() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
                if (line.contains(SERVES)) {
                    serving.countDown();
                }
            }
        } catch (IOException ended) {
            output.add(ended.toString());
        } finally {
            serving.countDown();
            outputEnded.countDown();
        }
    }

    int port() {
        return port;
    }

    int grpcPort() {
        return port + 1_000;
    }

    /** The DNS port; only if the server was started with one. */
    int dnsPort() {
        return output.stream()
                .filter(line -> line.contains(SERVES))
                .map(line -> line.replaceFirst(".*DNS port ([0-9]+).*", "$1"))
                .mapToInt(Integer::parseInt)
                .findFirst()
                .orElseThrow();
    }

    /** A builder of SDK clients of this server. Their calls do not time out on a busy machine. */
    RosterClientBuilder client() {
        return RosterClient.builder().servers("127.0.0.1:" + grpcPort()).timeout(Timeouts.EVENT);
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
        return process.exitValue();
    }

    /** Sends SIGTERM and waits for the end of the process and of its output. */
    public int stop() throws InterruptedException {
        process.toHandle().destroy();
        return exitCode();
    }

    /** Sends SIGKILL and waits for the end of the process. */
    public void kill() throws InterruptedException {
        process.toHandle().destroyForcibly();
        exitCode();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
