// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durable data over the HTTP APIs: what each version accepts survives a restart. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("storage")
class DurableApiTest {

    private static final String INSTANCE = "?serviceName=db&ip=10.0.0.1&port=3306&ephemeral=false";

    @TempDir
    private Path folder;

    private HttpServer server;

    @BeforeEach
    void start() {
        server = HttpServer.start(Map.of(
                Setting.DURABLE, true, Setting.DATA_DIR, folder, Setting.SHUTDOWN_GRACE, 0, Setting.STARTUP_GRACE, 0));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void restart() {
        stop();
        start();
    }

    /** Restarts the server with other settings. */
    private void restart(Map<Setting, Object> more) {
        stop();
        Map<Setting, Object> settings = new HashMap<>(more);
        settings.put(Setting.DURABLE, true);
        settings.put(Setting.DATA_DIR, folder);
        server = HttpServer.start(settings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns/instance", "/v2/ns/instance", "/v3/client/ns/instance", "/v3/admin/ns/instance"})
    void aPersistentInstanceIsListedUntilItIsDeregistered(String path) {
        assertThat(server.post(path + INSTANCE + "&metadata=role=primary").status())
                .isEqualTo(200);
        restart();
        JsonNode hosts = server.hosts("db");
        assertThat(hosts).hasSize(1);
        assertThat(hosts.get(0).get("ephemeral").asBoolean()).isFalse();
        assertThat(hosts.get(0).get("metadata").get("role").asText()).isEqualTo("primary");

        assertThat(server.delete(path + INSTANCE).status()).isEqualTo(200);
        assertThat(server.hosts("db")).isEmpty();
        restart();
        assertThat(server.hosts("db")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns", "/v2/ns", "/v3/admin/ns"})
    void theHealthOfAPersistentInstanceIsSetByAnOperator(String api) {
        server.post("/v1/ns/instance" + INSTANCE);
        assertThat(server.put(api + "/health/instance" + INSTANCE + "&healthy=false")
                        .status())
                .isEqualTo(200);
        restart();
        assertThat(server.hosts("db").get(0).get("healthy").asBoolean()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns", "/v2/ns", "/v3/admin/ns"})
    void theSettingsOfAServiceAreReadAsTheyWereSet(String api) {
        assertThat(server.post(api + "/service?serviceName=db&protectThreshold=0.4&metadata=owner=ada")
                        .status())
                .isEqualTo(200);
        assertThat(server.put(api + "/cluster?serviceName=db&clusterName=a&checkPort=8081&useInstancePort4Check=false"
                                + "&healthChecker=%7B%22type%22%3A%22HTTP%22%2C%22path%22%3A%22%2Fok%22%7D")
                        .status())
                .isEqualTo(200);

        JsonNode service = server.get("/v3/admin/ns/service?serviceName=db").data();
        assertThat(service.get("protectThreshold").asDouble()).isEqualTo(0.4);
        assertThat(service.get("metadata").get("owner").asText()).isEqualTo("ada");
        assertThat(service.toString()).contains("8081", "/ok");
        assertThat(server.delete(api + "/service?serviceName=db").status()).isEqualTo(200);
        assertThat(server.get("/v3/admin/ns/service?serviceName=db").status()).isEqualTo(400);
    }

    @Test
    void aChangeByAnOperatorWhoHasReadOlderSettingsIsRefused() {
        server.post("/v3/admin/ns/service?serviceName=db");
        long read = server.get("/v3/admin/ns/service?serviceName=db")
                .data()
                .get("settingsRevision")
                .asLong();
        String expected = "&expectedRevision=" + read;
        assertThat(server.put("/v3/admin/ns/service?serviceName=db&protectThreshold=0.5" + expected)
                        .status())
                .isEqualTo(200);

        for (HttpServer.Answer second : List.of(
                server.put("/v3/admin/ns/service?serviceName=db&protectThreshold=0.1" + expected),
                server.put("/v3/admin/ns/cluster?serviceName=db&clusterName=a&checkPort=1" + expected),
                server.delete("/v3/admin/ns/service?serviceName=db" + expected))) {
            assertThat(second.status()).isEqualTo(409);
            assertThat(second.body()).contains("instead of " + read);
        }
        assertThat(server.get("/v3/admin/ns/service?serviceName=db")
                        .data()
                        .get("protectThreshold")
                        .asDouble())
                .isEqualTo(0.5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/console/namespaces", "/v2/console/namespace", "/v3/admin/core/namespace"})
    void aNamespaceIsReadAsItWasCreatedAndRenamed(String path) {
        boolean isVersion1 = path.startsWith("/v1");
        boolean isVersion3 = path.startsWith("/v3");
        String id = isVersion1 ? "?customNamespaceId=dev" : "?namespaceId=dev";
        assertThat(server.post(path + id + "&namespaceName=Development&namespaceDesc=d")
                        .status())
                .isEqualTo(200);
        HttpServer.Answer again = server.post(path + id + "&namespaceName=Development");
        if (isVersion1) {
            assertThat(again.body()).isEqualTo("false");
        } else {
            assertThat(again.code()).isEqualTo(isVersion3 ? 22_002 : 22_000);
        }

        JsonNode all = isVersion1
                ? server.get(path).json().get("data")
                : server.get(path + "/list").data();
        JsonNode made = StreamSupport.stream(all.spliterator(), false)
                .filter(each -> each.get("namespace").asText().equals("dev"))
                .findAny()
                .orElseThrow();
        assertThat(made.get("namespaceShowName").asText()).isEqualTo("Development");
        assertThat(made.get("type").asInt()).isEqualTo(isVersion3 ? 1 : 2);

        String rename = isVersion1 ? "&namespaceShowName=Renamed" : "&namespaceName=Renamed";
        String renamed = isVersion1 ? "?namespace=dev" : "?namespaceId=dev";
        assertThat(server.put(path + renamed + rename).status()).isEqualTo(200);
        assertThat(server.get("/v3/admin/core/namespace?namespaceId=dev")
                        .data()
                        .get("namespaceShowName")
                        .asText())
                .isEqualTo("Renamed");
        assertThat(descriptionOfDev()).isEqualTo("d");
        assertThat(server.put(path + renamed + rename + "&namespaceDesc=").status())
                .isEqualTo(200);
        assertThat(descriptionOfDev()).isEmpty();
        String unknown = renamed.replace("dev", "unknown");
        assertThat(server.put(path + unknown + rename).status()).isEqualTo(404);
        assertThat(server.delete(path + "?namespaceId=unknown").status()).isEqualTo(404);
        assertThat(server.delete(path + "?namespaceId=dev").status()).isEqualTo(200);
    }

    private String descriptionOfDev() {
        return server.get("/v3/admin/core/namespace?namespaceId=dev")
                .data()
                .path("namespaceDesc")
                .asText("");
    }

    @Test
    void aNamespaceWithServicesIsNotDeleted() {
        server.post("/v3/admin/core/namespace?namespaceId=dev&namespaceName=Development");
        server.post("/v1/ns/instance" + INSTANCE + "&namespaceId=dev");
        HttpServer.Answer refusal = server.delete("/v3/admin/core/namespace?namespaceId=dev");
        assertThat(refusal.status()).isEqualTo(400);
        assertThat(refusal.body()).contains("still has services, for example dev/DEFAULT_GROUP/db");
    }

    @Test
    void aServiceKeepsTheKindOfItsFirstInstance() {
        server.post("/v1/ns/instance" + INSTANCE);
        HttpServer.Answer clash = server.post("/v1/ns/instance?serviceName=db&ip=10.0.0.2&port=3306");
        assertThat(clash.status()).isEqualTo(400);
        assertThat(clash.body()).contains("Current service DEFAULT_GROUP@@db is persistent service");
        assertThat(server.hosts("db")).hasSize(1);

        server.post("/v1/ns/instance?serviceName=web&ip=10.0.0.2&port=80");
        for (String path : List.of("/v1/ns/instance", "/v2/ns/instance", "/v3/client/ns/instance")) {
            assertThat(server.post(path + "?serviceName=web&ip=10.0.0.3&port=80&ephemeral=false")
                            .body())
                    .contains("Current service DEFAULT_GROUP@@web is ephemeral service");
        }
        restart(Map.of(Setting.NACOS_SINGLE_KIND, false));
        assertThat(server.post("/v1/ns/instance?serviceName=db&ip=10.0.0.2&port=3306")
                        .status())
                .isEqualTo(200);
        assertThat(server.hosts("db")).hasSize(2);
    }

    @Test
    void aPersistentInstanceNeedsNoHeartbeats() {
        restart(Map.of(
                Setting.HEARTBEAT_INTERVAL, 50,
                Setting.HEARTBEAT_TIMEOUT, 100,
                Setting.DELETE_TIMEOUT, 200,
                Setting.HEALTH_CHECK_PERIOD, 20));
        server.post("/v1/ns/instance" + INSTANCE);
        server.post("/v1/ns/instance?serviceName=web&ip=10.0.0.2&port=80");
        while (!server.hosts("web").isEmpty()) {
            Thread.onSpinWait();
        }
        assertThat(server.hosts("db").get(0).get("healthy").asBoolean()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns", "/v2/ns", "/v3/admin/ns"})
    void wrongValuesChangeNothing(String api) {
        for (String threshold : List.of("NaN", "-0.1", "1.1", "x")) {
            assertThat(server.post(api + "/service?serviceName=db&protectThreshold=" + threshold)
                            .status())
                    .as(threshold)
                    .isEqualTo(400);
        }
        assertThat(server.post(api + "/instance" + INSTANCE + "&metadata=key=" + "x".repeat(17_000))
                        .status())
                .isEqualTo(400);
        assertThat(server.get("/v3/admin/ns/service?serviceName=db").status()).isEqualTo(400);
    }

    @Test
    void theMetadataOfOverridesCannotGrowOverTheLimit() {
        server.post("/v1/ns/instance" + INSTANCE);
        String edit = "/v1/ns/instance/metadata/batch?serviceName=db&consistencyType=persist&metadata=";
        assertThat(server.put(edit + "%7B%22a%22%3A%22" + "x".repeat(9_000) + "%22%7D")
                        .status())
                .isEqualTo(200);
        assertThat(server.put(edit + "%7B%22b%22%3A%22" + "x".repeat(9_000) + "%22%7D")
                        .status())
                .isEqualTo(400);
        assertThat(server.hosts("db").get(0).get("metadata")).hasSize(1);
    }

    @Test
    void withoutAUsableDirectoryChangesAreRefusedWithTheReason() throws IOException {
        Files.writeString(folder.resolve("durable"), "not a directory");
        for (String path : List.of("/v1/ns/instance", "/v2/ns/instance", "/v3/client/ns/instance")) {
            HttpServer.Answer refusal = server.post(path + INSTANCE);
            assertThat(refusal.status()).isEqualTo(503);
            assertThat(refusal.body()).contains("durable data cannot be written");
        }
        assertThat(server.hosts("db")).isEmpty();
    }
}
