// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The members of one cluster, each a {@link TestServer}. A test that sends signals or disturbs the network uses
 * {@link ClusterProcesses}. Used by one thread.
 */
public final class TestCluster implements AutoCloseable {

    /** Starts one member and waits until it serves. Thread: any. */
    interface Starter {
        TestServer start(int member, int port, String... options);
    }

    private final List<Integer> ports;
    private final List<Integer> clusterPorts;
    private final List<String> settings = new ArrayList<>();
    private final List<TestServer> servers = new ArrayList<>();

    /**
     * Starts all members side by side and waits until they are connected.
     *
     * @param members the value of {@code --cluster-members}
     */
    TestCluster(List<Integer> clusterPorts, String members, Starter starter, String... options) {
        this.ports = freePorts(clusterPorts.size());
        this.clusterPorts = clusterPorts;
        settings.addAll(
                List.of("--cluster-members=" + members, "--cluster-advertise=127.0.0.1", "--startup-grace=2000"));
        settings.addAll(List.of(options));
        List<CompletableFuture<TestServer>> starts = IntStream.range(0, ports.size())
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> starter.start(i, ports.get(i), options(i)),
                        task -> new Thread(task, "start of member " + i).start()))
                .toList();
        try {
            starts.forEach(start -> servers.add(start.join()));
            await("all members are connected")
                    .atMost(Timeouts.PROCESS)
                    .until(() -> servers.stream().allMatch(server -> server.isConnectedTo(ports.size() - 1)));
        } catch (RuntimeException failure) {
            starts.forEach(start -> start.thenAccept(TestServer::close)
                    .exceptionally(notStarted -> null)
                    .join());
            throw failure;
        }
    }

    /**
     * Starts all members side by side and waits until they are connected.
     *
     * @param options the options of all members
     */
    public static TestCluster start(int size, String... options) {
        List<Integer> clusterPorts = freePorts(size);
        return new TestCluster(
                clusterPorts, addresses(clusterPorts), (member, port, all) -> TestServer.startOn(port, all), options);
    }

    static List<Integer> freePorts(int count) {
        return Stream.generate(TestServer::freePorts).limit(count).toList();
    }

    /** These ports of this machine, with commas. */
    static String addresses(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** The main ports of the members. */
    public List<Integer> ports() {
        return ports;
    }

    /** The port on which a member accepts the others. */
    int clusterPort(int i) {
        return clusterPorts.get(i);
    }

    public TestServer server(int i) {
        return servers.get(i);
    }

    /** Starts a member that has stopped. Returns when it serves clients. */
    public void restart(int i) {
        restart(i, (member, port, options) -> TestServer.startOn(port, options));
    }

    void restart(int i, Starter starter, String... more) {
        servers.set(i, starter.start(i, ports.get(i), options(i, more)));
    }

    private String[] options(int i, String... more) {
        List<String> options = new ArrayList<>(List.of("--cluster-port=" + clusterPorts.get(i)));
        options.addAll(settings);
        options.addAll(List.of(more));
        return options.toArray(String[]::new);
    }

    @Override
    public void close() {
        servers.forEach(TestServer::close);
    }
}
