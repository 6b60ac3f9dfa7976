// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Version2And3Test {

    private static final String OK = "{\"code\":0,\"message\":\"success\",\"data\":\"ok\"}";

    private static HttpServer server;

    @BeforeAll
    static void start() {
        server = HttpServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v2/ns", "/v3/client/ns", "/v3/admin/ns"})
    void allVersionsRegisterInTheSameRegistry(String base) {
        String instance = "/instance?serviceName=all&groupName=g&ip=1.1.1.1&port=1";

        assertThat(server.post(base + instance).body()).isEqualTo(OK);
        assertThat(server.hosts("g@@all")).hasSize(1);
        assertThat(server.delete(base + instance).body()).isEqualTo(OK);
        assertThat(server.hosts("g@@all")).isEmpty();
    }

    @Test
    void version2ListsLikeVersion1AndVersion3ListsOnlyInstances() {
        server.post("/v2/ns/instance?serviceName=lists&ip=1.1.1.1&port=1");

        assertThat(server.get("/v2/ns/instance/list?serviceName=lists")
                        .data()
                        .get("name")
                        .asText())
                .isEqualTo("DEFAULT_GROUP@@lists");
        assertThat(server.get("/v3/client/ns/instance/list?serviceName=lists").data())
                .hasSize(1);
        assertThat(server.get("/v3/client/ns/instance/list?serviceName=unknown").data())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET    | /v2/ns/instance/list                                       | 400 | 10000",
                "POST   | /v2/ns/instance?serviceName=a&ip=1.1.1.1&port=99999        | 400 | 20002",
                "POST   | /v2/ns/instance?serviceName=a&ip=1.1.1.1&port=1&weight=-1  | 400 | 21001",
                "POST   | /v2/ns/instance?serviceName=a&ip=1.1.1.1&port=1&metadata=x | 400 | 21002",
                "PUT    | /v2/ns/instance?serviceName=unknown&ip=1.1.1.1&port=1       | 400 | 21004",
                "GET    | /v2/ns/instance?serviceName=unknown&ip=1.1.1.1&port=1       | 404 | 20004",
                "GET    | /v2/ns/client?clientId=unknown                              | 404 | 20004",
                "GET    | /v3/admin/ns/service?serviceName=unknown                    | 400 | 21008",
                "DELETE | /v3/admin/ns/service?serviceName=unknown                    | 400 | 21008",
                "GET    | /v3/admin/ns/instance/list?serviceName=unknown              | 404 | 30000",
            })
    void errorsHaveTheCodesOfNacos(String method, String path, int status, int code) {
        HttpServer.Answer answer = server.call(method, path, "");

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.code()).isEqualTo(code);
    }

    @Test
    void partialUpdatesKeepTheOtherValues() {
        server.post("/v3/client/ns/instance?serviceName=part&ip=1.1.1.1&port=1&weight=2&metadata=a=1");

        assertThat(server.put("/v3/admin/ns/instance/partial?serviceName=part&ip=1.1.1.1&port=1&enabled=false")
                        .body())
                .isEqualTo(OK);
        assertThat(server.get("/v3/client/ns/instance/list?serviceName=part").data())
                .isEmpty();
        assertThat(server.get("/v3/admin/ns/instance/list?serviceName=part")
                        .data()
                        .get(0)
                        .get("weight")
                        .asDouble())
                .isEqualTo(2);
    }

    @Test
    void clientsAreListedWithTheirRegistrations() {
        server.post("/v2/ns/instance?serviceName=pub&ip=9.9.9.9&port=9");

        assertThat(server.get("/v2/ns/client/list").data().toString()).contains("9.9.9.9:9#true");
        String client = "clientId=9.9.9.9:9%23true";
        assertThat(server.get("/v2/ns/client?" + client)
                        .data()
                        .get("clientType")
                        .asText())
                .isEqualTo("ipPort");
        assertThat(server.get("/v3/admin/ns/client/publish/list?" + client)
                        .data()
                        .toString())
                .isEqualTo("[{\"namespaceId\":\"public\",\"groupName\":\"DEFAULT_GROUP\",\"serviceName\":\"pub\","
                        + "\"publisherInfo\":{\"ip\":\"9.9.9.9\",\"port\":9,\"clusterName\":\"DEFAULT\"},"
                        + "\"namespace\":\"public\",\"group\":\"DEFAULT_GROUP\","
                        + "\"registeredInstance\":{\"ip\":\"9.9.9.9\",\"port\":9,\"cluster\":\"DEFAULT\"}}]");
        assertThat(server.get("/v2/ns/client/publish/list?" + client).data().toString())
                .isEqualTo("[{\"namespace\":\"public\",\"group\":\"DEFAULT_GROUP\",\"serviceName\":\"pub\","
                        + "\"registeredInstance\":{\"ip\":\"9.9.9.9\",\"port\":9,\"cluster\":\"DEFAULT\"}}]");
        assertThat(server.get("/v2/ns/client/subscribe/list?" + client).data()).isEmpty();
        assertThat(server.get("/v2/ns/client/service/publisher/list?serviceName=pub")
                        .data()
                        .get(0)
                        .get("clientId")
                        .asText())
                .isEqualTo("9.9.9.9:9#true");
    }

    @Test
    void servicesCanBeCreatedAndRemoved() {
        assertThat(server.post("/v3/admin/ns/service?serviceName=made&ephemeral=true")
                        .body())
                .isEqualTo(OK);
        assertThat(server.post("/v2/ns/service?serviceName=made").code()).isEqualTo(21_007);
        assertThat(server.get("/v2/ns/service/list").data().get("services").toString())
                .contains("made");
        assertThat(server.get("/v2/ns/service?serviceName=made")
                        .data()
                        .get("namespace")
                        .asText())
                .isEqualTo("public");
        assertThat(server.delete("/v2/ns/service?serviceName=made").body()).isEqualTo(OK);
    }

    @Test
    void version3ListsServicesWithTheirInstances() {
        server.post("/v1/ns/instance?serviceName=whole&namespaceId=whole&ip=1.1.1.1&port=1");

        JsonNode page = server.get("/v3/admin/ns/service/list?namespaceId=whole&withInstances=true")
                .data();
        assertThat(page.get("totalCount").asInt()).isEqualTo(1);
        assertThat(page.at("/pageItems/0/clusterMap/DEFAULT/hosts/0/ip").asText())
                .isEqualTo("1.1.1.1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/v1/ns/service/selector/types       | {\"code\":200,\"message\":null,\"data\":[\"label\",\"none\"]}",
                "/v3/admin/ns/service/selector/types | {\"code\":0,\"message\":\"success\",\"data\":[\"label\",\"none\"]}",
                "/v1/ns/health/checkers              | {\"HTTP\":{\"expectedResponseCode\":200,\"headers\":\"\",\"path\":\"\"},\"NONE\":{},\"TCP\":{}}",
                "/v3/admin/ns/health/checkers        | {\"code\":0,\"message\":\"success\",\"data\":{\"HTTP\":{\"expectedResponseCode\":200,\"headers\":\"\",\"path\":\"\"},\"NONE\":{},\"TCP\":{}}}",
                "/v3/admin/core/ops/ids              | {\"code\":0,\"message\":\"success\",\"data\":[]}",
            })
    void toolsLearnWhichFeaturesAreMissing(String path, String answer) {
        assertThat(server.get(path).body()).isEqualTo(answer);
    }

    @Test
    void oneNamespaceCanBeRead() {
        String namespace = "/v3/admin/core/namespace?namespaceId=";

        assertThat(server.get(namespace + "public")
                        .data()
                        .get("namespaceShowName")
                        .asText())
                .isEqualTo("public");
        assertThat(server.get(namespace + "unknown").status()).isEqualTo(404);
        assertThat(server.get(namespace + "unknown").code()).isEqualTo(22_001);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/ns/service/list?pageSize=1",
                "/v1/ns/catalog/services?pageSize=1",
                "/v1/ns/catalog/instances?serviceName=a&clusterName=DEFAULT&pageSize=1",
                "/v1/ns/service/subscribers?serviceName=a&pageSize=1",
                "/v2/ns/service/list?pageSize=1",
                "/v3/admin/ns/service/list?pageSize=1",
                "/v3/admin/ns/service/subscribers?serviceName=a&pageSize=1"
            })
    void pageZeroIsTheFirstPage(String path) {
        server.post("/v1/ns/instance?serviceName=a&namespaceId=paged&ip=1.1.1.1&port=1");
        server.post("/v1/ns/instance?serviceName=b&namespaceId=paged&ip=1.1.1.1&port=1");
        String page = path + "&namespaceId=paged&pageNo=";

        String first = server.get(page + 1).body();
        assertThat(first).doesNotContain("illegal");
        assertThat(server.get(page + 0).body()).isEqualTo(first);
        assertThat(server.get(page + -1).body()).isEqualTo(first);
    }

    @Test
    void theHealthRoutesForClientsReportAHealthyServer() {
        assertThat(server.get("/v3/admin/core/state/liveness").body()).isEqualTo(OK);
        assertThat(server.get("/v3/admin/core/state/readiness").body()).isEqualTo(OK);
        assertThat(server.get("/v1/ns/operator/metrics").body()).isEqualTo("{\"status\":\"UP\"}");
        assertThat(server.get("/v1/console/health/readiness").body()).isEqualTo("OK");
    }
}
