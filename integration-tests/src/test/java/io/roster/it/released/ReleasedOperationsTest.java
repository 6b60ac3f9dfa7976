// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** What releases store since 0.4 keeps its effect when today's server opens the data. Each test has its own copy of it. */
@ParameterizedClass
@MethodSource("states")
@SuppressWarnings("NullAway.Init") // JUnit sets the fields.
@Tag("upgrade")
@Tag("gate")
class ReleasedOperationsTest {

    @Parameter
    ReleasedState state;

    @TempDir
    private Path data;

    static List<ReleasedState> states() throws IOException {
        return ReleasedState.with(ReleasedState.KEYS);
    }

    @Test
    void heldDrainsLastUntilUndrain() throws Exception {
        try (TodaysServer server = open();
                RosterClient shop = server.connect("public", "a")) {
            assertThat(call(server, "Drains/ListDrains {}").findValuesAsText("reason"))
                    .contains("not in use", "new disk");
            shop.registerInstance(
                    "repaired",
                    Instance.builder("127.0.0.72", 8080)
                            .metadata("zone", "spare")
                            .build());
            // An override ends the drain of one instance, unless that is held.
            call(
                    server,
                    "Operator/SetOverride {service:{name:'repaired'},instance:{ip:'127.0.0.71',port:8080},enabled:true}");
            assertThat(shop.getAllInstances("repaired")).map(Instance::ip).containsOnly("127.0.0.70");

            call(server, "Drains/Undrain {selector:{zone:'spare'}}");
            call(
                    server,
                    "Drains/Undrain {selector:{instance:{service:{name:'repaired'},key:{ip:'127.0.0.71',port:8080}}}}");

            assertThat(shop.getAllInstances("repaired"))
                    .map(Instance::ip)
                    .containsOnly("127.0.0.70", "127.0.0.71", "127.0.0.72");
        }
    }

    @Test
    void aPausedRolloutWaitsUntilItIsResumed() throws Exception {
        try (TodaysServer server = open();
                RosterClient shop = server.connect("public", "a")) {
            ReleasedFeaturesTest.removeUnreachableInstances(server);
            shop.configs().subscribe("paused.yaml", config -> {});
            // This one has the same steps, and is not paused.
            shop.configs().subscribe("good.yaml", config -> {});
            awaitPromotion(server, "good.yaml");

            JsonNode rollout = call(server, "Config/GetRollout {key:{dataId:'paused.yaml'}}");
            assertThat(rollout.path("paused").asBoolean()).as("%s", rollout).isTrue();
            assertThat(rollout.path("percent").asInt()).isEqualTo(50);

            call(server, "Config/ResumeRollout {key:{dataId:'paused.yaml'}}");

            awaitPromotion(server, "paused.yaml");
            assertThat(content(server, "{key:{dataId:'paused.yaml'},stable:true}"))
                    .isEqualTo("pool: 2");
        }
    }

    @Test
    void applyRespectsOwnersAndManualChanges() throws Exception {
        String kept = "{dataId:'kept.yaml',content:'a: 1'}";
        try (TodaysServer server = open()) {
            assertThat(apply(server, "owner:'other',files:[{dataId:'kept.yaml',content:'a: 3'}]", "conflict"))
                    .isEqualTo(Map.of("kept.yaml", "CONFLICT_OTHER_OWNER"));
            assertThat(apply(server, "owner:'shop',files:[{dataId:'edited.yaml',content:'a: 3'}]", "conflict"))
                    .containsEntry("edited.yaml", "CONFLICT_MANUAL_CHANGE");

            apply(
                    server,
                    "owner:'shop',prune:true,files:[" + kept + ",{dataId:'edited.yaml',content:'a: 2'}]",
                    "effect");

            assertThat(call(server, "Config/List {namespace:'git'}").findValuesAsText("dataId"))
                    .containsExactlyInAnyOrder("kept.yaml", "edited.yaml", "unowned.yaml");
        }
    }

