// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.ServerProgram;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts to two applications begin with the servers and the SDK of the previous release. The servers are replaced one by one. */
@Tag("upgrade")
class RolloutUpgradeIT {

    private static final ReleasedState RELEASE = ReleasedState.of(ServerProgram.PREVIOUS_RELEASE);

    /** The two configurations of a {@link ListeningProgram}. */
    private static final String PROMOTED = "app";

    private static final String ROLLED_BACK = "later";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private UpgradedServers servers;

    /** @param seen the contents that it has, by configuration */
    private record Client(AutoCloseable program, Map<String, String> seen) {

        void awaitContent(String dataId, String content) {
            await().atMost(Timeouts.EVENT).untilAsserted(() -> assertThat(seen).containsEntry(dataId, content));
        }
    }

    @BeforeEach
    void create(@TempDir Path folder) {
        servers = new UpgradedServers(folder);
        opened.push(servers);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void theyGoOnDuringTheUpgradeAndEndByTodaysRules() throws Exception {
        servers.start(RELEASE, 3);
        for (int server = 0; server < servers.size(); server++) {
            publishOn(server, PROMOTED);
            publishOn(server, ROLLED_BACK);
        }
        List<Client> clients =
                List.of(startClient("web"), startClient("web"), startClient("billing"), startClient("billing"));
        clients.forEach(each -> each.awaitContent(PROMOTED, "old"));
        clients.forEach(each -> each.awaitContent(ROLLED_BACK, "old"));
        startRollout(ROLLED_BACK, "50%:1h");
        startRollout(PROMOTED, "50%:10s,100%:15s");
        call("PauseRollout", PROMOTED);
        JsonNode chosen = awaitStatus(
                        ROLLED_BACK, status -> status.path("applied").asInt() == 2)
                .required("chosen");

        assertThat(chosen.findValuesAsText("app")).containsExactlyInAnyOrder("web", "billing");

        servers.upgrade(0);
        call("ResumeRollout", PROMOTED);
        awaitStatus(PROMOTED, status -> status.path("percent").asInt() == 100);
        call("PauseRollout", PROMOTED);
        checkThatTheOptionsOfThePreviousReleaseWork();
        servers.upgrade(1);
        servers.upgrade(2);
        call("ResumeRollout", PROMOTED);

        JsonNode promoted =
                awaitStatus(PROMOTED, status -> !status.path("state").asText().equals("STATE_RUNNING"));
        assertThat(promoted.path("outcome").asText()).as("%s", promoted).isEqualTo("OUTCOME_PROMOTED");
        assertThat(promoted.path("reason").asText()).contains("4 of 4 clients stayed healthy");
        assertThat(call("GetRollout", ROLLED_BACK).path("chosen")).isEqualTo(chosen);

        Client starting = startClient("web");
        starting.awaitContent(ROLLED_BACK, "new");
        starting.program().close();

        JsonNode rolledBack =
                awaitStatus(ROLLED_BACK, status -> !status.path("failures").isEmpty());
        assertThat(rolledBack.path("outcome").asText()).as("%s", rolledBack).isEqualTo("OUTCOME_ROLLED_BACK");
        assertThat(rolledBack.findValuesAsText("kind")).containsExactly("KIND_STOPPED_EARLY");
        clients.forEach(each -> each.awaitContent(PROMOTED, "new"));
        clients.forEach(each -> each.awaitContent(ROLLED_BACK, "old"));
    }

    private void checkThatTheOptionsOfThePreviousReleaseWork() throws Exception {
        assertThat(supportsApplications()).isTrue();
        servers.client(0)
                .require("roster.v1.Config/StartRollout {publish:{key:{dataId:'other'},content:'new'},"
                        + "requireStart:true,exclusions:[{app:'web'}]}");
        servers.client(0)
                .require("roster.v1.Config/ExcludeFromRollout {key:{dataId:'other'},exclusion:{app:'report'}}");

        await().atMost(Timeouts.EVENT).untilAsserted(() -> {
            JsonNode atOldMember = servers.client(2).require("roster.v1.Config/GetRollout {key:{dataId:'other'}}");
            assertThat(atOldMember.path("requireStart").asBoolean()).isTrue();
            assertThat(atOldMember.path("exclusions").findValuesAsText("app")).containsExactly("web", "report");
        });
    }

    private boolean supportsApplications() throws Exception {
        return servers.client(0)
                .require("roster.v1.Config/ListRollouts {}")
                .path("supportsApplications")
                .asBoolean();
    }

    /** A released server joins the Raft log for its first change, and rejects that if joining takes long. */
    private void publishOn(int server, String dataId) {
        String request = "roster.v1.Config/Publish {key:{dataId:'" + dataId + "'},content:'old'}";
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> servers.client(server).require(request));
    }

    /** With classes of its own, the SDK reports another process. */
    private Client startClient(String application) throws Exception {
        ReleasedClasses classes = new ReleasedClasses(RELEASE.client());
        opened.push(classes);
        Map<String, String> seen = new ConcurrentHashMap<>();
        AutoCloseable program = (AutoCloseable) classes.reload(ListeningProgram.class)
                .getMethod("startAs", String.class, String.class, Map.class)
                .invoke(null, application, String.join(",", servers.grpcAddresses()), seen);
        opened.push(program);
        return new Client(program, seen);
    }

    private void startRollout(String dataId, String steps) throws Exception {
        servers.client(0)
                .require("roster.v1.Config/StartRollout {publish:{key:{dataId:'%s'},content:'new'},steps:'%s'}"
                        .formatted(dataId, steps));
    }

    private JsonNode awaitStatus(String dataId, Predicate<JsonNode> condition) {
        return await().atMost(Timeouts.PROCESS).until(() -> call("GetRollout", dataId), condition);
    }

    private JsonNode call(String method, String dataId) throws Exception {
        return servers.client(0).require("roster.v1.Config/%s {key:{dataId:'%s'}}".formatted(method, dataId));
    }
}
