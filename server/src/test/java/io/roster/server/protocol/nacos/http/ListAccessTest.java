// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists, searches and exports have what a user may read. They are rejected if that is nothing in the namespace. */
class ListAccessTest {

    private static final ApiToken WRITER = ApiToken.random();
    private static final ApiToken OUTSIDER = ApiToken.random();
    private static final ApiToken OF_SERVICES = ApiToken.random();
    private static final ApiToken OF_CONFIGS = ApiToken.random();

    private static HttpServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        Path users = new UsersText()
                .token(WRITER, "writer", "write *")
                .token(OUTSIDER, "outsider", "operate elsewhere")
                .token(OF_SERVICES, "services", "read public ord")
                .token(OF_CONFIGS, "configs", "read public G/ord")
                .in(folder.resolve("users.json"));
        server = HttpServer.start(Map.of(
                Setting.USERS,
                users,
                Setting.DURABLE,
                true,
                Setting.DATA_DIR,
                folder.resolve("data"),
                Setting.SHUTDOWN_GRACE,
                0));
        for (String name : List.of("orders", "bills")) {
            assertThat(call(WRITER, "POST", "/v1/cs/configs?group=G&content=1&dataId=" + name)
                            .status())
                    .isEqualTo(200);
            assertThat(call(WRITER, "POST", "/v1/ns/service?serviceName=" + name)
                            .status())
                    .isEqualTo(200);
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static HttpServer.Answer call(ApiToken token, String method, String path) {
        return server.bare(method, "/nacos" + path, "", "accessToken", token.secret());
    }

    private static void assertListedOnlyFor(ApiToken permitted, ApiToken ofOtherKind, String path) {
        assertThat(call(permitted, "GET", path).body()).contains("orders").doesNotContain("bills");
        assertThat(call(ofOtherKind, "GET", path).status()).isEqualTo(403);
        assertThat(call(OUTSIDER, "GET", path).status()).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/cs/configs?export=true",
                "/v1/cs/configs?exportV2=true",
                "/v1/cs/configs?search=blur",
                "/v1/cs/configs?search=accurate",
                "/v1/cs/history/configs",
                "/v2/cs/config/searchDetail",
                "/v2/cs/history/configs",
                "/v3/admin/cs/config/export",
                "/v3/admin/cs/config/list",
                "/v3/admin/cs/history/configs",
                "/v3/console/cs/config/list"
            })
    void configurationsNeedAGrantInTheNamespace(String path) {
        assertListedOnlyFor(OF_CONFIGS, OF_SERVICES, path);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/ns/service/names?namespaceId=public",
                "/v1/ns/catalog/services?serviceNameParam=s",
                "/v3/admin/ns/service/list?serviceNameParam=s",
                "/v3/console/ns/service/list?groupNameParam=DEFAULT"
            })
    void aSearchOfServicesNeedsAGrantInTheNamespace(String path) {
        assertListedOnlyFor(OF_SERVICES, OF_CONFIGS, path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns/service/list?pageNo=1&pageSize=9", "/v3/admin/ns/service/list"})
    void aPlainListOfServicesIsEmptyWithoutAGrant(String path) {
        assertThat(call(OUTSIDER, "GET", path).status()).isEqualTo(200);
        assertThat(call(OUTSIDER, "GET", path).body()).doesNotContain("orders");
    }

    @Test
    void aSearchOfSeveralNamespacesHasOnlyWhatTheUserMayRead() {
        assertThat(call(OF_CONFIGS, "GET", "/v1/cs/configs?search=blur&tenant=*")
                        .body())
                .contains("orders")
                .doesNotContain("bills");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/ns/service/names?expr=rd.*r",
                "/v1/ns/service/names?expr=GROUP@@ord",
                "/v3/admin/ns/service/list?serviceNameParam=rd.*r"
            })
    void servicesAreFoundByTheExpressionsOfNacos(String path) {
        assertThat(call(WRITER, "GET", path).body()).contains("orders").doesNotContain("bills");
    }

    @Test
    void theNativeExportNeedsAGrantInTheNamespace() {
        assertThat(server.json("POST", "/roster.v1.Config/Export", "{}", "Authorization", "Bearer " + OUTSIDER.secret())
                        .status())
                .isEqualTo(403);
    }
}
