// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.Slapd;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of password login, with the users of a real directory. */
@Tag("security")
class LdapClientsIT {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String INSTANCES = "/nacos/v1/ns/instance/list?serviceName=";

    @TempDir
    static Path directory;

    @AutoClose
    private static Slapd slapd;

    @AutoClose
    private static RosterServer server;

    @BeforeAll
    static void start() throws Exception {
        slapd = new Slapd(directory);
        server = RosterServer.builder()
                .port(RosterProcess.freePorts())
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.USERS, slapd.usersFile(directory, ldap -> {}))
                .set(Setting.DATA_DIR, directory.resolve("data"))
                .start();
    }

    @Test
    void theConsoleGetsASession() throws Exception {
        String cookie = post("/ui/login", "user=developer&password=secret")
                .headers()
                .firstValue("Set-Cookie")
                .orElseThrow();
        assertThat(get("/ui/session", "Cookie", cookie.split(";", 2)[0]).body())
                .contains("corp#Developer", "\"ldap\":true");
        assertThat(post("/ui/login", "user=developer").statusCode()).isEqualTo(403);
        assertThat(post("/ui/login", "user=guest&password=secret").body()).contains("no rule matches corp#guest");
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(
                                asAdmin("POST", "/roster.v1.Operator/ListAuditEvents", "{\"caller\": \"corp#guest\"}"))
                        .contains("no rule matches"));
    }

    @Test
    void theRevocationOfAMisspelledNameHasAWarning() throws Exception {
        String revoke = "/roster.v1.Operator/RevokeLogins";
        assertThat(basic("developer:secret", "public-orders")).isEqualTo(200);

        assertThat(asAdmin("POST", revoke, "{\"user\": \"corp#develper\"}")).contains("may be misspelled");
        assertThat(asAdmin("POST", revoke, "{\"user\": \"corp#developer\"}")).isEqualToIgnoringWhitespace("{}");
    }

    @Test
    void aLogoutIsAudited() throws Exception {
        String cookie = post("/ui/login", "user=operator&password=secret")
                .headers()
                .firstValue("Set-Cookie")
                .orElseThrow();
        send(
                "/ui/logout",
                HttpRequest.newBuilder()
                        .header("Cookie", cookie.split(";", 2)[0])
                        .POST(HttpRequest.BodyPublishers.noBody()));

        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(
                                asAdmin("POST", "/roster.v1.Operator/ListAuditEvents", "{\"text\": \"logout\"}"))
                        .contains("corp#operator"));
    }

    @Test
    void basicAuthenticationHasTheGrantsOfTheGroups() throws Exception {
        assertThat(basic("developer:secret", "public-orders")).isEqualTo(200);
        assertThat(basic("developer:secret", "orders")).isEqualTo(403);
        assertThat(basic("operator:", "orders")).isEqualTo(403);
    }

    @Test
    void theCommandLineLogsIn() throws Exception {
        Map<String, String> environment = Map.of("ROSTER_PASSWORD", "secret", "XDG_CONFIG_HOME", directory.toString());
        try (RosterProcess command =
                RosterProcess.run(environment, "user", "list", "--user=operator", "--server=" + address())) {
            assertThat(command.exitCode()).as("%s", command.output()).isZero();
            assertThat(command.output()).anyMatch(line -> line.contains("admin"));
        }
    }

    @Test
    void theSdkLogsIn() {
        try (RosterClient client = RosterClient.builder()
                .servers(address())
                .timeout(Timeouts.EVENT)
                .credentials("operator", "secret")
                .build()) {
            assertThat(client.getServices("")).isEmpty();
        }
    }

    @Test
    void anUnmodifiedNacosClientHasTheGrantsOfItsGroups() throws Exception {
        List<String> login = List.of("-Droster.user=developer", "-Droster.password=secret");
        try (NacosProgram program = NacosProgram.start(NacosVersion.V3_2_1, login, address(), "granted")) {
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
    }

    @Test
    void anOutageIsNotReportedAsAWrongPassword() throws Exception {
        Path password = Files.writeString(directory.resolve("ldap-password"), "outdated");
        try {
            assertThat(post("/ui/login", "user=twin&password=secret").statusCode())
                    .isEqualTo(503);
            for (String path : List.of("/nacos/v1/auth/login", "/nacos/v3/auth/user/login")) {
                assertThat(post(path, "username=twin&password=secret").statusCode())
                        .isEqualTo(503);
            }
            assertThat(basic("twin:secret", "orders")).isEqualTo(503);
            assertThat(basic("admin:local", "orders")).isEqualTo(200);
            awaitProblem("identity-provider", 1);
        } finally {
            Files.writeString(password, "search");
        }
    }

    @Test
    void aUserOfTheDirectoryCannotBeChangedHere() throws Exception {
        String query = "?role=shop&newPassword=other&username=corp%23Developer";
        String error = "belongs to an identity provider";
        assertThat(asAdmin("DELETE", "/nacos/v1/auth/users" + query, "")).contains(error);
        assertThat(asAdmin("PUT", "/nacos/v1/auth/users" + query, "")).contains(error);
        assertThat(asAdmin("DELETE", "/nacos/v1/auth/roles" + query, "")).contains(error);
        assertThat(asAdmin("POST", "/nacos/v1/auth/roles" + query, "")).contains(error);

        assertThat(asAdmin("GET", "/nacos/v1/auth/roles/search", ""))
                .contains("ROLE_ADMIN")
                .doesNotContain("shop");
        assertThat(asAdmin("DELETE", "/nacos/v1/auth/users?username=other%23Developer", ""))
                .contains("ok!");
    }

    @Test
    void aRejectedUsersFileIsAProblemUntilItIsFixed() throws Exception {
        slapd.usersFile(directory, ldap -> ldap.remove("name"));
        awaitProblem("file-reload", 1);
        slapd.usersFile(directory, ldap -> {});
        awaitProblem("file-reload", 0);
    }

    private static void awaitProblem(String kind, int value) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(asAdmin("GET", "/metrics", ""))
                        .contains("roster_problem{kind=\"" + kind + "\"} " + value));
    }

    private static String asAdmin(String method, String path, String json) throws Exception {
        String token = new ObjectMapper()
                .readTree(post("/nacos/v1/auth/login", "username=admin&password=local")
                        .body())
                .path("accessToken")
                .asText();
        HttpRequest.Builder request = HttpRequest.newBuilder()
                .headers("Authorization", "Bearer " + token, "Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json));
        return send(path, request).body();
    }

    private static String address() {
        return "127.0.0.1:" + server.port();
    }

    private static int basic(String credentials, String service) throws Exception {
        String encoded = Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
        return get(INSTANCES + service, "Authorization", "Basic " + encoded).statusCode();
    }

    private static HttpResponse<String> get(String path, String header, String value) throws Exception {
        return send(path, HttpRequest.newBuilder().header(header, value));
    }

    private static HttpResponse<String> post(String path, String form) throws Exception {
        return send(
                path,
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form)));
    }

    private static HttpResponse<String> send(String path, HttpRequest.Builder request) throws Exception {
        return HTTP.send(
                request.uri(URI.create("http://" + address() + path)).build(), HttpResponse.BodyHandlers.ofString());
    }
}
