// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.MemberCalls;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Servers that start with a released version and are replaced by today's. Several form a cluster. Used by one thread. */
final class UpgradedServers implements AutoCloseable {

    private final Path folder;
    private final List<String> settings;
    private final List<Server> servers = new ArrayList<>();
    private final Map<Server, RosterProcess> processes = new ConcurrentHashMap<>();
    private final Map<Server, TextClient> clients = new HashMap<>();
    private Collection<FileDescriptor> messages = ReleasedMessagesTest.today();

    private record Server(int port, int clusterPort, Path data, Path members) {}

    /** @param settings options for the servers of all versions */
    UpgradedServers(Path folder, String... settings) {
        this.settings = List.of(settings);
        this.folder = folder;
    }

    /** Starts the released servers, all with the same {@code token.key}. The last one will create the Raft log. */
    void start(ReleasedState state, int count) throws IOException {
        assertThat(state.server())
                .as(".ci/run builds the released servers; it needs a clone with the whole history")
                .exists();
        for (int i = 0; i < count; i++) {
            servers.add(new Server(
                    RosterProcess.freePorts(),
                    RosterProcess.freePorts(),
                    folder.resolve("data-" + i),
                    folder.resolve("members-" + i)));
        }
        servers.sort(Comparator.comparing(Server::clusterPort).reversed());
        for (Server server : servers) {
            Files.writeString(Files.createDirectories(server.data()).resolve("token.key"), "A".repeat(43) + '=');
            Files.write(
                    server.members(),
                    IntStream.range(0, count).mapToObj(this::name).toList());
        }
        run(servers, released(state));
        awaitConnections();
    }

    /** Replaces a server by today's, as upgrading.md says. */
    void upgrade(int server) throws InterruptedException {
        stop(List.of(servers.get(server)));
        run(List.of(servers.get(server)), Map.of());
        awaitConnections();
    }

    /** Stops all servers, and starts today's in their place. */
    void upgradeAll() throws InterruptedException {
        stop(servers);
        run(servers, Map.of());
        awaitConnections();
    }

    /** Stops a server and starts it with a released version. */
    void replace(int server, ReleasedState state) throws InterruptedException {
        stop(List.of(servers.get(server)));
        run(List.of(servers.get(server)), released(state));
    }

    /**
     * Starts a stopped server with a release that the others reject, and gives it time to start. It need not finish: the
     * others accept it until they know its version, and it waits five minutes for a copy that they have cut off.
     */
    void startRejected(int server, ReleasedState state) throws InterruptedException {
        Server old = servers.get(server);
        RosterProcess process = RosterProcess.launchOn(old.port(), released(state), options(old));
        processes.put(old, process);
        long deadline = System.nanoTime() + Timeouts.EVENT.toNanos();
        while (!process.isServing() && System.nanoTime() - deadline < 0) {
            Thread.sleep(50);
        }
    }

    /** Stops all servers, and starts today's in the place of all but the last. */
    void upgradeAllButTheLast() throws InterruptedException {
        stop(servers);
        run(servers.subList(0, size() - 1), Map.of());
    }

    /** Returns to a released version with the backup of the first server, by the commands of the manual. */
    void goBack(ReleasedState state) throws Exception {
        List<String> steps = new ArrayList<>(Runbook.steps("Downgrade"));
        // The page says who skips these.
        steps.removeIf(step -> step.contains("roster restore") && !state.hasBackup());
        steps.removeIf(step -> step.contains("registry.before-upgrade") && size() > 1);
        new Runbook(withVersion(state), state.server(), folder).follow(steps, 0);
    }

    private Runbook.Servers withVersion(ReleasedState state) {
        return new Runbook.Servers() {
            @Override
            public List<Integer> ports() {
                return servers.stream().map(Server::port).toList();
            }

            @Override
            public Path data(int server) {
                return servers.get(server).data();
            }

            @Override
            public void stop(List<Integer> some) throws InterruptedException {
                UpgradedServers.this.stop(some.stream().map(servers::get).toList());
            }

            @Override
            public void start(List<Integer> some) {
                run(some.stream().map(servers::get).toList(), released(state));
            }
        };
    }

    /** Stops the last server for good. */
    void stopLast() throws InterruptedException {
        stop(List.of(servers.remove(size() - 1)));
    }

    int size() {
        return servers.size();
    }

    String name(int server) {
        return "127.0.0.1:" + servers.get(server).clusterPort();
    }

    int port(int server) {
        return servers.get(server).port();
    }

    List<String> grpcAddresses() {
        return servers.stream()
                .map(server -> "127.0.0.1:" + (server.port() + 1_000))
                .toList();
    }

    Path data(int server) {
        return servers.get(server).data();
    }

    List<String> output(int server) {
        return process(servers.get(server)).output();
    }

    /** From now on, the clients know only these messages. At first they know today's. */
    void useMessages(Collection<FileDescriptor> known) {
        closeClients();
        messages = known;
    }

    TextClient client(int server) {
        return clients.computeIfAbsent(
                servers.get(server), each -> new TextClient(each.port(), each.port() + 1_000, messages));
    }

    private static Map<String, String> released(ReleasedState state) {
        return Map.of(RosterProcess.SERVER_JAR, state.server().toString());
    }

    private RosterProcess process(Server server) {
        return Objects.requireNonNull(processes.get(server));
    }

    /** Starts servers at the same time. */
    private void run(List<Server> some, Map<String, String> environment) {
        CompletableFuture.allOf(some.stream()
                        .map(server -> CompletableFuture.runAsync(
                                () -> run(server, environment), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private void run(Server server, Map<String, String> environment) {
        processes.put(server, RosterProcess.startOn(server.port(), environment, options(server)));
    }

    private String[] options(Server server) {
        List<String> options = new ArrayList<>(List.of("--warm-start=true", "--data-dir=" + server.data()));
        options.addAll(settings);
        if (size() > 1) {
            options.add("--cluster-port=" + server.clusterPort());
            options.add("--cluster-members=file:" + server.members());
        }
        return options.toArray(String[]::new);
    }

    /** Stops servers at the same time. */
    private void stop(List<Server> some) throws InterruptedException {
        closeClients();
        some.forEach(server -> ProcessHandle.of(process(server).pid()).ifPresent(ProcessHandle::destroy));
        for (Server server : some) {
            process(server).exitCode();
        }
    }

    void awaitConnections() {
        for (int i = 0; size() > 1 && i < size(); i++) {
            process(servers.get(i)).awaitReady();
            try (MemberCalls calls = new MemberCalls(servers.get(i).port() + 1_000)) {
                await().atMost(Timeouts.PROCESS).until(calls::isConnectedToAll);
            }
        }
    }

    private void closeClients() {
        clients.values().forEach(TextClient::close);
        clients.clear();
    }

    @Override
    public void close() {
        closeClients();
        processes.values().forEach(RosterProcess::close);
    }
}
