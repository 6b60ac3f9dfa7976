// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.Slapd;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** While the directory cannot check passwords, running instances keep their leases, and nothing else is accepted. */
@Tag("security")
class LdapOutageIT {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String USER = "operator:secret";
    private static final String EUREKA = "/eureka/apps/ORDERS";
    private static final String NACOS = "/nacos/v1/ns/instance";
    private static final String INSTANCE = """
            {"instance": {"instanceId": "%s", "app": "ORDERS", "hostName": "127.0.0.9", "ipAddr": "127.0.0.9",
             "vipAddress": "orders", "status": "UP", "port": {"$": 1, "@enabled": "true"}}}""";
    private static final String LEASE =
            "&metadata=preserved.ip.delete.timeout%3D3600000,preserved.heart.beat.timeout%3D3600000";

    private final Path directory;

    @AutoClose
    private final Slapd slapd;

    @AutoClose
    private final RosterServer server;

    LdapOutageIT(@TempDir Path directory) throws Exception {
        this.directory = directory;
        slapd = new Slapd(directory);
        server = RosterServer.builder()
                .port(RosterProcess.freePorts())
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.EUREKA_NAMESPACE, "public")
                .set(Setting.USERS, slapd.usersFile(directory, ldap -> {}))
                .set(Setting.DATA_DIR, directory.resolve("data"))
                .start();
    }

    private int send(String user, String method, String path, String json) throws Exception {
        return respond(user, method, path, json).statusCode();
    }

    private HttpResponse<String> respond(String user, String method, String path, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(user.getBytes(UTF_8)))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Any revocation also ends the minute for which all passwords are cached. */
    private void revoke(String user) throws Exception {
        assertThat(send("admin:local", "POST", "/roster.v1.Operator/RevokeLogins", "{\"user\": \"" + user + "\"}"))
                .isEqualTo(200);
    }

    private void registerAndBeginOutage() throws Exception {
        assertThat(send(USER, "POST", EUREKA, INSTANCE.formatted("a"))).isEqualTo(204);
        assertThat(send(USER, "POST", NACOS + "?serviceName=stock&ip=127.0.0.9&port=2" + LEASE, ""))
                .isEqualTo(200);
        Files.writeString(directory.resolve("ldap-password"), "outdated");
        revoke("corp#developer");
    }

    @Test
    void onlyTheHeartbeatsOfExistingInstancesAreAcceptedUntilARevocation() throws Exception {
        registerAndBeginOutage();
        String beat = NACOS + "/beat?serviceName=stock&ip=127.0.0.9&port=";

        assertThat(send(USER, "PUT", EUREKA + "/a", "")).isEqualTo(200);
        assertThat(send(USER, "PUT", EUREKA + "/a", "")).isEqualTo(200);
        assertThat(send(USER, "PUT", beat + 2, "")).isEqualTo(200);
        String moving = URLEncoder.encode("{\"ip\":\"127.0.0.9\",\"port\":2,\"cluster\":\"moved\"}", UTF_8);
        assertThat(send(USER, "PUT", beat + "2&beat=" + moving, "")).isEqualTo(200);
        assertThat(respond("admin:local", "GET", NACOS + "/list?serviceName=stock", "")
                        .body())
                .contains("127.0.0.9")
                .doesNotContain("moved");

        assertThat(List.of(
                        send(USER, "PUT", EUREKA + "/b", ""),
                        send(USER, "PUT", beat + 3, ""),
                        send(USER, "POST", EUREKA, INSTANCE.formatted("b")),
                        send(USER, "PUT", EUREKA + "/a/status?value=DOWN", ""),
                        send(USER, "DELETE", EUREKA + "/a", ""),
                        send(USER, "GET", "/eureka/apps", ""),
                        send(USER, "GET", NACOS + "/list?serviceName=stock", ""),
                        send("operator:other", "PUT", EUREKA + "/a", "")))
                .containsOnly(503);

        revoke("corp#operator");
        assertThat(send(USER, "PUT", EUREKA + "/a", "")).isEqualTo(503);
    }

    @Test
    void aPasswordThatTheDirectoryHasSinceRejectedStaysRejected() throws Exception {
        registerAndBeginOutage();
        Files.writeString(directory.resolve("ldap-password"), "search");
        slapd.usersFile(directory, ldap -> ldap.put("userFilter", "(host=a)"));
        await().atMost(Timeouts.EVENT).until(() -> send(USER, "PUT", EUREKA + "/a", "") == 401);

        Files.writeString(directory.resolve("ldap-password"), "outdated");
        revoke("corp#guest");

        assertThat(send(USER, "PUT", EUREKA + "/a", "")).isEqualTo(503);
    }
}
