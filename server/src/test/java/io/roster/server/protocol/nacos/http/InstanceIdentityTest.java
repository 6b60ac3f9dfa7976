// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.settings.Setting;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service has one instance for each IP address and port, and requests need not name its cluster. */
class InstanceIdentityTest {

    private static final int RECORDED = 10_200;

    private static HttpServer server;

    @BeforeAll
    static void start() {
        server = HttpServer.start(Map.of(Setting.HEALTH_CHECK, false));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String cluster(String service) {
        assertThat(server.hosts(service)).hasSize(1);
        return server.hosts(service).get(0).get("clusterName").asText();
    }

    private static String instance(String service) {
        return "/v1/ns/instance?serviceName=" + service + "&ip=1.1.1.1&port=1";
    }

    @Test
    void aRegistrationInAnotherClusterMovesTheInstance() {
        server.post(instance("move") + "&clusterName=A");
        server.post(instance("move") + "&clusterName=B");

        assertThat(cluster("move")).isEqualTo("B");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&clusterName=B"})
    void deregistrationNeedsNoCluster(String named) {
        server.post(instance("leave") + "&clusterName=A");

        assertThat(server.delete(instance("leave") + named).body()).isEqualTo("ok");
        assertThat(server.hosts("leave")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns", "/v2/ns", "/v3/client/ns", "/v3/admin/ns"})
    void deregisteringAnInstanceThatIsNotRegisteredIsNoError(String base) {
        for (String kind : List.of("", "&ephemeral=false")) {
            HttpServer.Answer answer = server.delete(base + "/instance?serviceName=none&ip=1.1.1.1&port=1" + kind);

            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.body()).contains("ok");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&clusterName=B"})
    void aLightHeartbeatNeedsNoCluster(String named) {
        server.post(instance("beat") + "&clusterName=A&weight=3");

        JsonNode answer = server.put("/v1/ns/instance/beat?serviceName=beat&ip=1.1.1.1&port=1" + named)
                .json();
        assertThat(answer.get("code").asInt()).isEqualTo(RECORDED);
        assertThat(cluster("beat")).isEqualTo("A");
    }

    @Test
    void aFullHeartbeatInAnotherClusterMovesTheInstance() {
        server.post(instance("full") + "&clusterName=A");
        String beat = "/v1/ns/instance/beat?serviceName=full&beat=%7B%22ip%22:%221.1.1.1%22,%22port%22:1";

        server.put(beat + "%7D");
        assertThat(cluster("full")).as("after a heartbeat without a cluster").isEqualTo("A");
        server.put(beat + ",%22cluster%22:%22B%22%7D");
        assertThat(cluster("full")).isEqualTo("B");
    }

    @Test
    void anInstanceIsFoundWithoutItsCluster() {
        server.post(instance("find") + "&clusterName=A");

        assertThat(server.get(instance("find")).json().get("clusterName").asText())
                .isEqualTo("A");
        assertThat(server.patch(instance("find") + "&weight=4").body()).isEqualTo("ok");
        assertThat(server.hosts("find").get(0).get("weight").asDouble()).isEqualTo(4);
        assertThat(server.put(instance("find") + "&weight=5").body()).isEqualTo("ok");
        assertThat(server.hosts("find").get(0).get("weight").asDouble()).isEqualTo(5);
        assertThat(server.put("/v1/ns/instance/metadata/batch?serviceName=find&metadata=a=1"
                                + "&instances=%5B%7B%22ip%22:%221.1.1.1%22,%22port%22:1%7D%5D")
                        .json()
                        .get("updated"))
                .hasSize(1);
        assertThat(server.get(instance("find") + "&clusterName=B").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns", "/v2/ns", "/v3/admin/ns"})
    void anInstanceCanBeReplacedBeforeItIsRegistered(String base) {
        String service = "early" + base.charAt(2);
        server.post(instance(service));
        String other = "/instance?serviceName=" + service + "&ip=2.2.2.2&port=1";

        HttpServer.Answer answer = server.put(base + other + "&enabled=false");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body()).contains("ok");
        server.post("/v1/ns" + other);
        assertThat(server.hosts(service)).as("enabled instances").hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PATCH /v1/ns/instance", "PATCH /v2/ns/instance", "PUT /v3/admin/ns/instance/partial"})
    void singleValuesOfAnInstanceThatIsNotRegisteredCannotBeChanged(String route) {
        server.post(instance("known"));
        String[] parts = route.split(" ", 2);
        String other = "?serviceName=known&ip=2.2.2.2&port=1&enabled=false";

        HttpServer.Answer answer = server.call(parts[0], parts[1] + other, "");

        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.body()).contains("instance 2.2.2.2:1 of DEFAULT_GROUP@@known is not registered");
        assertThat(server.get("/v1/ns/instance/overrides?serviceName=known").json())
                .isEmpty();
    }

    @Test
    void theMetadataOfAnUnregisteredInstanceCannotBeChanged() {
        server.post(instance("meta"));

        HttpServer.Answer answer = server.put(
                "/v1/ns/instance/metadata/batch?serviceName=meta&metadata=a=1"
                        + "&instances=%5B%7B%22ip%22:%221.1.1.1%22,%22port%22:1%7D,%7B%22ip%22:%222.2.2.2%22,%22port%22:1%7D%5D");

        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.body()).contains("instance 2.2.2.2:1 of DEFAULT_GROUP@@meta is not registered");
        assertThat(server.hosts("meta").get(0).get("metadata")).isEmpty();
    }

    @Test
    void overridesCanBeListedAndRemovedInAllVersions() {
        for (String base : List.of("/v1/ns", "/v2/ns", "/v3/admin/ns")) {
            server.post(instance("over") + "&clusterName=A");
            server.patch(instance("over") + "&enabled=false&metadata=a=1");

            String list =
                    server.get(base + "/instance/overrides?serviceName=over").body();
            assertThat(list)
                    .contains("[{\"namespaceId\":\"public\",\"groupName\":\"DEFAULT_GROUP\",\"serviceName\":\"over\","
                            + "\"ip\":\"1.1.1.1\",\"port\":1,\"clusterName\":\"A\",\"enabled\":false,"
                            + "\"metadata\":{\"a\":\"1\"}}]");
            String override = base + "/instance/override?serviceName=over&ip=1.1.1.1&port=1";
            assertThat(server.delete(override).body()).contains("ok");
            assertThat(server.hosts("over")).hasSize(1);
            HttpServer.Answer again = server.delete(override);
            assertThat(again.status()).isEqualTo(404);
            assertThat(again.body()).contains("instance 1.1.1.1:1 of DEFAULT_GROUP@@over has no override");
        }
    }
}
