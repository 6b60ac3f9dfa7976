// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.settings.Setting;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Heartbeats over HTTP. The server has timeouts of hundreds of milliseconds. */
class HeartbeatApiTest {

    private static final int ACCEPTED = 10_200;
    private static final int UNKNOWN = 20_404;

    private static HttpServer server;

    @BeforeAll
    static void start() {
        server = HttpServer.start(Map.of(
                Setting.HEALTH_CHECK_PERIOD, 20,
                Setting.HEARTBEAT_INTERVAL, 500,
                Setting.HEARTBEAT_TIMEOUT, 600,
                Setting.DELETE_TIMEOUT, 1_200));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String beat(String service, String json) {
        return "/v1/ns/instance/beat?serviceName=" + service + "&beat="
                + URLEncoder.encode(json, StandardCharsets.UTF_8);
    }

    @Test
    void anInstanceWithoutHeartbeatsBecomesUnhealthyAndIsRemoved() {
        server.post("/v1/ns/instance?serviceName=expiring&ip=1.1.1.1&port=1");

        assertThat(server.hosts("expiring").get(0).get("healthy").asBoolean()).isTrue();
        eventually(() -> !server.hosts("expiring").path(0).path("healthy").asBoolean(true));
        eventually(() -> server.hosts("expiring").isEmpty());
    }

    @Test
    void aHeartbeatKeepsAnInstanceHealthyAndReturnsTheInterval() {
        server.post("/v1/ns/instance?serviceName=kept&ip=1.1.1.1&port=1");
        server.post("/v1/ns/instance?serviceName=kept&ip=1.1.1.2&port=1");

        // Until the other instance, which sends no heartbeats, has expired.
        JsonNode answer;
        do {
            answer = server.put("/v1/ns/instance/beat?serviceName=kept&ip=1.1.1.1&port=1")
                    .json();
            assertThat(answer.get("code").asInt()).isEqualTo(ACCEPTED);
        } while (server.hosts("kept").size() == 2);
        assertThat(answer.get("clientBeatInterval").asInt()).isEqualTo(500);
        assertThat(answer.get("lightBeatEnabled").asBoolean()).isTrue();
        assertThat(server.hosts("kept").get(0).get("healthy").asBoolean()).isTrue();
    }

    @Test
    void aShortHeartbeatOfAnUnknownInstanceRequestsItsRegistration() {
        HttpServer.Answer answer = server.put("/v1/ns/instance/beat?serviceName=light&ip=1.1.1.1&port=1");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().get("code").asInt()).isEqualTo(UNKNOWN);
        assertThat(server.hosts("light")).isEmpty();
    }

    @Test
    void aFullHeartbeatOfAnUnknownInstanceRegistersIt() {
        JsonNode answer = server.put(beat(
                        "G@@full",
                        "{\"serviceName\":\"G@@full\",\"ip\":\"1.1.1.1\",\"port\":1,\"cluster\":\"C\",\"weight\":3,"
                                + "\"metadata\":{\"a\":\"b\"},\"scheduled\":true,\"unknown\":[1]}"))
                .json();

        assertThat(answer.get("code").asInt()).isEqualTo(ACCEPTED);
        JsonNode host = server.hosts("G@@full").get(0);
        assertThat(host.get("clusterName").asText()).isEqualTo("C");
        assertThat(host.get("weight").asDouble()).isEqualTo(3);
        assertThat(host.get("metadata").get("a").asText()).isEqualTo("b");
    }

    @Test
    void aHeartbeatMakesAnInstanceHealthyThatWasRegisteredAsUnhealthy() {
        server.post("/v1/ns/instance?serviceName=ill&ip=1.1.1.1&port=1&healthy=false&weight=4");
        assertThat(server.hosts("ill").get(0).get("healthy").asBoolean()).isFalse();

        server.put("/v1/ns/instance/beat?serviceName=ill&ip=1.1.1.1&port=1");

        assertThat(server.hosts("ill").get(0).get("healthy").asBoolean()).isTrue();
        assertThat(server.hosts("ill").get(0).get("weight").asDouble()).isEqualTo(4);
    }

    @Test
    void anInstanceMaySetItsOwnTimeouts() {
        server.post("/v1/ns/instance?serviceName=slow&ip=1.1.1.1&port=1&metadata=preserved.heart.beat.timeout=60000,"
                + "preserved.ip.delete.timeout=60000,preserved.heart.beat.interval=20000");
        server.post("/v1/ns/instance?serviceName=slow&ip=1.1.1.2&port=1");

        eventually(() -> server.hosts("slow").size() == 1);
        assertThat(server.hosts("slow").get(0).get("healthy").asBoolean()).isTrue();
        assertThat(server.put("/v1/ns/instance/beat?serviceName=slow&ip=1.1.1.1&port=1")
                        .json()
                        .get("clientBeatInterval")
                        .asInt())
                .isEqualTo(20_000);
    }

    /** Otherwise the instance would time out between two heartbeats. */
    @Test
    void anInstanceWithAShortTimeoutIsAskedForMoreHeartbeats() {
        assertThat(server.post("/v1/ns/instance?serviceName=quick&ip=1.1.1.1&port=1"
                                + "&metadata=preserved.heart.beat.timeout=450,preserved.ip.delete.timeout=5s")
                        .status())
                .isEqualTo(200);
        assertThat(server.put("/v1/ns/instance/beat?serviceName=quick&ip=1.1.1.1&port=1")
                        .json()
                        .get("clientBeatInterval")
                        .asInt())
                .isEqualTo(150);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "%20", "null"})
    void anEmptyHeartbeatRequestsARegistration(String beat) {
        HttpServer.Answer answer = server.put("/v1/ns/instance/beat?serviceName=empty&beat=" + beat);

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().get("code").asInt()).isEqualTo(UNKNOWN);
    }

    @Test
    void aHeartbeatMayHaveNoMetadata() {
        server.put(beat("nometa", "{\"ip\":\"1.1.1.1\",\"port\":1,\"metadata\":null}"));

        assertThat(server.hosts("nometa").get(0).get("metadata")).isEmpty();
    }

    @Test
    void anUnreadableHeartbeatIsRefused() {
        assertThat(server.put(beat("bad", "{\"ip\":")).status()).isEqualTo(400);
        assertThat(server.put(beat("bad", "[]")).status()).isEqualTo(400);
        assertThat(server.put(beat("bad", "{\"ip\":\"1.1.1.1\",\"port\":70000}"))
                        .status())
                .isEqualTo(400);
        assertThat(server.put(beat("bad", "{\"ip\":\"1.1.1.1\",\"port\":1,\"ephemeral\":false}"))
                        .status())
                .isEqualTo(400);
        assertThat(server.put("/v1/ns/instance/beat?serviceName=bad").body()).isEqualTo("Param 'ip' is required.");
        assertThat(server.hosts("bad")).isEmpty();
    }

    @Test
    void version3SendsHeartbeatsAsRegistrations() {
        String instance = "/v3/client/ns/instance?serviceName=v3beat&ip=1.1.1.1&port=1";

        HttpServer.Answer unknown = server.post(instance + "&heartBeat=true");
        assertThat(unknown.status()).isEqualTo(200);
        assertThat(unknown.code()).isEqualTo(21_003);
        assertThat(server.post(instance).data().asText()).isEqualTo("ok");
        assertThat(server.post(instance + "&heartBeat=true").data().asText()).isEqualTo("ok");
    }
}
