// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.fixture.Ports;
import io.roster.server.settings.Setting;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How health checks are set over the HTTP APIs. */
class HealthCheckApiTest {

    private static final String CLUSTER = "/cluster?clusterName=DEFAULT&serviceName=";

    private static HttpServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = HttpServer.start(Map.of(
                Setting.DURABLE, true, Setting.DATA_DIR, folder, Setting.SHUTDOWN_GRACE, 0, Setting.STARTUP_GRACE, 0));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String json(String text) {
        return URLEncoder.encode(text.replace('\'', '"'), StandardCharsets.UTF_8);
    }

    private static String checker() {
        JsonNode clusters =
                server.get("/v3/admin/ns/service?serviceName=db").data().get("clusterMap");
        return clusters.get("DEFAULT").get("healthChecker").toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "&healthChecker={'type':'MYSQL'}|cannot log in to MySQL",
                "&healthChecker={'type':'HTTP','path':'//127.0.0.1/health'}|no host",
                "&healthChecker={'type':'PING'}|TCP, HTTP or NONE",
                "&healthChecker={'type':|healthChecker",
                "&healthChecker={'type':'HTTP','path':'ok'}|a path that begins with /",
                "&healthChecker={'type':'HTTP','expectedResponseCode':'999'}|status codes from 100 to 599",
                "&healthChecker={'type':'HTTP','headers':'A:b\\r\\nHost:c'}|without line ends",
                "&checkPort=65536|checkPort",
                "&useInstancePort4Check=false&checkPort=0|checkPort",
                "&metadata={'roster.check':'tcp;interval=0s'}|1000ms to 3600s"
            })
    void anInvalidCheckIsRefusedAndTheOldOneStays(String parameters, String reason) {
        server.post("/v1/ns/service?serviceName=db");
        for (String api : new String[] {"/v1/ns", "/v2/ns", "/v3/admin/ns"}) {
            HttpServer.Answer before =
                    server.put(api + CLUSTER + "db&healthChecker=" + json("{'type':'HTTP','path':'/old'}"));
            assertThat(before.status()).as(before.body()).isEqualTo(200);
            int value = parameters.indexOf("={");
            String encoded =
                    value < 0 ? parameters : parameters.substring(0, value + 1) + json(parameters.substring(value + 1));
            HttpServer.Answer answer = server.put(api + CLUSTER + "db" + encoded);
            assertThat(answer.status()).as(answer.body()).isEqualTo(400);
            assertThat(answer.body()).contains(reason);
            assertThat(checker()).contains("/old");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns", "/v2/ns", "/v3/admin/ns"})
    void theHealthCanBeSetOnlyWithoutACheck(String api) {
        String service = "of" + api.replace('/', '-');
        String instance = "?serviceName=" + service + "&ip=127.0.0.1&port=" + server.port() + "&ephemeral=false";
        assertThat(server.post(api + "/instance" + instance).status()).isEqualTo(200);
        String health = api + "/health/instance" + instance + "&healthy=false";
        HttpServer.Answer refusal = server.put(health);
        assertThat(refusal.status()).isEqualTo(400);
        assertThat(refusal.body()).contains("health check is still working");
        assertThat(server.put(api + CLUSTER + service + "&healthChecker=" + json("{'type':'NONE'}"))
                        .status())
                .isEqualTo(200);
        assertThat(server.put(health).status()).isEqualTo(200);
        assertThat(server.hosts(service).get(0).get("healthy").asBoolean()).isFalse();
        JsonNode explanation = server.bare("GET", "/v1/roster/explain" + instance + "&healthyOnly=true", "")
                .json();
        assertThat(explanation.get("listed").asBoolean()).isTrue();
        assertThat(explanation.toString()).contains("it is registered as unhealthy", "listed as a last resort");
    }

    @Test
    void anUnhealthyInstanceIsHealthyWhenItsCheckIsSwitchedOff() throws InterruptedException {
        server.post("/v1/ns/instance?serviceName=ended&ip=127.0.0.1&ephemeral=false&port=" + Ports.free());
        awaitHealth("ended", false);

        server.put("/v1/ns" + CLUSTER + "ended&healthChecker=" + json("{'type':'NONE'}"));

        awaitHealth("ended", true);
    }

    private static void awaitHealth(String service, boolean isHealthy) throws InterruptedException {
        while (server.hosts(service).get(0).get("healthy").asBoolean() != isHealthy) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns/instance", "/v2/ns/instance", "/v3/client/ns/instance"})
    void anInvalidCheckOfAnInstanceIsRefusedWithItsReason(String path) {
        HttpServer.Answer answer =
                server.post(path + "?serviceName=web&ip=127.0.0.1&port=80&metadata=" + json("{'roster.check':'ftp'}"));
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains("roster.check", "none, tcp, http:/path");
        assertThat(server.hosts("web")).isEmpty();
    }
}
