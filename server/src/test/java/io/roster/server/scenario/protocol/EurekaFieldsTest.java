// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static io.roster.server.fixture.client.EurekaRequests.instance;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.roster.server.core.model.Limits;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The fields of Eureka's requests and responses, and their limits. */
class EurekaFieldsTest extends Sites {

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Site site;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private EurekaRequests eureka;

    @BeforeEach
    void start() throws IOException {
        site = site("data", Map.of(Setting.EUREKA_NAMESPACE, "public"));
        eureka = EurekaRequests.to(site);
    }

    @Test
    void anInstanceOnAmazonKeepsItsIdItsDataCenterAndItsDisabledPort() {
        ObjectNode sent = instance("orders", "", 1);
        sent.putObject("port").put("$", 8443).put("@enabled", "false");
        sent.putObject("securePort").put("$", 8443).put("@enabled", "true");
        sent.putObject("dataCenterInfo")
                .put("@class", "com.netflix.appinfo.AmazonInfo")
                .put("name", "Amazon")
                .putObject("metadata")
                .put("instance-id", "i-0abc")
                .put("availability-zone", "west");
        eureka.register(sent);

        JsonNode listed = eureka.get("/v2/instances/i-0abc").path("instance");
        assertThat(List.of("port", "dataCenterInfo", "metadata"))
                .allSatisfy(field -> assertThat(listed.path(field)).isEqualTo(sent.path(field)));
        assertThat(site.list("orders").get(0).getMetadataMap())
                .containsEntry("zone", "west")
                .containsEntry("eureka.instanceId", "i-0abc");
        assertThat(Stream.of("PUT", "DELETE").map(method -> eureka.status(method + " /v2/apps/orders/i-0abc")))
                .containsOnly(200);
    }

    @Test
    void statusCallsThatDoNothingInEurekaDoNothing() {
        eureka.register(instance("orders", "a", 1).put("status", "DOWN"));

        assertThat(eureka.status("DELETE /apps/ORDERS/a/status?value=UP")).isEqualTo(200);
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a DOWN");
        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=DOWN")).isEqualTo(200);
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a UP");
    }

    @Test
    void anInstanceIsUnknownWhileOnlyItsHealthCheckFails() {
        ObjectNode sent = instance("orders", "a", Ports.free()).put("ipAddr", "127.0.0.1");
        sent.putObject("metadata").put("roster.check", "tcp;interval=1s;fall=1");
        eureka.register(sent);

        Site.eventually(() -> assertThat(eureka.list("/apps")).containsExactly("ORDERS a UNKNOWN"));
        assertThat(eureka.status("PUT /apps/ORDERS/a")).isEqualTo(200);
        eureka.register(sent.put("status", "DOWN"));
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a DOWN");
    }

    @Test
    void anInstanceOfAnotherProtocolHasAHealthUrlAndCannotSetFields() {
        site.register(
                "orders",
                Site.instance(1).putMetadata("eureka.instanceId", "forged").putMetadata("eureka.hostName", "forged"));
        site.register(
                "stock",
                Site.instance(2).putMetadata("management.port", "9").putMetadata("management.context-path", "/manage"));
        site.register("vault", Site.instance(3).putMetadata("management.scheme", "https"));

        assertThat(eureka.get("/apps").findValuesAsText("healthCheckUrl"))
                .containsExactly(
                        "http://127.0.0.9:1/actuator/health",
                        "http://127.0.0.9:9/manage/health",
                        "https://127.0.0.9:3/actuator/health");
        assertThat(eureka.get("/apps").toString()).doesNotContain("forged");
        assertThat(eureka.status("DELETE /apps/ORDERS/forged")).isEqualTo(404);
    }

    @Test
    void aReplicaCannotHideAnInstanceOrJoinAnotherApplication() {
        eureka.register(instance("orders", "a", 1));
        Map<String, String> copied = Map.of(
                "roster.copy",
                "other",
                "eureka.instanceId",
                "a",
                "eureka.app",
                "ORDERS",
                "eureka.lastDirtyTimestamp",
                "2000");
        List.of("orders", "shop")
                .forEach(service -> site.register(service, Site.instance(2).putAllMetadata(copied)));

        assertThat(eureka.get("/apps/ORDERS").findValuesAsText("hostName")).containsExactly("host-9");
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a UP", "SHOP a UP");
    }

