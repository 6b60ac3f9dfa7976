// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.Lists;
import io.roster.server.fixture.Archives;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Repeats a session with the console API of a real Nacos, and expects the same responses. */
@Tag("clients")
@Tag("gate")
class ConsoleApiTest {

    private static final Path RECORDING = Path.of("src/test/resources/nacos/console-3.0.3.txt");

    private final SoftAssertions softly = new SoftAssertions();
    private String configId = "";
    private String historyId = "";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"/nacos, ''", "/registry, /registry", "'', ''"})
    void theResponsesAreThoseOfNacos(String contextPath, String base) throws IOException {
        Path users = new UsersText().user("nacos", "operate *").in(folder.resolve("users.json"));
        try (HttpServer server = HttpServer.start(Map.of(
                Setting.USERS,
                users,
                Setting.DATA_DIR,
                folder.resolve("data"),
                Setting.DURABLE,
                true,
                Setting.SHUTDOWN_GRACE,
                0,
                Setting.CONTEXT_PATH,
                contextPath.isEmpty() ? "/" : contextPath))) {
            String token = server.bare("POST", base + "/v3/auth/user/login", "username=nacos&password=secret")
                    .json()
                    .path("accessToken")
                    .asText();
            for (List<String> call : recording()) {
                String[] request = call.get(0)
                        .replace("$ID", configId)
                        .replace("$NID", historyId)
                        .split(" ", 2);
                String[] expected = call.get(1).strip().split(" ", 2);
                String path =
                        request[1].startsWith("/nacos") ? request[1].replace("/nacos", contextPath) : base + request[1];

                HttpServer.Answer answer = send(server, request[0], path, token);

                softly.assertThat(answer.status())
                        .as("%s: %s", path, answer.body())
                        .hasToString(expected[0]);
                if (expected[1].equals("zip")) {
                    softly.assertThat(answer.body()).startsWith("PK").contains("G/app", ".metadata.yml");
                } else {
                    compare(call.get(0) + ' ', new JsonMapper().readTree(expected[1]), answer.json());
                }
            }
        }
        softly.assertAll();
    }

    @Test
    void thePermissionsAreThoseOfTheAdminApi() throws IOException {
        try (SecuredHttp http = new SecuredHttp(folder)) {
            for (String route : recording().stream()
                    .map(call -> call.get(0).split("\\?", 2)[0])
                    .distinct()
                    .toList()) {
                boolean needsOperate =
                        route.matches("(?!GET).*/namespace|(PUT|DELETE) .*/service.*|.*/listener/ip|.*/auth/.*");
                boolean needsWrite = needsOperate || route.matches("(?!GET).*|.*/(listener|subscribers)");

                softly.assertThat(http.ask(route, SecuredHttp.ORDERS).status())
                        .as(route)
                        .isEqualTo(route.endsWith("/state") ? 200 : 403);
                softly.assertThat(http.status(route, http.reader) == 403)
                        .as("reader: %s", route)
                        .isEqualTo(needsWrite);
                softly.assertThat(http.status(route, http.writer) == 403)
                        .as("writer: %s", route)
                        .isEqualTo(needsOperate);
            }
        }
        softly.assertAll();
    }

    private static List<List<String>> recording() throws IOException {
        return Lists.partition(
                Files.readAllLines(RECORDING).stream()
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList(),
                2);
    }

    private HttpServer.Answer send(HttpServer server, String method, String path, String token) throws IOException {
        if (path.contains("/import?")) {
            return server.upload(path + "&accessToken=" + token, Archives.zip("G/app", "imported"));
        }
        if (path.contains("/clone?")) {
            return server.json(
                    method,
                    path,
                    "[{\"cfgId\":" + configId + ",\"dataId\":\"app\",\"group\":\"G\"}]",
                    "accessToken",
                    token);
        }
        HttpServer.Answer answer = server.bare(
                method, path, "", "accessToken", token, "betaIps", path.endsWith("content=beta") ? "127.0.0.2" : "");
        if (path.contains("/config/list?")) {
            configId = answer.data().at("/pageItems/0/id").asText();
        } else if (path.contains("/history/list?")) {
            historyId = answer.data().at("/pageItems/0/id").asText();
        }
        return answer;
    }

    /** Roster may have further fields. */
    private void compare(String place, JsonNode expected, JsonNode actual) {
        if (expected.isObject() && actual.isObject()) {
            expected.forEachEntry((name, value) -> compare(place + '/' + name, value, actual.path(name)));
        } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
            for (int i = 0; i < expected.size(); i++) {
                compare(place + '/' + i, expected.get(i), actual.get(i));
            }
        } else if (!expected.asText().equals("<" + actual.getNodeType() + '>')) {
            softly.assertThat(actual.toString()).as(place).isEqualTo(expected.toString());
        }
    }
}
