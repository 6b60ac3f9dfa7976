// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Details of Nacos's admin API that its tools rely on. */
class AdminApiTest {

    private static final String CONFIG = "/v3/admin/cs/config";

    private static HttpServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = HttpServer.start(Map.of(Setting.DURABLE, true, Setting.DATA_DIR, folder, Setting.SHUTDOWN_GRACE, 0));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void healthyOnlyLeavesOutUnhealthyInstancesEvenBelowTheProtectionThreshold() {
        String instance =
                "/v3/admin/ns/instance?serviceName=s&ip=127.0.0.1&ephemeral=false&metadata=roster.check%3Dnone";
        server.post(instance + "&port=1");
        server.post(instance + "&port=2&healthy=false");
        server.post(instance + "&port=3&enabled=false");
        server.put("/v3/admin/ns/service?serviceName=s&protectThreshold=1");

        String list = "/v3/admin/ns/instance/list?serviceName=s";
        assertThat(server.get(list).data().findValuesAsText("port")).containsExactly("1", "2", "3");
        assertThat(server.get(list + "&healthyOnly=true").data().findValuesAsText("port"))
                .containsExactly("1", "3");
        assertThat(server.get(list + "&healthyOnly=true&clusterName=DEFAULT").data())
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"/v1/cs/configs, src_user", "/v2/cs/config, srcUser", "/v3/admin/cs/config, srcUser"})
    void withoutAuthenticationAToolNamesTheAuthor(String path, String parameter) {
        String name = "?group=G&dataId=" + path.replace('/', '_');
        server.post(path + name + "&content=1&" + parameter + "=ann");
        assertThat(server.get(CONFIG + name).data().get("createUser").asText()).isEqualTo("ann");

        server.delete(path + name + '&' + parameter + "=bob");
        assertThat(server.get("/v3/admin/cs/history/list" + name).data().findValuesAsText("srcUser"))
                .containsExactly("bob", "ann");
    }

    @Test
    void aNamedAuthorHasNoSmallerShareOfTheMemory(@TempDir Path folder) {
        try (HttpServer small = HttpServer.start(Map.of(
                Setting.DURABLE,
                true,
                Setting.DATA_DIR,
                folder,
                Setting.SHUTDOWN_GRACE,
                0,
                Setting.MAX_HELD_BYTES,
                20_000,
                Setting.PRINCIPAL_SHARE,
                "0.01"))) {
            HttpServer.Answer response = small.post(CONFIG + "?groupName=G&dataId=a&content=1&srcUser=ann");
            assertThat(response.status()).as(response.body()).isEqualTo(200);
        }
    }

    @Test
    void withAuthenticationTheAuthorIsTheUser(@TempDir Path folder) {
        try (SecuredHttp secured = new SecuredHttp(folder, Map.of(Setting.DURABLE, true))) {
            String name = "groupName=G&dataId=a&accessToken=" + secured.writer.secret();
            secured.ask("POST /nacos" + CONFIG, name + "&content=1&srcUser=ann");
            assertThat(secured.ask("GET /nacos" + CONFIG, name).data().findValuesAsText("createUser"))
                    .containsExactly("writer");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/cs/configs, group",
        "/v2/cs/config, group",
        "/v3/admin/cs/config, groupName",
        "/v3/admin/cs/history/list, groupName",
        "/v3/client/cs/config, groupName"
    })
    void aMissingGroupHasTheNameOfItsApiVersion(String path, String parameter) {
        assertThat(server.get(path + "?dataId=a").body()).contains("'" + parameter + "'");
    }

    /** Nacos's status codes differ in these cases, but scripts rely on the released ones. */
    @Test
    void requestsThatFindNothingKeepTheirReleasedResponses() {
        server.post(CONFIG + "?groupName=G&dataId=kept&content=1");
        server.post("/v3/admin/ns/instance?serviceName=kept&ip=127.0.0.1&port=1");

        HttpServer.Answer clone = server.json("POST", "/nacos" + CONFIG + "/clone?namespaceId=public", "[]");
        assertThat(clone.status()).isEqualTo(400);
        assertThat(clone.code()).isEqualTo(100_006);
        assertThat(server.get("/v3/admin/ns/instance/list?serviceName=kept&clusterName=other")
                        .data())
                .hasToString("[]");
        String history = "/v3/admin/cs/history?groupName=G&dataId=kept";
        assertThat(server.get(history).data().get("content").asText()).isEqualTo("1");
        assertThat(server.get(history + "&nid=999999").data().isNull()).isTrue();
        assertThat(server.get(CONFIG + "?groupName=G&dataId=kept")
                        .data()
                        .get("schema")
                        .textValue())
                .isEmpty();
    }

    @Test
    void aGrayVersionIsPublishedReadAndDeletedByItsName() {
        String name = "?groupName=G&dataId=gray";
        String gray = CONFIG + "/gray" + name + "&grayName=blue";
        server.post(CONFIG + name + "&content=stable&type=yaml");
        String rule = "&grayType=tagv2&grayVersion=1.0.0&grayPriority=7&grayMatchRuleExp=Vipserver-Tag+%3D+b";
        assertThat(server.post(gray + "&content=new" + rule).data().asBoolean()).isTrue();

        JsonNode read = server.get(gray).data();
        assertThat(read.get("content").asText()).isEqualTo("new");
        assertThat(read.get("type").asText()).isEqualTo("yaml");
        assertThat(read.get("grayName").asText()).isEqualTo("blue");
        assertThat(read.get("grayRule").asText())
                .isEqualTo("{\"type\":\"tagv2\",\"version\":\"1.0.0\",\"expr\":\"Vipserver-Tag=b\",\"priority\":7}");
        assertThat(content("gray", "b")).isEqualTo("new");
        assertThat(content("gray", "other")).isEqualTo("stable");

        assertThat(server.delete(gray).data().asBoolean()).isTrue();
        assertThat(server.get(gray).status()).isEqualTo(404);
        assertThat(content("gray", "b")).isEqualTo("stable");
    }

    @ParameterizedTest
    @CsvSource({"beta, 127.0.0.1", "tag, b", "percent, 100"})
    void theOtherRulesSelectClientsToo(String type, String expression) {
        String name = "?groupName=G&dataId=" + type;
        String gray = CONFIG + "/gray" + name + "&grayName=blue";
        server.post(CONFIG + name + "&content=stable");
        server.post(gray + "&content=new&grayType=" + type + "&grayRuleExp=" + expression);
        assertThat(content(type, "b")).isEqualTo("new");
        assertThat(server.get(gray).data().get("grayRule").asText()).contains("\"type\":\"" + type + '"');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        POST   | grayRuleExp=a%3Db                             | 10000 | grayName
        POST   | grayName=g                                    | 10000 | grayRuleExp
        POST   | grayName=a+b&grayRuleExp=a%3Db                | 20002 | gray
        POST   | grayName=g&grayRuleExp=a%3Db,c                | 20002 | one label with one value
        POST   | grayName=g&grayRuleExp=a%3Db%26%26c%3Dd       | 20002 | one label with one value
        POST   | grayName=g&grayRuleExp=a%3Db%7C%7Cc%3Dd       | 20002 | one label with one value
        POST   | grayName=g&grayRuleExp=a!%3Db                 | 20002 | one label with one value
        POST   | grayName=g&grayRuleExp=a%3D                   | 20002 | one label with one value
        POST   | grayName=g&grayRuleExp=a%3Db&grayType=other   | 20002 | grayType
        POST   | grayName=g&grayRuleExp=a%3Db&grayPriority=top | 20002 | grayPriority
        GET    | grayName=                                     | 10000 | grayName
        DELETE | grayName=                                     | 10000 | grayName
        """)
    void aBadRequestForAGrayVersionChangesNothing(String method, String query, int code, String message) {
        String name = "?groupName=G&dataId=rejected";
        server.post(CONFIG + name + "&content=stable");

        HttpServer.Answer response = server.call(method, CONFIG + "/gray" + name + "&content=new&" + query, "");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.code()).isEqualTo(code);
        assertThat(response.data().asText()).contains(message);
        assertThat(content("rejected", "b")).isEqualTo("stable");
        assertThat(server.get(CONFIG + "/gray" + name + "&grayName=g").status()).isEqualTo(404);
    }

    private static String content(String dataId, String tag) {
        return server.bare("GET", "/nacos/v1/cs/configs?group=G&dataId=" + dataId, "", "Vipserver-Tag", tag)
                .body();
    }
}
