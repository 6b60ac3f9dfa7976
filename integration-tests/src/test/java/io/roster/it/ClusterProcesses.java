// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The members of one cluster, as separate processes. Used by one thread. */
public final class ClusterProcesses implements AutoCloseable {

    private final List<Integer> ports = new ArrayList<>();
    private final List<Integer> clusterPorts = new ArrayList<>();
    private final List<RosterProcess> servers = new ArrayList<>();
    private final Map<String, String> environment;
    private final String[] settings;
    private final @Nullable MemberLinks links;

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
        this.settings = settings;
        for (int i = 0; i < size; i++) {
            ports.add(RosterProcess.freePorts());
            clusterPorts.add(RosterProcess.freePorts());
        }
        this.links = hasLinks ? new MemberLinks(clusterPorts) : null;
        for (int i = 0; i < size; i++) {
            servers.add(start(i, Map.of()));
        }
        await().atMost(Timeouts.PROCESS).until(() -> servers.stream().allMatch(this::isConnected));
    }

    private RosterProcess start(int i, Map<String, String> own, String... more) {
        List<String> options = new ArrayList<>(List.of(
                "--cluster-port=" + clusterPorts.get(i), "--cluster-advertise=127.0.0.1", "--startup-grace=2000"));
        options.addAll(List.of(settings));
        options.addAll(List.of(more));
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(own);
        if (links != null) {
            variables.putAll(RosterProcess.withHosts(links.hosts(i)));
        }
        options.add("--cluster-members="
                + (links != null
                        ? links.members()
                        : clusterPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","))));
        return RosterProcess.startOn(ports.get(i), variables, options.toArray(String[]::new));
    }

    /** The connections between the members. */
    MemberLinks links() {
        return Objects.requireNonNull(links, "this cluster was started without links");
    }

    private boolean isConnected(RosterProcess server) {
        return connectedTo(ports.size() - 1).test(server);
    }

    /** Whether a server has connected to so many others. */
    static Predicate<RosterProcess> connectedTo(int others) {
        return server -> server.output().stream()
                        .filter(line -> line.contains("is connected: its registrations are complete"))
                        .count()
                >= others;
    }

    /** The main ports of the members. */
    public List<Integer> ports() {
        return ports;
    }

    /** The port on which a member accepts the others. */
    int clusterPort(int i) {
        return clusterPorts.get(i);
    }

    public RosterProcess server(int i) {
        return servers.get(i);
    }

    public void kill(int i) throws InterruptedException {
        servers.get(i).kill();
    }

    /** Sends SIGSTOP: the process does nothing, but its connections stay open. */
    void pause(int i) throws Exception {
        signal("-STOP", i);
    }

    void resume(int i) throws Exception {
        signal("-CONT", i);
    }

    private void signal(String signal, int i) throws Exception {
        new ProcessBuilder("kill", signal, Long.toString(servers.get(i).pid()))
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
        servers.set(i, start(i, own, more));
    }

    /** Deletes everything that a member has saved. It must have ended. */
    void loseData(int i) throws IOException {
        Path data = servers.get(i).directory().resolve("roster-data");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() {
        servers.forEach(RosterProcess::close);
        if (links != null) {
            links.close();
        }
    }
}
