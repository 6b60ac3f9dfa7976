// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.security.OidcProvider;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.security.SignOnBrowser;
import io.roster.it.fixture.security.SignOnBrowser.Page;
import io.roster.it.fixture.server.RosterProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins through a real provider in a real browser, at two members of a cluster. */
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SingleSignOnIT {

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AutoClose
    private final SignOnBrowser browser = new SignOnBrowser();

    @AutoClose
    private ClusterProcesses cluster;

    @AutoClose
    private OidcProvider provider;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        Path users = Files.writeString(folder.resolve("users.json"), "{}");
        Path key = Files.writeString(folder.resolve("token.key"), "key0".repeat(11));
        cluster = new ClusterProcesses(2, "--users=" + users, "--token-key=" + key);
        provider = new OidcProvider(console(0));
        Files.writeString(
                users, """
                {"users": [{"name": "admin", "password": "%s", "grants": [{"role": "operate", "namespace": "*"}]}],
                 "issuers": [%s,
                   {"name": "partners", "issuer": "%s", "clientId": "public", "redirectUris": ["%s"],
                    "rules": [{"claim": "sub", "value": "developer", "roles": ["missing"]},
                              {"claim": "email", "value": "guest@example.com",
                               "grants": [{"role": "read", "namespace": "test"}]}]}]}
                """.formatted(Secured.passwordHash(), provider.usersFileEntry(), provider.issuer(), console(0)));
        for (int i = 0; i < 2; i++) {
            cluster.server(i).awaitLine(line -> line.contains("loaded 1 keys of the issuer company"));
        }
    }

    @AfterEach
    void repair() {
        provider.fault("none");
    }

    @Test
    void aUserLogsInFromAnyMemberAndReturnsToTheSamePage() throws Exception {
        Page page = browser.logIn(console(1) + "#/configs", "operator");

        assertThat(page.user()).as(page.error()).isEqualTo("company#operator");
        assertThat(page.url()).isEqualTo(console(0) + "#/configs");
        assertThat(browser.commandLines())
                .contains("roster login --sso company --server " + server(0), "Bearer $ROSTER_TOKEN")
                .doesNotContain("--user", " -u ");
        assertThat(call(1, "Operator/ListPrincipals", "{}", page.token()).statusCode())
                .isEqualTo(200);
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(call(0, "Operator/ListAuditEvents", "{\"pageSize\": 100}", page.token())
                                .body())
                        .contains("company#operator", "operator@example.com")
                        .doesNotContain(page.token()));
    }

    @Test
    void aForeignAdminIsNotTheLocalOne() throws Exception {
        Page page = browser.logIn(console(0), "admin");

        assertThat(page.user()).as(page.error()).isEqualTo("company#admin");
        assertThat(call(0, "Operator/ListPrincipals", "{}", page.token()).body())
                .contains("company#admin does not have the operate permission");
        HttpRequest.Builder change = HttpRequest.newBuilder(
                        URI.create(server(0) + "/nacos/v1/auth/users?username=admin&newPassword=other"))
                .PUT(HttpRequest.BodyPublishers.noBody());
        assertThat(send(change, page.token()).statusCode()).isEqualTo(403);
    }

    @Test
    void onlyAProviderWithAMatchingRuleAcceptsAUser() {
        assertRejected(browser.logIn(console(0), "guest"), "the claim groups is [guests]");
        String token = browser.logIn(console(0), "operator").token();
        await().atMost(Timeouts.EVENT)
                .untilAsserted(
                        () -> assertThat(call(0, "Operator/ListAuditEvents", "{\"caller\": \"company#guest\"}", token)
                                        .body())
                                .contains("no rule matches"));
        assertRejected(browser.logIn(console(0), "partners", "developer"), "no grants");
        assertThat(browser.logIn(console(0), "partners", "guest").user()).isEqualTo("partners#guest");
    }

    @ParameterizedTest
    @ValueSource(strings = {"iss", "aud", "azp", "alg", "exp", "nonce", "sub", "signature"})
    void anIdTokenWithAWrongPartIsRejected(String part) {
        provider.fault(part);
        assertRejected(browser.logIn(console(0), "operator"), "the token's " + part + ':');
    }

    @Test
    void aCallbackWorksOnceOnAnyMemberAndOnlyForItsOwnLogin() {
        browser.interruptLogin(console(0), "developer");

        assertRejected(browser.openCallbackWithoutCookies(console(0)), "began in another browser");
        assertThat(browser.openCallback(console(1)).user()).isEqualTo("company#developer");
        assertRejected(browser.openCallback(console(1)), "invalid_grant");
        assertRejected(browser.openCallback(console(0)), "invalid_grant");

        assertRejected(browser.logIn(console(0), SignOnBrowser.CANCEL), "access_denied");
        assertRejected(browser.openCallback(console(0)), "began in another browser");
    }

    @Test
    void aNewKeyOfTheProviderReplacesTheOldOne() {
        String old = provider.applicationToken();
        awaitStatus(old, 200);
        provider.rotateKey();

        assertThat(browser.logIn(console(0), "developer").user()).isEqualTo("company#developer");
        // The other member learns of the key only from this application.
        try (RosterClient orders = cluster.server(1)
                .client()
                .namespace("test")
                .token(provider.applicationToken())
                .build()) {
            assertThat(orders.registerInstanceAsync("orders", "127.0.0.7", 8080))
                    .succeedsWithin(Timeouts.EVENT);
        }
        awaitStatus(old, 401);
    }

    @Test
    void onlyNewForeignLoginsFailWhileTheProviderIsDown() throws Exception {
        String token = browser.logIn(console(0), "operator").token();
        provider.fault("down");

        assertRejected(browser.logIn(console(0), "operator"), "the identity provider company is unavailable");
        assertThat(call(0, "Operator/ListPrincipals", "{}", token).statusCode()).isEqualTo(200);
        assertThat(call(0, "Auth/Login", "{\"user\": \"admin\", \"password\": \"secret\"}", "")
                        .body())
                .contains("accessToken");
    }

    @Test
    void theCommandSavesALoginOnlyIfItsUserConfirms(@TempDir Path home) throws Exception {
        assertThat(logInByCommand(home, SignOnBrowser.CANCEL, 1)).contains("access_denied");
        assertThat(home).isEmptyDirectory();

        assertThat(logInByCommand(home, "operator", 0)).contains("Logged in as company#operator.");
        try (RosterProcess later = RosterProcess.run(Map.of("XDG_CONFIG_HOME", home.toString()), "services")) {
            assertThat(later.exitCode()).as("%s", later.output()).isZero();
        }
    }

    @Test
    void aDeviceLoginContinuesOnAnotherMemberAndGivesOneToken() throws Exception {
        assertThat(call(0, "Auth/StartDeviceLogin", "{}", "").body()).contains("expected: company or partners");
        var started = new ObjectMapper()
                .readTree(call(0, "Auth/StartDeviceLogin", "{\"provider\": \"partners\"}", "")
                        .body());
        String poll = "{\"provider\": \"partners\", \"deviceCode\": " + started.get("deviceCode") + '}';
        assertThat(call(1, "Auth/PollDeviceLogin", poll, "").body()).isEqualToIgnoringWhitespace("{}");

        browser.confirmDevice(started.get("verificationUri").asText(), "guest");

        assertThat(call(1, "Auth/PollDeviceLogin", poll, "").body()).contains("partners#guest", "accessToken");
        assertThat(call(0, "Auth/PollDeviceLogin", poll, "").body()).contains("invalid_grant");
    }

    private String logInByCommand(Path home, String user, int exitCode) throws InterruptedException {
        try (RosterProcess command = RosterProcess.run(
                Map.of("XDG_CONFIG_HOME", home.toString()), "login", "--sso", "company", "--server", server(1))) {
            command.awaitLine(line -> line.startsWith("Open "));
            browser.confirmDevice(command.output().toString().replaceFirst(".*Open (\\S+) .*", "$1"), user);
            assertThat(command.exitCode()).as("%s", command.output()).isEqualTo(exitCode);
            return command.output().toString();
        }
    }

    private static void assertRejected(Page page, String reason) {
        assertThat(page.error()).contains(reason);
        assertThat(page.token()).isEmpty();
    }

    private void awaitStatus(String token, int status) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(
                                call(1, "Registry/ListServices", "{}", token).statusCode())
                        .isEqualTo(status));
    }

    private HttpResponse<String> call(int member, String method, String json, String token) throws Exception {
        return send(
                HttpRequest.newBuilder(URI.create(server(member) + "/roster.v1." + method))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json)),
                token);
    }

    private HttpResponse<String> send(HttpRequest.Builder request, String token) throws Exception {
        return http.send(
                request.header("Authorization", "Bearer " + token).build(), HttpResponse.BodyHandlers.ofString());
    }

    private String server(int member) {
        return "http://127.0.0.1:" + cluster.ports().get(member);
    }

    private String console(int member) {
        return server(member) + "/ui/";
    }
}
