// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users, roles and permissions that operators manage with the calls of Nacos. They are durable data. */
@Tag("security")
class UserApiTest {

    @TempDir
    private Path folder;

    private SecuredHttp http;

    @BeforeEach
    void start() {
        http = new SecuredHttp(folder, Map.of(Setting.DURABLE, true, Setting.STARTUP_GRACE, 0));
    }

    @AfterEach
    void stop() {
        http.close();
    }

    private HttpServer.Answer call(String method, String path, String form) {
        return http.bare(method, "/nacos" + path, form, "Authorization", "Bearer " + http.operator.secret());
    }

    private HttpServer.Answer get(String path) {
        return call("GET", path, "");
    }

    private int list(String token, String service) {
        return http.bare("GET", "/nacos/v1/ns/instance/list?serviceName=" + service, "", "accessToken", token)
                .status();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/auth/users /roles /permissions", "/v3/auth/user /role /permission"})
    void aUserGetsPermissionsByARoleAndKeepsThemAfterARestart(String paths) {
        String[] parts = paths.split(" ", -1);
        String users = parts[0];
        String base = users.substring(0, users.lastIndexOf('/'));
        String roles = base + parts[1];
        String permissions = base + parts[2];

        assertThat(call("POST", users, "username=developer&password=secret1").body())
                .contains("create user ok!");
        assertThat(list(http.login("developer", "secret1"), "orders")).isEqualTo(403);
        assertThat(call("POST", roles, "role=readers&username=developer").status())
                .isEqualTo(200);
        assertThat(call("POST", permissions, "role=readers&resource=pub*:*:*&action=r")
                        .status())
                .isEqualTo(400);
        assertThat(call("POST", permissions, "role=readers&resource=public:*:naming/ord*&action=r")
                        .status())
                .isEqualTo(200);
        assertThat(list(http.login("developer", "secret1"), "orders")).isEqualTo(200);
        assertThat(list(http.login("developer", "secret1"), "bills")).isEqualTo(403);

        stop();
        start();

        assertThat(list(http.login("developer", "secret1"), "orders")).isEqualTo(200);
        boolean isVersion1 = users.startsWith("/v1");
        HttpServer.Answer found = get(permissions + (isVersion1 ? "" : "/list") + "?role=readers&pageNo=1&pageSize=9");
        JsonNode page = isVersion1 ? found.json() : found.data();
        assertThat(page.get("pageItems").toString())
                .isEqualTo("[{\"role\":\"readers\",\"resource\":\"public:*:naming/ord*\",\"action\":\"r\"}]");

        String old = http.login("developer", "secret1");
        assertThat(call("PUT", users, "username=developer&newPassword=secret2").status())
                .isEqualTo(200);
        assertThat(list(old, "orders")).isEqualTo(403);
        assertThat(list(http.login("developer", "secret2"), "orders")).isEqualTo(200);
        assertThat(call("DELETE", roles + "?role=readers&username=developer", "")
                        .status())
                .isEqualTo(200);
        assertThat(list(http.login("developer", "secret2"), "orders")).isEqualTo(403);
        assertThat(call("DELETE", users + "?username=developer", "").status()).isEqualTo(200);
        assertThat(get(users + "/search?username=bo").body()).doesNotContain("developer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/auth/permissions", "/v3/auth/permission"})
    void onlyThePermissionThatIsNamedIsTakenAway(String path) {
        assertThat(http.operate("Operator/SetUserRole", """
            {"role": {"name": "ops", "grants": [
                {"role": "ROLE_OPERATE", "namespace": "a"},
                {"role": "ROLE_WRITE", "namespace": "b", "configPrefix": "G"},
                {"role": "ROLE_WRITE", "namespace": "c"},
                {"role": "ROLE_READ", "namespace": "d", "servicePrefix": "x"}]}}
            """).status()).isEqualTo(200);
        for (String[] permission : new String[][] {
            {"a:*:*", "rw", "r"}, {"b:G*:config/*", "rw", "r"}, {"c:*:*", "w", "r"}, {"d:*:naming/x*", "r", "rw"}
        }) {
            String query = path + "?role=ops&resource=" + permission[0] + "&action=";
            String before = http.operate("Operator/ListUserRoles", "{}").body();
            assertThat(call("DELETE", query + permission[2], "").body()).contains("delete permission ok!");
            assertThat(http.operate("Operator/ListUserRoles", "{}").body()).isEqualTo(before);
            assertThat(call("DELETE", query + permission[1], "").body()).contains("delete permission ok!");
        }
        assertThat(http.operate("Operator/ListUserRoles", "{}").body())
                .contains("ops")
                .doesNotContain("ROLE_");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/auth/users?username=none",
                "/v3/auth/user?username=none",
                "/v1/auth/roles?username=none&role=x",
                "/v3/auth/role?role=x",
                "/v1/auth/permissions?role=x&resource=a:*:*&action=r"
            })
    void deletingWhatIsNotThereIsNoError(String request) {
        assertThat(call("DELETE", request, "").body()).contains("ok!");
    }

