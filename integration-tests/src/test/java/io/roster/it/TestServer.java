// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.roster.bench.process.FreePort;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.server.settings.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.TestInfo;

/**
 * A real server for a test. It runs in the test's JVM, or as a process with {@code -Droster.processes}. Both forms take the
 * options of the program and have its defaults, but check only instances of this machine. Paths in options must be absolute.
 *
 * <p>A test that sends signals, sets limits or reads the output uses {@link RosterProcess} directly.
 */
public abstract sealed class TestServer implements AutoCloseable permits InJvmServer, RosterProcess {

    /** Ports that this test run has given out: a program may need a while to bind its port. */
    private static final Set<Integer> GIVEN_PORTS = ConcurrentHashMap.newKeySet();

    /**
     * The working directories of the servers of this test run, by port. A server that is started again on its port finds
     * its saved state, as in production; no server finds the state of another test.
     */
    private static final Path DIRECTORIES = Path.of(
                    "target", "servers", Long.toString(ProcessHandle.current().pid()))
            .toAbsolutePath();

    private static final AtomicInteger UNNUMBERED = new AtomicInteger();

    private final int port;
    private final Path directory;

    /**
     * @param port the main port; 0 for a program that the test does not call
     */
    TestServer(int port) {
        this.port = port;
        directory = DIRECTORIES.resolve(port == 0 ? "run-" + UNNUMBERED.incrementAndGet() : Integer.toString(port));
        try {
            Files.createDirectories(directory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Starts a server on free ports and waits until it serves. */
    public static TestServer start(String... options) {
        return startOn(freePorts(), options);
    }

    /** Starts a server on this main port, with the gRPC port 1,000 above it, and waits until it serves. */
    public static TestServer startOn(int port, String... options) {
        // Without a value, Maven sets a property to true, and java sets it to the empty string.
        boolean isProcess = Set.of("", "true").contains(System.getProperty("roster.processes", "false"));
        return isProcess ? RosterProcess.startOn(port, options) : new InJvmServer(port, options);
    }

    /** Starts a server before a test. It is a {@link RosterProcess} if the test has {@link KillsServer}. */
    static TestServer startFor(TestInfo test) {
        return test.getTestMethod().orElseThrow().isAnnotationPresent(KillsServer.class)
                ? RosterProcess.start()
                : start();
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

    /** The main port. */
    public int port() {
        return port;
    }

    public int grpcPort() {
        return port + 1_000;
    }

    /** The value of {@code --dns-port}, which the test takes from {@link #freePorts}. */
    int dnsPort() {
        return config().dns().port();
    }

    /** The directory of the server; its state is in {@code roster-data}. */
    public Path directory() {
        return directory;
    }

    /** A builder of SDK clients of this server. Their calls do not time out on a busy machine. */
    public RosterClientBuilder client() {
        return RosterClient.builder().servers("127.0.0.1:" + grpcPort()).timeout(Timeouts.EVENT);
    }

    /**
     * Registers a persistent instance and removes it. The first one opens the durable log. If the machine is busy with other programs,
     * this takes longer than a Nacos client waits for an answer.
     */
    TestServer openLog() {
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

    /** Whether this member of a cluster is connected to so many others; see {@link MemberProbe#isConnectedTo}. */
    boolean isConnectedTo(int members) {
        return new MemberProbe(config()).isConnectedTo(members);
    }

    /** The settings of the server; at least its address, its main and DNS ports, its certificate and its users. */
    abstract ServerConfig config();

    /**
     * Stops the server gracefully, and waits until it has saved its state and freed its ports.
     *
     * @return the exit code of a process; 0 for a server in this JVM
     */
    public abstract int stop() throws InterruptedException;

    /** Ends the server quickly. It may not save its state. */
    @Override
    public abstract void close();
}
