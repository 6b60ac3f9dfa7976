// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.RosterServer;
import io.roster.server.fixture.Ports;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartingMemberTest {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = Ports.free();

    /** After a 403, a Nacos client throws an exception instead of using another member or its cache. */
    @Test
    void aSecuredMemberIsUnavailableUntilItCanCheckCredentials(@TempDir Path folder) throws IOException {
        int clusterPort = Ports.free();
        List<Integer> whileStarting = new ArrayList<>();
        try (RosterServer server = RosterServer.builder()
                .port(port)
                .set(Setting.GRPC_PORT, Ports.free())
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.USERS, new UsersText().user("shop", "read prod").in(folder.resolve("users")))
                .set(Setting.TOKEN_KEY, Files.writeString(folder.resolve("token.key"), "QUJD".repeat(12)))
                .set(Setting.CLUSTER_PORT, clusterPort)
                .set(Setting.CLUSTER_MEMBERS, "127.0.0.1:" + clusterPort)
                .afterJoin(members -> whileStarting.addAll(List.of(
                        status("GET", "/nacos/v1/cs/configs?dataId=a&group=g&accessToken=any", ""),
                        status("POST", "/nacos/v1/auth/login", "username=shop&password=any"),
                        status("PUT", "/eureka/apps/SHOP/one", ""),
                        status("POST", "/nacos/v1/cs/configs?accessToken=any", "content=" + "x".repeat(70_000)))))
                .start()) {
            assertThat(whileStarting).containsExactly(503, 503, 503, 503);
            assertThat(server.port()).isEqualTo(port);
            assertThat(status("GET", "/nacos/v1/cs/configs?dataId=a&group=g", ""))
                    .isEqualTo(403);
            assertThat(status("GET", "/unknown", "")).isEqualTo(403);
        }
    }

    private int status(String method, String path, String form) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, BodyPublishers.ofString(form))
                .build();
        return http.sendAsync(request, BodyHandlers.discarding()).join().statusCode();
    }
}
