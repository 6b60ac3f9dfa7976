// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.MemberCalls;
import io.roster.it.RosterProcess;
import io.roster.it.Timeouts;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Servers that start with a released version and are replaced by today's. Several form a cluster. Used by one thread. */
final class UpgradedServers implements AutoCloseable {

    private final Path folder;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Integer> clusterPorts = new ArrayList<>();
    private final List<RosterProcess> processes = new ArrayList<>();

    UpgradedServers(Path folder) {
        this.folder = folder;
    }

    /** Starts the released servers, all with the same {@code token.key}. */
    void start(ReleasedState state, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            ports.add(RosterProcess.freePorts());
            clusterPorts.add(RosterProcess.freePorts());
        }
        // By their names, the last server creates the log, and in a cluster of four the first one has no vote.
        clusterPorts.sort(Comparator.reverseOrder());
        for (int i = 0; i < count; i++) {
            Files.writeString(Files.createDirectories(data(i)).resolve("token.key"), "A".repeat(43) + '=');
            Files.write(
                    members(i), IntStream.range(0, count).mapToObj(this::name).toList());
            processes.add(run(i, Map.of(RosterProcess.SERVER_JAR, state.server().toString())));
        }
        awaitConnections();
    }

    /** Replaces a server by today's, as upgrading.md says. */
    void upgrade(int server) throws InterruptedException {
        processes.get(server).stop();
        processes.set(server, run(server, Map.of()));
        awaitConnections();
    }

    /** Returns to a released version with the backup of the first server, as upgrading.md says. */
    void goBack(ReleasedState state) throws IOException, InterruptedException {
        Map<String, String> released =
                Map.of(RosterProcess.SERVER_JAR, state.server().toString());
        for (int i = 0; i < size(); i++) {
            processes.get(i).stop();
            Path aside = Files.move(data(i), folder.resolve("new-data-" + i));
            Files.copy(
                    aside.resolve("token.key"), Files.createDirectory(data(i)).resolve("token.key"));
        }
        String backup = folder.resolve("new-data-0/before-upgrade.backup").toString();
        try (RosterProcess restore = RosterProcess.run(released, "restore", backup, "--data-dir=" + data(0))) {
            assertThat(restore.exitCode()).as("%s", restore.output()).isZero();
        }
        for (int i = 0; i < size(); i++) {
            processes.set(i, run(i, released));
        }
    }

    /** Stops the last server for good. */
    void stopLast() throws InterruptedException {
        processes.remove(size() - 1).stop();
    }

    int size() {
        return processes.size();
    }

    String name(int server) {
        return "127.0.0.1:" + clusterPorts.get(server);
    }

    String grpcAddress(int server) {
        return "127.0.0.1:" + (ports.get(server) + 1_000);
    }

    Path data(int server) {
        return folder.resolve("data-" + server);
    }

    List<String> output(int server) {
        return processes.get(server).output();
    }

    /** Sends a request as {@link TextClient} does, with today's messages. */
    Answer call(int server, String request) throws IOException, InterruptedException {
        try (TextClient client = new TextClient(
                ports.get(server),
                ports.get(server) + 1_000,
                List.of(
                        Hello.getDescriptor().getFile(),
                        Member.getDescriptor().getFile(),
                        Configuration.getDescriptor().getFile()))) {
            return client.call(request);
        }
    }

    private Path members(int server) {
        return folder.resolve("members-" + server);
    }

    private RosterProcess run(int server, Map<String, String> environment) {
        List<String> options = new ArrayList<>(List.of("--warm-start=true", "--data-dir=" + data(server)));
        if (ports.size() > 1) {
            options.add("--cluster-port=" + clusterPorts.get(server));
            options.add("--cluster-members=file:" + members(server));
        }
        return RosterProcess.startOn(ports.get(server), environment, options.toArray(String[]::new));
    }

    private void awaitConnections() {
        for (int i = 0; size() > 1 && i < size(); i++) {
            try (MemberCalls calls = new MemberCalls(ports.get(i) + 1_000)) {
                await().atMost(Timeouts.PROCESS).until(calls::isConnectedToAll);
            }
        }
    }

    @Override
    public void close() {
        processes.forEach(RosterProcess::close);
    }
}