    @Test
    void aSealedValueIsDecryptedWithTheRecordedKeyFile() throws Exception {
        state.copyData(data);
        RosterServer.Builder secured = RosterServer.builder()
                .set(Setting.USERS, state.folder().resolve(ReleasedState.USERS))
                .set(Setting.SECRET_KEYS, state.folder().resolve(ReleasedState.KEYS));
        try (TodaysServer server = new TodaysServer(secured, data, state.messages())) {
            server.client().useToken(ReleasedState.TOKEN);

            assertThat(content(server, "{key:{dataId:'sealed.yaml'}}")).startsWith("password: roster-sealed.v1.");
            assertThat(content(server, "{key:{dataId:'sealed.yaml'},decrypt:true}"))
                    .isEqualTo("password: \"p@ss: #1\"");
        }
    }

    @Test
    void auditEventsOfEachKindAreFound() throws Exception {
        try (TodaysServer server = open()) {
            assertThat(auditEvents(server, "kind:'KIND_CHANGE',text:'sealed.yaml'"))
                    .containsExactly("recorder Config.Publish");
            assertThat(auditEvents(server, "kind:'KIND_ACCESS'")).containsExactly("recorder Secrets.Seal");
            assertThat(auditEvents(server, "kind:'KIND_DENIED'")).containsExactly("nobody roster.v1.Config/Delete");
        }
    }

    @Test
    void aMigrationKeepsItsWriteLogAndSendsItsPendingChange(@TempDir Path sourceData) throws Exception {
        state.copySourceData(sourceData);
        try (TodaysServer source = new TodaysServer(sourceData, state.messages())) {
            state.copyData(data, source.asSource());
            try (TodaysServer server = new TodaysServer(data, state.messages())) {
                call(source, "Operator/EndStartupGrace {}");
                call(server, "Operator/EndStartupGrace {}");

                await().atMost(Timeouts.EVENT)
                        .until(
                                () -> content(source, "{key:{namespace:'legacy',dataId:'pending.yaml'}}"),
                                "a: 2"::equals);

                JsonNode log = call(server, "Move/ListSourceWrites {}");
                assertThat(log.required("gaps")).isEmpty();
                assertThat(log.required("writes"))
                        .map(write -> write.at("/target/name").asText())
                        .containsExactly("pending.yaml", "written.yaml");
                JsonNode write = call(server, "Move/ListSourceWrites {id:" + log.at("/writes/1/id") + '}');
                assertThat(write.at("/writes/0/replaced/content").asText()).isEqualTo("a: 1");
            }
        }
    }

    private TodaysServer open() throws Exception {
        state.copyData(data);
        TodaysServer server = new TodaysServer(data, state.messages());
        call(server, "Operator/EndStartupGrace {}");
        return server;
    }

    private static JsonNode call(TodaysServer server, String request) throws Exception {
        return server.client().require("roster.v1." + request);
    }

    private static String content(TodaysServer server, String request) throws Exception {
        return call(server, "Config/Get " + request).path("content").asText();
    }

    private static void awaitPromotion(TodaysServer server, String dataId) {
        await().atMost(Timeouts.EVENT)
                .until(
                        () -> call(server, "Config/GetRollout {key:{dataId:'" + dataId + "'}}"),
                        rollout -> rollout.path("outcome").asText().equals("OUTCOME_PROMOTED"));
    }

    /** Returns one field of the result for each configuration. */
    private static Map<String, String> apply(TodaysServer server, String request, String field) throws Exception {
        Map<String, String> results = new TreeMap<>();
        for (JsonNode config :
                call(server, "Config/Apply {namespace:'git'," + request + '}').path("configs")) {
            results.put(config.at("/key/dataId").asText(), config.path(field).asText());
        }
        return results;
    }

    private static List<String> auditEvents(TodaysServer server, String filter) throws Exception {
        return call(server, "Operator/ListAuditEvents {" + filter + '}')
                .required("events")
                .valueStream()
                .map(event -> event.path("caller").asText()
                        + ' '
                        + event.path("action").asText())
                .toList();
    }
}
