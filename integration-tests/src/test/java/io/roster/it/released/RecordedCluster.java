// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/**
 * The three members whose data directories a release records, with users and the Eureka API. A Raft log stores the
 * addresses of its members, so these have fixed names, which each run resolves to loopback addresses of its own. Used by
 * one thread.
 */
final class RecordedCluster implements AutoCloseable {
    static final String ARCHIVE = "cluster.zip";
    static final String BACKUP = "cluster.backup";

    /** The time of the recording, and what its clients were given. */
    static final String FACTS = "cluster.properties";

    static final List<String> MEMBERS = List.of("member-0.test:7848", "member-1.test:7848", "member-2.test:7848");

    /** A member that only the Raft log names. It never runs. */
    static final String ADDED_MEMBER = "member-3.test:7848";

    private final Path folder;
    private final String network;
    private final Map<Integer, RosterProcess> servers = new ConcurrentSkipListMap<>();
    private final List<TextClient> clients = new ArrayList<>();

    /** @param folder holds the users file and the data directories */
    RecordedCluster(Path folder) {
        this.folder = folder;
        int unique = RosterProcess.freePorts();
        this.network = "127." + unique / 256 + '.' + unique % 256 + '.';
    }

    /** Returns when each member has confirmed its data with a quorum. */
    void start(ReleasedState state, Map<String, String> variables) throws IOException {
        Map<String, String> environment = new HashMap<>(variables);
        environment.putAll(RosterProcess.withHosts(writeHosts()));
        List<CompletableFuture<RosterProcess>> starts = IntStream.range(0, MEMBERS.size())
                .mapToObj(member -> CompletableFuture.supplyAsync(
                        () -> startMember(member, environment), task -> new Thread(task).start()))
                .toList();
        CompletableFuture.allOf(starts.toArray(CompletableFuture<?>[]::new)).join();
        for (RosterProcess server : servers()) {
            TextClient client = new TextClient(server.port(), server.grpcPort(), state.messages());
            client.useToken(ReleasedState.TOKEN);
            clients.add(client);
            await().atMost(Timeouts.PROCESS).untilAsserted(() -> client.require("GET /health/quorum"));
        }
    }

    RosterProcess startAlone(int member) throws IOException {
        return startMember(member, RosterProcess.withHosts(writeHosts()));
    }

    private Path writeHosts() throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName());
        for (int member = 0; member <= MEMBERS.size(); member++) {
            lines.add(network + (member + 1) + " member-" + member + ".test");
        }
        return Files.write(folder.resolveSibling("hosts"), lines);
    }

    private RosterProcess startMember(int member, Map<String, String> environment) {
        RosterProcess server = RosterProcess.startOn(
                RosterProcess.freePorts(),
                environment,
                "--data-dir=" + data(member),
                "--users=" + folder.resolve(ReleasedState.USERS),
                "--token-key=" + folder.resolve("token.key"),
                "--token-lifetime=24h",
                "--eureka-namespace=public",
                "--cluster-members=" + String.join(",", MEMBERS),
                "--cluster-bind=" + network + (member + 1),
                "--cluster-port=7848",
                "--cluster-advertise=127.0.0.1");
        servers.put(member, server);
        return server;
    }

    Path data(int member) {
        return folder.resolve("member-" + member);
    }

    /** In the order of the members. */
    List<RosterProcess> servers() {
        return List.copyOf(servers.values());
    }

    /** An operator's client for each of the {@link #servers}. */
    List<TextClient> clients() {
        return clients;
    }

    @Override
    public void close() {
        clients.forEach(TextClient::close);
        servers.values().forEach(RosterProcess::close);
    }
}
