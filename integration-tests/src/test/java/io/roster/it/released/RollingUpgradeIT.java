// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Timeouts;
import io.roster.it.released.ReleasedState.Call;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrades released servers while applications use them, with the last release's SDK and with the current one. */
@Tag("upgrade")
@Isolated("no call may fail, and a durable change fails if the machine is too busy to write it within 5 s")
class RollingUpgradeIT {

    private static final ReleasedState FIRST = ReleasedState.of("0.1");
    private static final ReleasedState FIRST_WITH_CLUSTERS = ReleasedState.of("0.2");

    private static final List<String> BOTH_WAYS =
            List.of("Upgrade all servers to 0.9 first", "stop all servers and upgrade them together");

    private final List<Callable<?>> programs = new ArrayList<>();
    private UpgradedServers servers;

    /** {@link ReleasedClusterIT} has the data of the later ones. */
    static Stream<ReleasedState> clustersWithoutRecording() throws IOException {
        List<ReleasedState> recorded = ReleasedState.with(RecordedCluster.ARCHIVE);
        return ReleasedState.all().stream().filter(state -> state.hasBackup() && !recorded.contains(state));
    }

    /** The first and the last release whose members are rejected. */
    static Stream<ReleasedState> rejectedClusters() throws IOException {
        List<ReleasedState> all = ReleasedState.all();
        return Stream.of(FIRST_WITH_CLUSTERS, all.get(all.size() - 2));
    }

    static Stream<ReleasedState> standaloneServers() throws IOException {
        return Stream.of(FIRST_WITH_CLUSTERS, ReleasedState.newest());
    }

    @BeforeEach
    void create(@TempDir Path folder) {
        servers = new UpgradedServers(folder);
    }

    @AfterEach
    void stop() throws Exception {
        try {
            stopPrograms();
        } finally {
            servers.close();
        }
    }

    @Test
    @Tag("pre-release")
    void aServerAloneIsReplacedAndGoesBack() throws Exception {
        servers.start(FIRST, 1);
        overrideInstances();
        servers.upgrade(0);
        assertThatOverridesApply(0);

        servers.goBack(FIRST);
        assertThatOverridesApply(0);
    }

    /** A standalone server of 0.2 has configurations in its Raft log, but these overrides in its registry snapshot. */
    @ParameterizedTest
    @MethodSource("standaloneServers")
    void aStandaloneServerGoesBackWithBothOfItsStores(ReleasedState state) throws Exception {
        servers.start(state, 1);
        await("the log is open")
                .atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThatItWorks(0, publication("first", "1")));
        overrideInstances();
        servers.upgrade(0);
        assertThatOverridesApply(0);

        servers.goBack(state);

