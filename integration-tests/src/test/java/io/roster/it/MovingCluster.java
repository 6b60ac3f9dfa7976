// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.OperatorGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three servers that know each other by name and get a new address at each start, as pods do. Clients reach them at addresses
 * that stay, as through a service of Kubernetes. Used by one thread.
 */
final class MovingCluster implements AutoCloseable {

    static final int SIZE = 3;

    private final Path folder;
    private final Map<String, String> environment;
    private final List<String> settings;
    private final int clusterPort = RosterProcess.freePorts();
    private final int[] starts = new int[SIZE];
    private final List<RosterProcess> servers = new ArrayList<>();

    MovingCluster(Path folder, Map<String, String> environment, String... settings) throws IOException {
        this.folder = folder;
        this.environment = environment;
        this.settings = List.of(settings);
        for (int i = 0; i < SIZE; i++) {
            updateDns(i);
        }
        for (int i = 0; i < SIZE; i++) {
            servers.add(start(i, RosterProcess.freePorts()));
        }
        await().atMost(Timeouts.PROCESS).until(() -> servers.stream().allMatch(ClusterProcesses.connectedTo(SIZE - 1)));
    }

    private String address(int i) {
        return "127." + (3 + i) + '.' + starts[i] % 256 + ".1";
    }

    private static String name(int i) {
        return "roster-" + i + ".test";
    }

    /** Lets a server find the present addresses of all. */
    private void updateDns(int server) throws IOException {
        List<String> lines = new ArrayList<>(
                List.of("127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName()));
        IntStream.range(0, SIZE).forEach(i -> lines.add(address(i) + ' ' + name(i)));
        Files.move(Files.write(folder.resolve("next"), lines), hosts(server), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path hosts(int server) {
        return folder.resolve("hosts-" + server);
    }

    private RosterProcess start(int i, int port) {
        List<String> options = new ArrayList<>(List.of(
                "--cluster-bind=" + address(i),
                "--cluster-port=" + clusterPort,
                "--cluster-advertise=127.0.0.1",
                "--cluster-members="
                        + IntStream.range(0, SIZE)
                                .mapToObj(each -> name(each) + ':' + clusterPort)
                                .collect(Collectors.joining(","))));
        options.addAll(settings);
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(RosterProcess.withHosts(hosts(i)));
        return RosterProcess.startOn(port, variables, options.toArray(String[]::new));
    }

    RosterProcess server(int i) {
        return servers.get(i);
    }

    /** Creates the Raft log, and waits until all servers vote: only then can one stop without a loss of the quorum. */
    void openLog() {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", server(0).openLog().grpcPort(), InsecureChannelCredentials.create())
                .build();
        try {
            await().atMost(Timeouts.PROCESS)
                    .until(() -> OperatorGrpc.newBlockingStub(channel)
                                    .listMembers(ListMembersRequest.getDefaultInstance())
                                    .getDurableLog()
                                    .getVotersCount()
                            == SIZE);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Starts a server that has ended at another address. For the others, its name still has the old one. */
    void restartUnnoticed(int i) throws IOException {
        starts[i]++;
        updateDns(i);
        servers.set(i, start(i, server(i).port()));
    }

    /** Starts a server that has ended at another address, and waits until it is connected. */
    void restart(int i) throws IOException {
        restartUnnoticed(i);
        for (int other = 0; other < SIZE; other++) {
            updateDns(other);
        }
        await().atMost(Timeouts.PROCESS)
                .until(() -> ClusterProcesses.connectedTo(SIZE - 1).test(server(i)));
    }

    /** The addresses of the main ports, with commas. */
    String addresses() {
        return servers.stream().map(server -> "127.0.0.1:" + server.port()).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        servers.forEach(RosterProcess::close);
    }
}
