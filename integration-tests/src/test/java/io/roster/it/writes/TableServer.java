// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.ServerTables;
import io.roster.server.RosterServer;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.security.authentication.Passwords;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;

/** A secured server in this process, and the HTTP requests of its operator. */
final class TableServer implements AutoCloseable {

    static final JsonMapper JSON = new JsonMapper();
    static final String FORM = "application/x-www-form-urlencoded";

    /** The server has this key, but seals with a newer one. */
    final String olderKey = SecretKeys.newKey();

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .executor(Runnable::run)
            .build();
    private final RosterServer server;
    private String token = "";

    TableServer(Path folder) throws IOException {
        String users = """
                {"users": [{"name": "operator", "password": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.formatted(Passwords.hash(Secured.PASSWORD));
        String keys = SecretKeys.newKey() + '\n' + olderKey;
        server = RosterServer.builder()
                .port(0)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.USERS, Files.writeString(folder.resolve("users.json"), users))
                .set(Setting.SECRET_KEYS, Files.writeString(folder.resolve("keys"), keys))
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.DURABLE, true)
                .set(Setting.CHECKED_NETWORKS, "127.0.0.0/8")
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .start();
        token = call("Auth/Login", "{'user':'operator','password':'" + Secured.PASSWORD + "'}")
                .get("accessToken")
                .asText();
    }

    String url() {
        return "http://127.0.0.1:" + server.port();
    }

    int grpcPort() {
        return server.grpcPort();
    }

    String token() {
        return token;
    }

    WritingCalls writingCalls() {
        return new WritingCalls(new ServerTables(server));
    }

    /** No call returns this setting. */
    boolean isHealthChecked(ServiceName service) {
        return ((Registry) ServerTables.read(server, "node", "registry"))
                .settings(service)
                .healthChecked();
    }

    /** Calls a method of the native API with JSON that has single quotes. */
    JsonNode call(String method, String json) throws IOException {
        return JSON.readTree(send("POST /roster.v1." + method, "application/json", json.replace('\'', '"')));
    }

    JsonNode get(String path) throws IOException {
        return JSON.readTree(send("GET " + path, FORM, ""));
    }

    /** Sends a request that must succeed. Each character of the body is a byte. */
    String send(String route, String type, String body) throws IOException {
        HttpResponse<String> response = sendAs(token, route, type, body);
        assertThat(response.statusCode()).as("%s: %s", route, response.body()).isEqualTo(200);
        return response.body();
    }

    HttpResponse<String> sendAs(String bearer, String route, String type, String body) throws IOException {
        String[] methodAndPath = route.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url() + methodAndPath[1]))
                .timeout(Timeouts.EVENT)
                .header("Content-Type", type)
                .method(methodAndPath[0], HttpRequest.BodyPublishers.ofString(body, ISO_8859_1));
        if (!bearer.isEmpty()) {
            request.header("Authorization", "Bearer " + bearer);
        }
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