        assertThatOverridesApply(0);
        assertThatItWorks(0, "GET /nacos/v1/cs/configs?group=G&dataId=first");
    }

    @ParameterizedTest
    @MethodSource("clustersWithoutRecording")
    void anOlderClusterIsReplacedWithAllServersStopped(ReleasedState state) throws Exception {
        servers.start(state, 3);
        createLog();
        overrideInstances();
        awaitLogOnAll();

        servers.upgradeAll();

        awaitLogOnAll();
        assertThatEachServerPublishes("all-new");
        for (int i = 0; i < servers.size(); i++) {
            assertThatItWorks(i, "GET /nacos/v1/cs/configs?group=G&dataId=first");
            assertThatTheUpgradeIsComplete(i);
        }
        assertThatOverridesApply(2);
    }

    @ParameterizedTest
    @MethodSource("rejectedClusters")
    void anOlderClusterRejectsARollingUpgradeAndGoesOn(ReleasedState state) throws Exception {
        servers.start(state, 3);
        createLog();

        assertThatTodaysServerIsRejected();

        servers.replace(0, state);
        awaitLogOnAll();
        assertThatEachServerPublishes("all-old");
    }

    /** It exits before it opens the data, and so writes no backup. */
    private void assertThatTodaysServerIsRejected() throws IOException {
        Path backup = servers.data(0).resolve("before-upgrade.backup");
        assertThatThrownBy(() -> servers.upgrade(0)).hasMessageContainingAll(BOTH_WAYS.toArray(String[]::new));
        assertThat(backup).doesNotExist();
    }

    @ParameterizedTest
    @MethodSource("rejectedClusters")
    void anUpgradedMajorityWorksAndRejectsTheServerThatWasLeftOut(ReleasedState state) throws Exception {
        servers.start(state, 3);
        createLog();
        servers.upgradeAllButTheLast();
        String heldDrain = "roster.v1.Drains/Drain {selector:{zone:'y'},hold:true,reason:'since 0.4'}";
        await("the upgraded servers have a leader")
                .atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThatItWorks(0, heldDrain));

        servers.startRejected(2, state);

        for (int server : List.of(0, 1, 2)) {
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(String.join("\n", servers.output(server)))
                            .contains(servers.name(2) + " is rejected")
                            .contains(BOTH_WAYS));
        }
        assertThatItWorks(1, publication("beside-the-rejected", "1"));
        assertThat(members(0).path("members").findValuesAsText("state"))
                .filteredOn("STATE_CONNECTED"::equals)
                .hasSize(1);
        assertThat(servers.client(2)
                        .call("GET /nacos/v1/cs/configs?group=G&dataId=beside-the-rejected")
                        .isSuccess())
                .isFalse();

        servers.upgrade(2);
        awaitLogOnAll();
        assertThatItWorks(2, "GET /nacos/v1/cs/configs?group=G&dataId=beside-the-rejected");
        await().atMost(Timeouts.EVENT)
                .until(() -> members(0).at("/durableLog/clusterVersion").asInt() == 9);
    }

    @Test
    void threeServersAreReplacedAndGoBack() throws Exception {
        ReleasedState state = ReleasedState.newest();
        servers.start(state, 3);
        createLog();
        overrideInstances();
        awaitLogOnAll();

        upgradeCluster(state);

        stopPrograms();
        servers.goBack(state);
        awaitLogOnAll();
        String read = "GET /nacos/v1/cs/configs?group=G&dataId=";
        assertThatItWorks(2, read + "first");
        assertThat(servers.client(2).call(read + "all-new0").status()).isEqualTo("404");
        assertThatOverridesApply(2);
    }

    /** Only a log of 0.2 has no id. It must get one even if the server that has created it is gone. */
    @Test
    @Tag("pre-release")
    void threeServersAreReplacedAfterAFourthWasRemoved() throws Exception {
        servers.start(FIRST_WITH_CLUSTERS, 4);
        createLog();
        String removed = '"' + servers.name(3) + '"';
        assertThatItWorks(0, "roster.v1.Operator/RemoveMember {member:" + removed + '}');
        servers.stopLast();
        await("the fourth server has left the cluster and its log")
                .atMost(Timeouts.EVENT)
                .until(() -> members(1).toString(), view -> !view.contains(removed));

        servers.upgradeAll();

        awaitLogOnAll();
        assertThatEachServerPublishes("all-new");
        IntStream.range(0, servers.size()).forEach(this::assertThatTheUpgradeIsComplete);
    }

    private void overrideInstances() throws Exception {
        registerOverridden(0);
        String override = "roster.v1.Operator/SetOverride {service:{name:'overridden'},instance:{ip:'127.0.0.9',port:";
        assertThatItWorks(0, override + "1},enabled:false}");
        assertThatItWorks(0, override + "2},weight:5}");
    }

    private void registerOverridden(int server) throws Exception {
        for (int port : List.of(1, 2)) {
            assertThatItWorks(
                    server,
                    "POST /nacos/v1/ns/instance serviceName=overridden&ip=127.0.0.9&port=" + port
                            + "&metadata=preserved.heart.beat.timeout%3D600000,preserved.ip.delete.timeout%3D600000");
        }
    }

    private void assertThatOverridesApply(int server) throws Exception {
        registerOverridden(server);
        JsonNode list = servers.client(server).require("GET /nacos/v1/ns/instance/list?serviceName=overridden");
        assertThat(list.path("hosts"))
                .extracting(host ->
                        host.path("port") + " weighs " + host.path("weight").asInt())
                .containsExactly("2 weighs 5");
    }

    private JsonNode members(int server) throws Exception {
        return servers.client(server).require("roster.v1.Operator/ListMembers {}");
    }

    private void createLog() throws Exception {
        IntStream.range(0, servers.size())
                .forEach(server -> await("released server " + server + " has joined the log")
                        .atMost(Timeouts.PROCESS)
                        .until(() -> joinLog(server)));
        awaitLogOnAll();
        assertThatItWorks(0, publication("first", "1"));
        awaitLogOnAll();
    }

    /** A released server opens its log for a change. If joining takes long, it rejects that one and waits for the next. */
    private boolean joinLog(int server) throws Exception {
        boolean hasJoined =
                members(server).at("/durableLog/servers").toString().contains('"' + servers.name(server) + '"');
        if (!hasJoined) {
            servers.client(server).call(publication("opens-the-log", "1"));
        }
        return hasJoined;
    }

    private void awaitLogOnAll() {
        await("all servers have joined the log, know its leader and have applied all of it")
                .atMost(Timeouts.PROCESS)
                .untilAsserted(() -> {
                    long committed = members(servers.size() - 1)
                            .at("/durableLog/committed")
                            .asLong();
                    for (int i = 0; i < servers.size(); i++) {
                        JsonNode log = members(i).path("durableLog");
                        assertThat(log.path("servers")).hasSize(servers.size());
                        assertThat(log.path("voters")).hasSize(3);
                        assertThat(log.path("leader").asText()).isNotEmpty();
                        assertThat(log.path("applied").asLong()).isEqualTo(committed);
                        assertThatItWorks(i, "GET /health/ready");
                    }
                });
    }

    private void upgradeCluster(ReleasedState state) throws Exception {
        startPrograms();
        drainAndSetARule();
        upgrade(0);
        assertThatEachServerPublishes("one-new");
        assertThat(members(0).at("/durableLog/clusterVersion").asInt()).isEqualTo(8);
        awaitOnAll("127.0.0.61");
        assertThatItWorks(0, "roster.v1.Drains/Undrain {selector:{zone:'y'}}");
        awaitOnAll("127.0.0.61", "127.0.0.52");
        assertThatItWorks(0, "roster.v1.Drains/Drain {selector:{zone:'y'}}");
        assertThatItWorks(0, "PUT /nacos/v1/ns/service?serviceName=stock&protectThreshold=0.1");
        awaitOnAll("127.0.0.61");
        rollOutBesideOldServers();
        upgrade(1);
        assertThatEachServerPublishes("two-new");

        List<String> changes = new ArrayList<>(ReleasedState.requests("data.txt"));
        changes.addAll(ReleasedState.requests("changes.txt"));
        changes.add(publication("long", "x".repeat(5 << 20)));
        List<String> refused = sendBesideTheOldServer(changes);
        // New servers may respond with more fields than the old one.
        servers.useMessages(state.messages());
        assertThatAllHaveTheSameData(
                state.calls("data.txt").stream().map(Call::request).toList());
        servers.useMessages(ReleasedMessagesTest.today());

        upgrade(2);
        assertThatEachServerPublishes("all-new");
        for (String change : refused) {
            // The members ask each other for their versions every few seconds.
            Answer answer = await("the last server is known to be new")
                    .atMost(Timeouts.EVENT)
                    .until(
                            () -> servers.client(0).call(change),
                            each -> !each.toString().contains("that server first"));
            assertThat(answer.isSuccess()).as("%.200s: %s", change, answer).isTrue();
        }
        awaitOnAll("127.0.0.61");
        assertThatItWorks(0, "roster.v1.Drains/Undrain {selector:{zone:'z'}}");
        awaitOnAll("127.0.0.61", "127.0.0.53");

        awaitRollout("STATE_RUNNING", "promoted");
        endRollout(true);
        awaitRollout("STATE_FINISHED", "last");
        assertThatAllHaveTheSameData(ReleasedState.requests("reads.txt"));
        for (int i = 0; i < servers.size(); i++) {
            assertThatTheUpgradeIsComplete(i);
        }
        assertThatProgramsHadNoFault();
    }

    /** Of three instances, one gets another address, and those in the zones y and z are drained. */
    private void drainAndSetARule() throws Exception {
        assertThatItWorks(
                2,
                "roster.v1.Operator/SetService {service:{name:'stock'},healthCheck:false,declaration:{metadata:{'roster.addresses':'127.0.0.51=127.0.0.61'}}}");
        for (int i = 0; i < 3; i++) {
            assertThatItWorks(
                    2,
                    "roster.v1.Registry/RegisterInstance {service:{name:'stock'},instance:{ip:'127.0.0.5%d',port:1,metadata:{zone:'%c','preserved.heart.beat.timeout':'3600000','preserved.ip.delete.timeout':'3600000'}}}"
                            .formatted(i + 1, "xyz".charAt(i)));
        }
        assertThatItWorks(2, "roster.v1.Drains/Drain {selector:{zone:'y'}}");
        assertThatItWorks(2, "roster.v1.Drains/Drain {selector:{zone:'z'}}");
    }

    /** Old and new servers agree on rollouts. The last one stays running. */
    private void rollOutBesideOldServers() throws Exception {
        assertThatItWorks(2, "roster.v1.Config/Publish {key:{dataId:'pool'},content:'first'}");
        startRollout(2, "promoted");
        awaitRollout("STATE_RUNNING", "first");
        endRollout(true);
        awaitRollout("STATE_FINISHED", "promoted");
        startRollout(0, "aborted");
        awaitRollout("STATE_RUNNING", "promoted");
        endRollout(false);
        awaitRollout("STATE_WITHDRAWN", "promoted");
        startRollout(0, "last");
        awaitRollout("STATE_RUNNING", "promoted");
    }

    private void startRollout(int server, String content) throws Exception {
        assertThatItWorks(
                server,
                "roster.v1.Config/StartRollout {publish:{key:{dataId:'pool'},content:'" + content
                        + "'},steps:'100%:1h'}");
    }

    private void endRollout(boolean isPromoted) throws Exception {
        assertThatItWorks(0, "roster.v1.Config/EndRollout {key:{dataId:'pool'},finish:" + isPromoted + '}');
    }

    private void awaitRollout(String state, String content) {
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
            for (int i = 0; i < servers.size(); i++) {
                JsonNode rollout = servers.client(i).require("roster.v1.Config/GetRollout {key:{dataId:'pool'}}");
                JsonNode config = servers.client(i).require("roster.v1.Config/Get {key:{dataId:'pool'}}");
                assertThat(List.of(
                                rollout.path("state").asText(),
                                config.path("content").asText()))
                        .as("server %d: %s", i, rollout)
                        .containsExactly(state, content);
            }
        });
    }

    private void awaitOnAll(String... addresses) {
        IntStream.range(0, servers.size())
                .forEach(server -> await().atMost(Timeouts.EVENT)
                        .untilAsserted(() -> assertThat(servers.client(server)
                                        .require("roster.v1.Registry/ListInstances {service:{name:'stock'}}")
                                        .findValuesAsText("ip"))
                                .as("server %d", server)
                                .containsExactlyInAnyOrder(addresses)));
    }

    /** Returns the changes that must wait until the last server is updated. */
    private List<String> sendBesideTheOldServer(List<String> changes) throws Exception {
        List<String> refused = new ArrayList<>();
        for (String change : changes) {
            Answer answer = servers.client(0).call(change);
            if (!answer.isSuccess()) {
                assertThat(answer.toString())
                        .as("%.200s", change)
                        .contains(servers.name(2), "upgrade that server first");
                refused.add(change);
            }
        }
        return refused;
    }

    private void startPrograms() throws Exception {
        startProgram(new ReleasedClasses(ReleasedState.newest().client()).reload(BusyProgram.class));
        startProgram(BusyProgram.class);
        assertThatProgramsHadNoFault();
    }

    private void startProgram(Class<?> type) throws ReflectiveOperationException {
        programs.add((Callable<?>) type.getConstructor(String.class, List.class)
                .newInstance("program-" + programs.size(), servers.grpcAddresses()));
    }

    private void stopPrograms() throws Exception {
        for (Callable<?> program : programs) {
            ((AutoCloseable) program).close();
        }
        programs.clear();
    }

    /** The SDK hides a short list for a while, so each server is asked, too. */
    private void upgrade(int server) throws Exception {
        servers.upgrade(server);
        for (int asked = 0; asked < servers.size(); asked++) {
            for (int program = 0; program < programs.size(); program++) {
                Answer list =
                        servers.client(asked).call("GET /nacos/v1/ns/instance/list?serviceName=program-" + program);
                assertThat(list.body().path("hosts"))
                        .as("server %d: %s", asked, list)
                        .hasSize(servers.size());
            }
        }
        assertThatProgramsHadNoFault();
    }

    private void assertThatProgramsHadNoFault() throws Exception {
        for (int i = 0; i < programs.size(); i++) {
            assertThat((Set<?>) programs.get(i).call())
                    .as("faults of program-%d", i)
                    .isEmpty();
        }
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
        servers.client(server).require(request);
    }

    private void assertThatAllHaveTheSameData(List<String> requests) {
        List<String> reads = new ArrayList<>(requests);
        // Each server describes clients from its own point of view.
        reads.removeIf(request -> request.matches(".*/(ListClaims|ListServices) .*"));
        reads.add("roster.v1.Config/List {}");
        for (String request : reads) {
            await("all servers have applied the changes")
                    .pollDelay(Duration.ZERO)
                    .atMost(Timeouts.EVENT)
                    .untilAsserted(() -> {
                        Answer ofLast = servers.client(2).call(request);
                        assertThat(ofLast.status()).as(request).matches("OK|200");
                        for (int i = 0; i < 2; i++) {
                            assertThat(servers.client(i).call(request).storedValues())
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
