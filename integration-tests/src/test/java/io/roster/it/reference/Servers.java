// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.graph.Traverser;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.RosterProcess;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The three servers, numbered from 0, with authentication on. Used by one thread. */
final class Servers {

    /** The password of the users admin, prod and test. */
    static final String PASSWORD = "secret";

    /** An operator's token, which spares the fixture's own calls the cost of a login. */
    static final String TOKEN = "roster_reference-deployment";

    static final String TOKEN_KEY = "A".repeat(44);

    private static final String SECRET_KEY = "c2VhbHMgaW4gdGhlIHJlZmVyZW5jZSBzaXRlIG9ubHk=";
    private static final int SIZE = 3;

    private static final String USERS = """
            {
              "users": [
                {"name": "admin", "password": "%1$s", "grants": [{"role": "operate", "namespace": "*"}]},
                {"name": "prod", "password": "%1$s", "grants": [{"role": "write", "namespace": "prod"}]},
                {"name": "test", "password": "%1$s", "grants": [{"role": "write", "namespace": "test", "secrets": true}]}
              ],
              "tokens": [{"name": "fixture", "sha256": "%2$s", "grants": [{"role": "operate", "namespace": "*"}]}]
            }
            """;

    private final Path folder;
    private final List<String> options;
    private final Path users;
    private final String localUsers;
    private final Path key;
    private final Path secretKeys;
    private final List<Integer> ports = freePorts();
    private final List<Integer> clusterPorts = freePorts();
    private final List<Api> apis = ports.stream().map(Api::new).toList();
    private final Map<Integer, RosterProcess> processes = new TreeMap<>();

    /** Starts nothing yet. */
    Servers(Path folder, List<String> options) throws Exception {
        this.folder = folder;
        this.options = options;
        String passwordHash = Secured.command(PASSWORD + '\n', "hash-password").strip();
        byte[] tokenHash = MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(StandardCharsets.UTF_8));
        localUsers = USERS.formatted(passwordHash, HexFormat.of().formatHex(tokenHash));
        users = Files.writeString(folder.resolve("users.json"), localUsers);
        secretKeys = Files.writeString(folder.resolve("secret.keys"), SECRET_KEY);
        key = Files.writeString(folder.resolve("token.key"), TOKEN_KEY);
    }

    /** The main ports. */
    List<Integer> ports() {
        return ports;
    }

    List<Integer> running() {
        return List.copyOf(processes.keySet());
    }

    /** One server, without a proxy. */
    Api api(int server) {
        return apis.get(server);
    }

    RosterProcess process(int server) {
        return Objects.requireNonNull(processes.get(server), "this server is down");
    }

    /** Replaces the issuers in the users file, and waits until all running servers have read it. */
    void setIssuers(String... entries) throws IOException {
        List<Long> before = running().stream().map(this::usersFileReloads).toList();
        String text = "{\"issuers\": [" + String.join(",", entries) + "]," + localUsers.substring(1);
        Files.move(Files.writeString(folder.resolve("users.new"), text), users, StandardCopyOption.ATOMIC_MOVE);
        for (int i = 0; i < before.size(); i++) {
            int server = running().get(i);
            long reloads = before.get(i);
            Wait.until("the new users file on server " + server, () -> usersFileReloads(server) > reloads);
        }
    }

    /** The data files and logs of all servers that contain this ASCII text. */
    List<String> filesWith(String text) throws IOException {
        List<String> found = new ArrayList<>();
        for (int server : running()) {
            if (String.join("\n", process(server).output()).contains(text)) {
                found.add("the output of server " + server);
            }
            // Unlike Files.walk, this tolerates that a running server deletes files.
            Traverser<File> tree = com.google.common.io.Files.fileTraverser();
            for (File file : tree.breadthFirst(
                    List.of(dataDirectory(server).toFile(), log(server).toFile()))) {
                if (file.isFile() && contains(file.toPath(), text)) {
                    found.add(folder.relativize(file.toPath()).toString());
                }
            }
        }
        return found;
    }

    /** Sends SIGKILL and waits for the end of the process. */
    void kill(int server) throws InterruptedException, IOException {
        process(server).kill();
        onEnd(server);
    }

    /** Sends SIGTERM and waits for the end of the process. */
    void stop(int server) throws InterruptedException, IOException {
        process(server).stop();
        onEnd(server);
    }

    /** Starts a server that was killed or stopped, with its data, and waits until it is a full member again. */
    void start(int server) {
        assertThat(running()).as("the running servers").doesNotContain(server);
        launch(server);
        awaitReady();
    }

    /** Starts all servers that are down. */
    void startAll() {
        for (int server = 0; server < SIZE; server++) {
            if (!processes.containsKey(server)) {
                launch(server);
            }
        }
        awaitReady();
    }

    /** Waits until the running servers are ready, connected to each other, and past their startup grace. */
    void awaitReady() {
        for (int server : running()) {
            Api api = api(server);
            Wait.until("readiness of server " + server, api::isReady);
            Wait.untilAsserted(
                    "the members of server " + server,
                    () -> assertThat(api.list("Operator/ListMembers", "{}", "members"))
                            .filteredOn(member -> member.path("state").asText().equals("STATE_CONNECTED"))
                            .hasSize(running().size() - 1));
            Wait.until(
                    "the end of startup grace on server " + server,
                    () -> api.call("Operator/GetServer", "{}")
                                    .path("startupGraceMs")
                                    .asLong()
                            == 0);
        }
    }

    /** Kills all servers and starts them from a backup. As in the runbook, only the Raft logs are replaced. */
    void restore(Path backup) throws InterruptedException, IOException {
        close();
        Path former = Files.createTempDirectory(folder, "former-");
        for (int server = 0; server < SIZE; server++) {
            Files.move(dataDirectory(server).resolve("durable"), former.resolve("server-" + server));
        }
        try (RosterProcess command =
                RosterProcess.run(Map.of(), "restore", backup.toString(), "--data-dir=" + dataDirectory(0))) {
            assertThat(command.exitCode()).as("%s", command.output()).isZero();
        }
        startAll();
    }

    /** Kills the servers, and saves their logs. */
    void close() throws InterruptedException, IOException {
        for (int server : running()) {
            kill(server);
        }
    }

    private static List<Integer> freePorts() {
        return Stream.generate(RosterProcess::freePorts).limit(SIZE).toList();
    }

    private void launch(int server) {
        String members = clusterPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        Stream<String> standard = Stream.of(
                "--cluster-port=" + clusterPorts.get(server),
                "--cluster-members=" + members,
                "--cluster-advertise=" + LoadBalancer.IP,
                "--data-dir=" + dataDirectory(server),
                "--users=" + users,
                "--token-key=" + key,
                "--secret-keys=" + secretKeys,
                "--startup-grace=2000");
        processes.put(
                server,
                RosterProcess.startOn(
                        ports.get(server),
                        Stream.concat(standard, options.stream()).toArray(String[]::new)));
    }

    private Path dataDirectory(int server) {
        return folder.resolve("server-" + server);
    }

    private Path log(int server) {
        return folder.resolve("server-" + server + ".log");
    }

    private long usersFileReloads(int server) {
        return api(server)
                .list("Operator/ListAuditEvents", "{text: 'ReloadUsers'}", "events")
                .size();
    }

    private static boolean contains(Path file, String text) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
        } catch (NoSuchFileException deleted) {
            return false;
        }
    }

    private void onEnd(int server) throws IOException {
        Files.write(log(server), process(server).output(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        processes.remove(server);
    }
}
