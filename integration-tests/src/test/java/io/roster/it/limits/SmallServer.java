// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import com.sun.tools.attach.VirtualMachine;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** The real server with a small heap, 256 MB by default, and authentication, and what it has used so far. */
final class SmallServer implements AutoCloseable {

    static final ApiToken READER = ApiToken.random();
    static final ApiToken WRITER = ApiToken.random();
    static final ApiToken OPERATOR = ApiToken.random();

    private final int port = RosterProcess.freePorts();
    private final RosterProcess process;
    private final JMXConnector management;

    /** A server that reads gigabytes, so that the optimizing compiler pays. */
    SmallServer(Path users) throws Exception {
        this(users, 4);
    }

    SmallServer(Path users, int compilerLevel) throws Exception {
        this(users, "-Xms256m -XX:TieredStopAtLevel=" + compilerLevel);
    }

    @SuppressWarnings("BanJNDI") // Connects only to the process that it has started.
    SmallServer(Path users, String jvmOptions, String... settings) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(
                "--users",
                users.toString(),
                "--eureka-namespace=public",
                "--startup-grace",
                "0",
                "--checked-networks",
                "127.0.0.0/8"));
        arguments.addAll(List.of(settings));
        // The variable overrides the command line. The server gets as many loops as its heap allows on a large machine.
        process = RosterProcess.startOn(
                port,
                Map.of(
                        "_JAVA_OPTIONS",
                        jvmOptions + " -XX:ActiveProcessorCount=8 -Djava.rmi.server.hostname=127.0.0.1",
                        ServerProgram.EVENT_LOOPS,
                        "0"),
                arguments.toArray(String[]::new));
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(process.pid()));
            management = JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()));
            machine.detach();
        } catch (Exception failure) {
            process.close();
            throw failure;
        }
    }

    /** Writes a users file with all tokens. */
    static Path users(Path folder) throws IOException {
        return Files.writeString(
                folder.resolve("users.json"), """
                {"tokens": [
                  {"name": "reader", "sha256": "%s", "grants": [{"role": "read", "namespace": "*"}]},
                  {"name": "writer", "sha256": "%s", "grants": [{"role": "write", "namespace": "*"}]},
                  {"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}
                ]}
                """.formatted(READER.sha256(), WRITER.sha256(), OPERATOR.sha256()));
    }

    /** The main port. */
    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    HttpPort http() {
        return new HttpPort(port);
    }

    GrpcPort connect() {
        return new GrpcPort(port + 1_000);
    }

    long allocatedBytes() throws IOException {
        try {
            return (Long) management
                    .getMBeanServerConnection()
                    .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
        } catch (JMException failure) {
            throw new IllegalStateException("needs Java 17.0.9 or later", failure);
        }
    }

    /** The heap in use after a full collection. */
    long liveHeapBytes() throws IOException {
        MemoryMXBean memory =
                ManagementFactory.getPlatformMXBean(management.getMBeanServerConnection(), MemoryMXBean.class);
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    /** The value of each series, by its name with the labels. */
    Map<String, Double> metrics() throws IOException {
        URLConnection request =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openConnection();
        request.setRequestProperty("Authorization", "Bearer " + OPERATOR.secret());
        try (InputStream body = request.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("roster_"))
                    .collect(Collectors.toMap(
                            line -> line.substring(0, line.lastIndexOf(' ')),
                            line -> Double.valueOf(line.substring(line.lastIndexOf(' ')))));
        }
    }

    Duration cpuTime() throws IOException {
        return ProcessHandle.of(process.pid())
                .flatMap(running -> running.info().totalCpuDuration())
                .orElseThrow(() -> new IOException("the server has stopped"));
    }

    /** The last lines that the server has printed. */
    List<String> output() {
        List<String> all = process.output();
        return all.subList(Math.max(0, all.size() - 10), all.size());
    }

    /** Whether it has closed a connection that took too long to read while the memory for responses was used up. */
    boolean hasClosedSlowConsumer() {
        return process.output().stream()
                .anyMatch(line -> line.contains("connections closed because of unread responses"));
    }

    /** The errors that the server has printed. */
    List<String> errors() {
        return process.output().stream()
                .filter(line ->
                        line.contains(" ERROR ") || line.contains("MemoryError") || line.contains("out of memory"))
                .toList();
    }

    @Override
    public void close() throws IOException {
        try (process) {
            management.close();
        }
    }
}
