// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link TestCluster} of processes, which a test can kill, pause and disconnect. Used by one thread. */
public final class ClusterProcesses implements AutoCloseable {

    private final Map<String, String> environment;
    private final @Nullable MemberLinks links;
    private final TestCluster cluster;

    /**
     * Starts all members and waits until they are connected.
     *
     * @param settings the settings of all members, each as one argument
     */
    public ClusterProcesses(int size, String... settings) {
        this(size, false, settings);
    }

    /**
     * Starts all members and waits until they are connected.
     *
     * @param hasLinks whether {@link #links} can disturb the connections between them
     */
    public ClusterProcesses(int size, boolean hasLinks, String... settings) {
        this(size, hasLinks, Map.of(), settings);
    }

    /**
     * Starts all members and waits until they are connected.
     *
     * @param environment environment variables of all members
     */
    public ClusterProcesses(int size, boolean hasLinks, Map<String, String> environment, String... settings) {
        this.environment = environment;
        List<Integer> clusterPorts = TestCluster.freePorts(size);
        links = hasLinks ? new MemberLinks(clusterPorts) : null;
        String members = links != null ? links.members() : TestCluster.addresses(clusterPorts);
        cluster = new TestCluster(clusterPorts, members, starter(Map.of()), settings);
    }

    private TestCluster.Starter starter(Map<String, String> own) {
        return (member, port, options) -> {
            Map<String, String> variables = new HashMap<>(environment);
            variables.putAll(own);
            if (links != null) {
                variables.putAll(RosterProcess.withHosts(links.hosts(member)));
            }
            return RosterProcess.startOn(port, variables, options);
        };
    }

    /** The connections between the members. */
    MemberLinks links() {
        return Objects.requireNonNull(links, "this cluster was started without links");
    }

    /** Whether a server is connected to so many others. */
    static Predicate<RosterProcess> connectedTo(int others) {
        return server -> server.isConnectedTo(others);
    }

    /** The main ports of the members. */
    public List<Integer> ports() {
        return cluster.ports();
    }

    /** The port on which a member accepts the others. */
    int clusterPort(int i) {
        return cluster.clusterPort(i);
    }

    public RosterProcess server(int i) {
        return (RosterProcess) cluster.server(i);
    }

    public void kill(int i) throws InterruptedException {
        server(i).kill();
    }

    /** Sends SIGSTOP: the process does nothing, but its connections stay open. */
    void pause(int i) throws Exception {
        signal("-STOP", i);
    }

    void resume(int i) throws Exception {
        signal("-CONT", i);
    }

    private void signal(String signal, int i) throws Exception {
        new ProcessBuilder("kill", signal, Long.toString(server(i).pid()))
                .start()
                .waitFor();
    }

    /** Starts a member that has ended. Returns when it serves clients. */
    public void restart(int i) {
        restart(i, Map.of());
    }

    /**
     * Starts a member that has ended. Returns when it serves clients.
     *
     * @param own environment variables of this run of the member
     * @param more settings of this run besides those of all members
     */
    public void restart(int i, Map<String, String> own, String... more) {
        cluster.restart(i, starter(own), more);
    }

    /** Deletes everything that a member has saved. It must have ended. */
    void loseData(int i) throws IOException {
        Path data = server(i).directory().resolve("roster-data");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() {
        cluster.close();
        if (links != null) {
            links.close();
        }
    }
}
