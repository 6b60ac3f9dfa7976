// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.ExternalProgram;
import io.roster.it.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Released servers are replaced one after the other, while programs with each released SDK and with today's use them. */
@Tag("long")
@Isolated("no call may fail, and a durable change fails if the machine is too busy to write it within 5 s")
class RollingUpgradeIT {

    private static final int ATTEMPTS = 3;

    private final List<ExternalProgram> programs = new ArrayList<>();
    private UpgradedServers servers;

    static Stream<ReleasedState> withClusters() throws IOException {
        return ReleasedState.all().stream().filter(ReleasedState::hasBackup);
    }

    static Stream<ReleasedState> withoutClusters() throws IOException {
        return ReleasedState.all().stream().filter(state -> !state.hasBackup());
    }

    @BeforeEach
    void create(@TempDir Path folder) {
        servers = new UpgradedServers(folder);
    }

    @AfterEach
    void stop() {
        programs.forEach(ExternalProgram::close);
        servers.close();
    }

    @ParameterizedTest
    @MethodSource("withoutClusters")
    void aServerAloneIsReplaced(ReleasedState state) throws Exception {
        start(state, 1);
        startPrograms();
        upgrade(0);
    }

    @ParameterizedTest
    @MethodSource("withClusters")
    void threeServersAreReplacedAndGoBack(ReleasedState state) throws Exception {
        start(state, 3);
        createLog();

        upgradeCluster();

        programs.forEach(ExternalProgram::close);
        servers.goBack(state);
        String read = "GET /nacos/v1/cs/configs?group=G&dataId=";
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> assertThatItWorks(2, read + "first"));
        assertThat(servers.call(2, read + "all-new0").status()).isEqualTo("404");
    }

    @ParameterizedTest
    @MethodSource("withClusters")
    void threeServersAreReplacedAfterAFourthWasRemoved(ReleasedState state, @TempDir Path folder) throws Exception {
        // A server of 83492b7 that gets a vote may hang or refuse a change, so that one is replaced first.
        for (int attempt = 1; !startFourWithoutVoteOfFirst(state); attempt++) {
            assumeTrue(attempt < ATTEMPTS, "on a busy machine, the order of joining decides who has no vote");
            servers.close();
            servers = new UpgradedServers(folder.resolve("attempt-" + attempt));
        }
        assertThatItWorks(0, "roster.v1.Operator/RemoveMember {\"member\":\"" + servers.name(3) + "\"}");
        servers.stopLast();
        await().atMost(Timeouts.EVENT)
                .until(() -> !servers.call(1, "roster.v1.Operator/ListMembers {}")
                        .body()
                        .toString()
                        .contains('"' + servers.name(3) + '"'));
        upgradeCluster();
    }

    private void start(ReleasedState state, int count) throws IOException {
        assumeTrue(Files.exists(state.server()), "-Pfull builds the released servers from the Git history");
        servers.start(state, count);
    }

    private boolean startFourWithoutVoteOfFirst(ReleasedState state) throws IOException {
        start(state, 4);
        createLog();
        JsonNode log = await().atMost(Timeouts.PROCESS)
                .until(
                        () -> servers.call(3, "roster.v1.Operator/ListMembers {}")
                                .body()
                                .path("durableLog"),
                        view -> view.path("servers").size() == 4
                                && view.path("voters").size() == 3);
        return !log.path("voters").toString().contains('"' + servers.name(0) + '"');
    }

    /** A new cluster of 83492b7 refuses changes until its log exists. */
    private void createLog() {
        await().atMost(Timeouts.PROCESS)
                .until(() -> servers.call(0, publication("first", "1")).status().equals("200"));
    }

    private void upgradeCluster() throws Exception {
        startPrograms();
        upgrade(0);
        assertThatEachServerPublishes("one-new");
        upgrade(1);
        assertThatEachServerPublishes("two-new");

        List<String> changes = new ArrayList<>(ReleasedState.requests("data.txt"));
        changes.addAll(ReleasedState.requests("changes.txt"));
        changes.add(publication("long", "x".repeat(5 << 20)));
        List<String> refused = sendBesideTheOldServer(changes);
        assertThatAllHaveTheSameData();

        upgrade(2);
        assertThatEachServerPublishes("all-new");
        for (String change : refused) {
            // The members ask each other for their versions every few seconds.
            await().atMost(Timeouts.EVENT).untilAsserted(() -> assertThatItWorks(0, change));
        }
        assertThatAllHaveTheSameData();
        for (int i = 0; i < servers.size(); i++) {
            assertThatTheUpgradeIsComplete(i);
        }
        assertThatProgramsHadNoFault();
    }

    /** Returns the changes that must wait until the last server is updated. */
    private List<String> sendBesideTheOldServer(List<String> changes) throws Exception {
        List<String> refused = new ArrayList<>();
        for (String change : changes) {
            Answer answer = servers.call(0, change);
            if (!answer.status().matches("OK|200")) {
                assertThat(answer.toString())
                        .as("%.200s", change)
                        .contains(servers.name(2), "update that server first");
                refused.add(change);
            }
        }
        return refused;
    }

    private void startPrograms() throws IOException {
        for (ReleasedState state : ReleasedState.all()) {
            startProgram(state.classPath());
        }
        startProgram(ReleasedProgramsTest.classPath());
        assertThatProgramsHadNoFault();
    }

    private void startProgram(String classPath) {
        String[] arguments = Stream.concat(
                        Stream.of("program-" + programs.size()),
                        IntStream.range(0, servers.size()).mapToObj(servers::grpcAddress))
                .toArray(String[]::new);
        programs.add(ExternalProgram.onClassPath(List.of(), classPath, BusyProgram.class.getName(), arguments));
    }

    /** The SDK hides a short list for a while, so each server is asked, too. */
    private void upgrade(int server) throws Exception {
        servers.upgrade(server);
        for (int asked = 0; asked < servers.size(); asked++) {
            for (int program = 0; program < programs.size(); program++) {
                Answer list = servers.call(asked, "GET /nacos/v1/ns/instance/list?serviceName=program-" + program);
                assertThat(list.body().path("hosts"))
                        .as("server %d: %s", asked, list)
                        .hasSize(servers.size());
            }
        }
        assertThatProgramsHadNoFault();
    }

    private void assertThatProgramsHadNoFault() {
        assertThat(programs)
                .extracting(program -> program.ask("report", "faults: "))
                .containsOnly("[]");
    }

    private static String publication(String id, String content) {
        return "POST /nacos/v1/cs/configs group=G&dataId=" + id + "&content=" + content;
    }

    private void assertThatEachServerPublishes(String id) throws Exception {
        for (int i = 0; i < servers.size(); i++) {
            assertThatItWorks(i, publication(id + i, "1"));
        }
    }

    private void assertThatItWorks(int server, String request) throws Exception {
        Answer answer = servers.call(server, request);
        assertThat(answer.status()).as("%.200s: %s", request, answer).matches("OK|200");
    }

    private void assertThatAllHaveTheSameData() throws IOException {
        List<String> reads = new ArrayList<>(ReleasedState.requests("reads.txt"));
        // Each server describes clients from its own point of view.
        reads.removeIf(request -> request.matches(".*/(ListClaims|ListServices) .*"));
        reads.add("roster.v1.Config/List {}");
        for (String request : reads) {
            await().atMost(Timeouts.EVENT).untilAsserted(() -> {
                Answer ofLast = servers.call(2, request);
                assertThat(ofLast.status()).as(request).matches("OK|200");
                for (int i = 0; i < 2; i++) {
                    assertThat(servers.call(i, request).storedValues())
                            .as(request)
                            .isEqualTo(ofLast.storedValues());
                }
            });
        }
    }

    private void assertThatTheUpgradeIsComplete(int server) {
        Path data = servers.data(server);
        await().atMost(Timeouts.EVENT).untilAsserted(() -> {
            assertThat(data.resolve("before-upgrade.backup")).isNotEmptyFile();
            assertThat(data.resolve("token.key.required")).isNotEmptyFile();
            assertThat(data.resolve("durable/log"))
                    .isNotEmptyFile()
                    .hasSameTextualContentAs(servers.data(0).resolve("durable/log"));
        });
        assertThat(servers.output(server)).noneMatch(line -> line.contains("differs from that of"));
    }
}