    @Test
    void usersChangeTheirOwnPasswordsAndNoOthers() {
        call("POST", "/v1/auth/users", "username=developer&password=secret1");
        call("POST", "/v1/auth/users", "username=tester&password=secret1");
        String path = "/nacos/v1/auth/users?newPassword=secret2&accessToken=" + http.login("developer", "secret1");

        assertThat(http.bare("PUT", path, "username=tester").status()).isEqualTo(403);
        assertThat(http.bare("PUT", "/nacos/v1/auth/users", "username=tester&newPassword=x")
                        .status())
                .isEqualTo(403);
        assertThat(http.bare("PUT", path, "username=developer").status()).isEqualTo(200);

        assertThat(http.login("developer", "secret2")).isNotEmpty();
        assertThat(http.login("tester", "secret1")).isNotEmpty();
    }

    @Test
    void theRoleOfAdministratorsPermitsEverything() {
        call("POST", "/v1/auth/users", "username=root&password=secret1");
        call("POST", "/v1/auth/roles", "username=root&role=ROLE_ADMIN");
        HttpServer.Answer login = http.bare("POST", "/nacos/v1/auth/login?username=root", "password=secret1");
        assertThat(login.json().get("globalAdmin").asBoolean()).isTrue();
        for (String path : List.of("/v1/auth/roles", "/v3/auth/role")) {
            HttpServer.Answer deletion = call("DELETE", path + "?role=ROLE_ADMIN", "");
            assertThat(deletion.status()).isEqualTo(400);
            assertThat(deletion.body()).contains("role ROLE_ADMIN cannot be changed");
        }
        assertThat(http.operate("Operator/DeleteUserRole", "{\"name\":\"ROLE_ADMIN\"}")
                        .body())
                .contains("role ROLE_ADMIN cannot be changed");
        assertThat(list(http.login("root", "secret1"), "orders"))
                .as("the role is built in")
                .isEqualTo(200);
        assertThat(call("POST", "/v1/auth/permissions", "role=ROLE_ADMIN&resource=*:*:*&action=r")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void passwordsAndTheirHashesAreNeverShown() {
        call("POST", "/v1/auth/users", "username=developer&password=secret1");
        for (String path :
                new String[] {"/v1/auth/users?pageNo=1&pageSize=9", "/v3/auth/user/list?pageNo=1&pageSize=9"}) {
            assertThat(get(path).body()).contains("deployer", "developer").doesNotContain("$2", "secret");
        }
    }

    @Test
    void usersInTheUsersFileAreChangedThere() {
        assertThat(call("POST", "/v1/auth/users", "username=deployer&password=x")
                        .body())
                .contains("deployer is already in the users file");
        assertThat(call("PUT", "/v1/auth/users", "username=deployer&newPassword=x")
                        .body())
                .contains("only by editing that file");
        assertThat(call("DELETE", "/v1/auth/users?username=deployer", "").status())
                .isEqualTo(400);
        assertThat(http.login("deployer", "secret")).isNotEmpty();
    }

    @Test
    void wrongValuesChangeNothing() {
        assertThat(call("POST", "/v1/auth/users", "username=developer").status())
                .isEqualTo(400);
        assertThat(call("POST", "/v1/auth/users", "username=b%20b&password=x").status())
                .isEqualTo(400);
        assertThat(call("POST", "/v1/auth/users", "username=developer&password=" + "x".repeat(73))
                        .status())
                .isEqualTo(400);
        assertThat(call("POST", "/v1/auth/roles", "username=nobody&role=x").status())
                .isEqualTo(404);
        assertThat(call("POST", "/v1/auth/permissions", "role=unknown&resource=*:*:*&action=r")
                        .status())
                .isEqualTo(404);
        call("POST", "/v1/auth/users", "username=developer&password=secret1");
        call("POST", "/v1/auth/roles", "username=developer&role=x");
        for (String permission : new String[] {
            "resource=public:G:*&action=r", "resource=public&action=r", "resource=*:*:*&action=x", "resource=*:*:*"
        }) {
            assertThat(call("POST", "/v1/auth/permissions", "role=x&" + permission)
                            .status())
                    .as(permission)
                    .isEqualTo(400);
        }
        assertThat(call("POST", "/v1/auth/users/admin", "password=x").status()).isEqualTo(409);
    }

    @Test
    void onlyOperatorsManageUsers() {
        String writer = "Bearer " + http.writer.secret();
        assertThat(http.bare("POST", "/nacos/v1/auth/users", "username=x&password=x", "Authorization", writer)
                        .status())
                .isEqualTo(403);
        assertThat(http.bare("GET", "/nacos/v3/auth/user/list", "", "Authorization", writer)
                        .status())
                .isEqualTo(403);
    }
}
