// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.security.FormClient;
import io.roster.it.fixture.security.Keycloak;
import io.roster.it.fixture.server.RosterProcess;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's recipe against a real Keycloak that requires PKCE, at two members of a cluster. */
@Tag("security")
@Tag("pre-release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeycloakIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Keycloak redirects to it, but the test takes the code to Roster itself. */
    private static final String CONSOLE = "https://roster.example.com/ui/";

    @AutoClose
    private Keycloak keycloak;

    @AutoClose
    private ClusterProcesses cluster;

    @BeforeAll
    void start(@TempDir Path home, @TempDir Path folder) throws Exception {
        List<Document.Block> recipe =
                Document.read(Document.MANUAL.resolve("identity-providers.md")).blocks();
        ObjectNode client = (ObjectNode) JSON.readTree(recipe.get(0).text());
        ObjectNode entry = (ObjectNode) JSON.readTree(recipe.get(1).text());
        keycloak = new Keycloak(home);
        keycloak.createRealm();
        entry.put("issuer", keycloak.issuer()).put("clientSecret", keycloak.importClient(client.toString()));
        keycloak.importClient(
                client.put("clientId", "public").put("publicClient", true).toString());

        ObjectNode twoClients = entry.deepCopy().put("name", "two-clients").put("deviceClientId", "public");
        ObjectNode wrongScope = entry.deepCopy().put("name", "wrong-scope");
        wrongScope.putArray("scopes").add("groups");
        Path users = Files.writeString(
                folder.resolve("users.json"), "{\"issuers\": " + List.of(entry, twoClients, wrongScope) + '}');
        Path key = Files.writeString(folder.resolve("token.key"), "key0".repeat(11));
        cluster = new ClusterProcesses(2, "--users=" + users, "--token-key=" + key);
    }

    @Test
    void theCommandLogsIn(@TempDir Path home) throws Exception {
        Map<String, String> environment = Map.of("XDG_CONFIG_HOME", home.toString());
        try (RosterProcess login =
                RosterProcess.run(environment, "login", "--sso", "keycloak", "--server", server(0))) {
            login.awaitLine(line -> line.startsWith("Open "));
            keycloak.logIn(login.output().toString().replaceFirst(".*Open (\\S+) .*", "$1"));

            assertThat(login.exitCode()).as("%s", login.output()).isZero();
            assertThat(login.output()).contains("Logged in as keycloak#" + Keycloak.SUBJECT + '.');
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"keycloak", "two-clients"})
    void aDeviceLoginWithPkceEndsAtAnotherMember(String provider) throws Exception {
        JsonNode started = call(0, "StartDeviceLogin", Map.of("provider", provider));
        String code = started.path("deviceCode").asText();
        assertThat(code).as("%s", started).startsWith("pkce:");

        keycloak.logIn(started.path("verificationUri").asText());

        JsonNode ended = call(1, "PollDeviceLogin", Map.of("provider", provider, "deviceCode", code));
        assertThat(ended.path("user").asText()).as("%s", ended).isEqualTo(provider + '#' + Keycloak.SUBJECT);
    }

    @Test
    void aLoginOfTheConsoleEndsAtAnotherMember() throws Exception {
        HttpResponse<String> ended = logInAtConsole("keycloak");

        assertThat(ended.statusCode()).as(ended.body()).isEqualTo(200);
        assertThat(ended.headers().allValues("Set-Cookie")).anyMatch(cookie -> cookie.startsWith("roster-token=ey"));
    }

    @Test
    void aScopeThatTheRealmLacksIsNamed() throws Exception {
        assertThat(logInAtConsole("wrong-scope").body()).contains("invalid_scope (", "groups");
    }

    private HttpResponse<String> logInAtConsole(String provider) throws Exception {
        FormClient browser = new FormClient();
        HttpResponse<String> started = browser.post(
                URI.create(server(0) + "/ui/sso/start"), Map.of("provider", provider, "redirectUri", CONSOLE));
        assertThat(started.statusCode()).as(started.body()).isEqualTo(200);
        URI callback = keycloak.logIn(JSON.readTree(started.body()).path("url").asText());
        assertThat(callback).asString().startsWith(CONSOLE + '?');
        return browser.post(URI.create(server(1) + "/ui/sso/finish"), callback.getRawQuery());
    }

    private JsonNode call(int member, String method, Map<String, String> request) throws Exception {
        return JSON.readTree(new FormClient()
                .send(HttpRequest.newBuilder(URI.create(server(member) + "/roster.v1.Auth/" + method))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(request))))
                .body());
    }

    private String server(int member) {
        return "http://127.0.0.1:" + cluster.ports().get(member);
    }
}
