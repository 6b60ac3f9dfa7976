// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The evening of the page "Move from Nacos", with real Nacos clients. Another Roster stands in for Nacos. */
@Tag("migration")
class MoveIT {
    private static final String THERE = "127.0.0.2";
    private static final String HERE = "127.0.0.3";

    private final String there = THERE + ':' + RosterProcess.freePorts();
    private final String here = HERE + ':' + RosterProcess.freePorts();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Set<String> living = new HashSet<>();

    @TempDir
    private Path folder;

    /** What a command has printed, and how it has ended. */
    private record Result(int code, String output) {}

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private void start(String address, String... more) {
        String[] parts = address.split(":", 2);
        opened.push(RosterProcess.startOn(
                Integer.parseInt(parts[1]),
                Stream.concat(Stream.of("--bind", parts[0], "--startup-grace", "0"), Stream.of(more))
                        .toArray(String[]::new)));
    }

    private RosterClient connect(String address) {
        RosterClient client = RosterClient.connect(address);
        opened.push(client);
        return client;
    }

    /** Starts a program that knows these servers, and waits until it has registered there. */
    private void live(NacosVersion version, String servers) {
        String ip = "127.0.1." + (living.size() + 1);
        living.add(ip);
        opened.push(NacosProgram.start(version, List.of("-Droster.ip=" + ip), servers, "living"));
        try (RosterClient reader = RosterClient.connect(there)) {
            await().atMost(Timeouts.PROCESS)
                    .ignoreExceptions()
                    .until(() -> ips(reader.selectInstances("orders", true)).contains(ip));
        }
    }

    private static Set<String> ips(Collection<Instance> instances) {
        return instances.stream().filter(Instance::healthy).map(Instance::ip).collect(Collectors.toSet());
    }

    /** Each list of one side from now on. */
    private List<Set<String>> watch(String address) {
        List<Set<String>> lists = new CopyOnWriteArrayList<>();
        connect(address).subscribe("orders", event -> lists.add(ips(event.instances())));
        await().atMost(Timeouts.PROCESS).until(() -> !lists.isEmpty());
        return lists;
    }

    private Result run(String command, Map<String, String> variables) throws IOException, InterruptedException {
        Map<String, String> all = new HashMap<>(Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "ROSTER_SERVER",
                here,
                "XDG_CONFIG_HOME",
                folder.toString()));
        all.putAll(variables);
        Process process = ServerProgram.process(
                        Stream.concat(
                                        Stream.of(ServerProgram.JAR
                                                .resolveSibling("roster")
                                                .toString()),
                                        Stream.of(command.split(" ", -1)))
                                .toList(),
                        all)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    private String ok(String command) throws IOException, InterruptedException {
        Result result = run(command, Map.of());
        assertThat(result.code()).as("%s: %s", command, result.output()).isZero();
        return result.output();
    }

    private void awaitStatus(String pattern) {
        await().atMost(Timeouts.PROCESS)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(ok("move status")).containsPattern(pattern));
    }

    @Test
    void clientsMoveOverAndBackAndNoListIsEverShorter() throws Exception {
        start(there);
        for (NacosVersion version : NacosVersion.overGrpc()) {
            live(version, there + ',' + here);
        }
        int count = living.size();
        start(here);
        assertThat(ok("move status")).contains("There is no migration");
        assertThat(ok("move check nacos://" + there))
                .containsPattern("public +1 +" + count + " +0")
                .contains("Nacos-Java-Client:v3.2.1", "Next: roster migrate start");
        ok("move start --history");
        awaitStatus("1 service and 0 configurations equal, 0 differ for .*; " + count
                + " clients in the source, 0 in Roster");
        List<List<Set<String>>> lists = List.of(watch(there), watch(here));
        assertThat(run("move finish", Map.of()).output()).contains("would no longer find each other");

        assertThat(ok("move clients --service orders"))
                .contains("Asked " + count + " of " + count + " clients to switch to Roster.");
        awaitStatus("public +1 +0 +0 +0 +" + count);

        assertThat(ok("move back"))
                .contains("Asked " + count + " of " + count + " clients to switch back to the source");
        awaitStatus("public +1 +0 +0 +" + count + " +0");
        assertThat(ok("move clients --all --json")).contains("\"asked\":" + count);
        awaitStatus("public +1 +0 +0 +0 +" + count);

        assertThat(lists.stream().flatMap(List::stream)).containsOnly(living);
        assertThat(ok("move finish --force")).contains("The migration is finished");
        assertThat(lists.get(1)).containsOnly(living);
    }

    @Test
    void aClientThatDoesNotKnowTheNewServerStaysAndIsNamed() throws Exception {
        start(there);
        live(NacosVersion.V3_2_1, there);
        start(here);
        ok("move check nacos://" + there);
        ok("move start");
        awaitStatus("0 differ for");
        List<Set<String>> lists = watch(here);

        Result result = run("move clients --all", Map.of());
        assertThat(result.code()).isOne();
        assertThat(result.output()).contains("1 did not switch (check that their server lists");
        assertThat(lists).containsOnly(living);
    }

    @Test
    void itStopsWhenAClientIsRefusedHere() throws Exception {
        start(there);
        live(NacosVersion.V3_2_1, there + ',' + here);
        live(NacosVersion.V2_5_1, there + ',' + here);
        String hash = Secured.command(Secured.PASSWORD + '\n', "hash-password").strip();
        start(
                here,
                "--users",
                Files.writeString(folder.resolve("users.json"), """
                {"users": [{"name": "admin", "password": "HASH", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.replace("HASH", hash))
                        .toString());
        Map<String, String> admin = Map.of("ROSTER_USER", "admin", "ROSTER_PASSWORD", Secured.PASSWORD);
        assertThat(run("move check nacos://" + there, admin).output())
                .contains(
                        "Roster requires a login, but the clients of the source may have no credentials", "anonymous");
        run("move start", admin);
        await().atMost(Timeouts.PROCESS)
                .pollInSameThread()
                .until(() -> run("move status", admin).code() == 0);
        List<Set<String>> lists = watch(there);

        Result result = run("move clients --all", admin);
        assertThat(result.code()).isOne();
        assertThat(result.output()).contains("Asked 1 of 2 clients to switch to Roster; stopped: Roster has rejected");
        await().atMost(Timeouts.PROCESS)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(run("move status", admin).output())
                        .contains("clients in the source, 0 in Roster")
                        .containsPattern("public +1 +0 +0 +2 +0"));
        assertThat(lists).containsOnly(living);
    }
}