    @Test
    void theWholeLimitOfMetadataIsLeftToTheApplication() {
        ObjectNode sent = instance("orders", "a", 1).put("hostName", "h".repeat(200));
        sent.putObject("metadata").put("k", "v".repeat(Limits.DEFAULT.metadataLength() - 1));
        eureka.register(sent);

        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=DOWN")).isEqualTo(200);
        assertThat(eureka.status("PUT /apps/ORDERS/a/metadata?one=more")).isEqualTo(400);
    }

    @Test
    void theFieldsCountAsMemoryAndARejectedInstanceIsInNoService() throws IOException {
        Site small =
                site("small", Map.of(Setting.EUREKA_NAMESPACE, "public", Setting.REGISTRY_BYTES_PER_CLIENT, 65_536));
        ObjectNode sent = instance("orders", "a", 1).put("vipAddress", "a,b,c,d,e,f,g");

        assertThat(EurekaRequests.to(small)
                        .tryToRegister(sent.deepCopy().put("asgName", "n".repeat(3_900)))
                        .text())
                .contains("registry-bytes-per-client");
        assertThat(List.of("a", "d", "orders"))
                .allMatch(each -> small.ports(each).isEmpty());
        EurekaRequests.to(small).register(sent);
    }

    @Test
    void aNumberInMetadataKeepsItsDigits() {
        String body =
                "{\"instance\":" + instance("orders", "a", 1).toString().replace("{}", "{\"version\":1.10}") + '}';

        assertThat(eureka.send("POST /apps/ORDERS", body).status()).isEqualTo(204);
        assertThat(eureka.get("/apps").findValuesAsText("version")).containsExactly("1.10");
    }

    @Test
    void errorsAreReadableAndThoseOfHeartbeatsHaveNoBody() {
        EurekaRequests curl = eureka.with("Accept", "*/*");

        assertThat(curl.send("PUT /apps/NO/x", "")).isEqualTo(new EurekaRequests.Response(404, ByteString.EMPTY));
        assertThat(curl.send("GET /apps/%1b%5b2J", "")).isEqualTo(new EurekaRequests.Response(404, ByteString.EMPTY));
        assertThat(curl.send("PUT /apps/NO/x/metadata?%1b=1", "").text())
                .isNotEmpty()
                .doesNotContain("\u001b");
        assertThat(List.of("{\"instance\":{\"app\":\"A\",}}", "{instance:{}}"))
                .allSatisfy(body -> assertThat(eureka.send("POST /apps/A", body).text())
                        .startsWith("The registration is not valid JSON at line 1"));
    }

    @Test
    void aClientThatMustReloadStillGetsTheChanges() {
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.list("/apps/ORDERS")).hasSize(1);
        eureka.register(instance("orders", "b", 1));

        JsonNode delta = eureka.get("/apps/delta");
        assertThat(delta.findValuesAsText("apps__hashcode")).containsExactly("RELOAD_1_");
        assertThat(delta.findValuesAsText("actionType")).containsExactly("DELETED", "ADDED");
    }

    @Test
    void aListOfSeveralChunksIsWholeWithAndWithoutCompression() throws IOException {
        Random random = new Random(1);
        byte[] noise = new byte[2_700];
        for (int port = 1; port <= 250; port++) {
            random.nextBytes(noise);
            eureka.register(instance("orders", "i" + port, port)
                    .put("asgName", Base64.getEncoder().encodeToString(noise)));
        }

        assertThat(eureka.list("/apps/ORDERS")).hasSize(250).doesNotHaveDuplicates();
        try (InputStream plain = new GZIPInputStream(eureka.with("Accept-Encoding", "gzip")
                .send("GET /apps", "")
                .body()
                .newInput())) {
            assertThat(new JsonMapper().readTree(plain.readAllBytes()).findValues("instanceId"))
                    .hasSize(250);
        }
    }
}
