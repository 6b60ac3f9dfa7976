// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that a browser sends for web pages, to a server without authentication on a loopback address. */
class BrowserAccessTest {

    private static final String INSTANCE = "/nacos/v1/ns/instance?serviceName=orders&ip=66.66.66.66&port=1";

    private static HttpServer server;

    @BeforeAll
    static void start() {
        server = HttpServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "Sec-Fetch-Site, cross-site",
        "Sec-Fetch-Site, same-site",
        "Origin, https://evil.example",
        "Origin, http://127.0.0.1:1",
        "Origin, null",
    })
    void aPageOfAnotherSiteCannotChangeAnything(String header, String value) {
        for (String method : List.of("POST", "PUT", "PATCH", "DELETE")) {
            HttpServer.Answer answer = server.bare(method, INSTANCE, "weight=2", header, value);

            assertThat(answer.status()).as(method).isEqualTo(403);
            assertThat(answer.json().get("message").asText()).startsWith(header + ": \"" + value + "\" (expected: ");
        }
        assertThat(server.hosts("orders")).isEmpty();
    }

    @Test
    void aPageOfTheServerItselfMayChangeInstances() {
        String instance = "/nacos/v1/ns/instance?serviceName=own&ip=1.1.1.1&port=1";

        assertThat(server.bare("POST", instance, "", "Origin", "http://127.0.0.1:" + server.port())
                        .status())
                .isEqualTo(200);
        assertThat(server.bare("PUT", instance, "", "Sec-Fetch-Site", "same-origin")
                        .status())
                .isEqualTo(200);
        assertThat(server.bare("DELETE", instance, "", "Sec-Fetch-Site", "none").status())
                .isEqualTo(200);
    }

    @Test
    void aPageOfAnotherSiteCannotReadAnAnswer() {
        HttpServer.Answer answer = server.bare(
                "GET", "/health/live", "", "Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.whole().headers().map()).doesNotContainKey("access-control-allow-origin");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "evil.example",
                "evil.example:8848",
                "localhost.evil.example",
                "127.0.0.1.evil.example",
                "[::2]",
                "0.0.0.0"
            })
    void aHostNameThatAnAttackerHasRedirectedIsRefused(String host) {
        for (String request : List.of("GET /nacos/v1/ns/operator/switches", "DELETE " + INSTANCE, "GET /health/live")) {
            assertThat(server.raw(request, "Host: " + host))
                    .as(request)
                    .startsWith("HTTP/1.1 403")
                    .contains("Host: \\\"" + host
                            + "\\\" (expected: localhost, a loopback address or the value of bind, 127.0.0.1)");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost", "LOCALHOST:8848", "roster.localhost:1", "127.0.0.1:8848", "127.1.2.3", "[::1]:8848"
            })
    void theNamesOfThisMachineAreAccepted(String host) {
        assertThat(server.raw("GET /health/live", "Host: " + host)).startsWith("HTTP/1.1 200");
    }

    @Test
    void theNameOfAProxyCanBeAllowedAndTheErrorSaysHow() {
        try (HttpServer proxied = HttpServer.start(Map.of(Setting.HOST_NAMES, "a.example, Registry.example"))) {
            assertThat(proxied.raw("GET /health/live", "Host: registry.EXAMPLE:443"))
                    .startsWith("HTTP/1.1 200");
            assertThat(proxied.raw("GET /health/live", "Host: evil.registry.example"))
                    .startsWith("HTTP/1.1 403")
                    .contains("--host-names")
                    .doesNotContain("must forward");
        }
        assertThatThrownBy(() -> HttpServer.start(Map.of(Setting.HOST_NAMES, "https://registry.example")))
                .hasMessageContaining("host-names");
    }

    @Test
    void withAuthenticationEveryHostNameIsAccepted(@TempDir Path folder) {
        try (SecuredHttp secured = new SecuredHttp(folder)) {
            assertThat(HttpServer.raw(secured.port(), "GET /health/live", "Host: registry.example"))
                    .startsWith("HTTP/1.1 200");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /health/live", "GET /nacos/v1/ns/nosuch", "GET /nacos/v1/ns/instance", "GET /%zz"})
    void browsersMustNotGuessTheTypeOfAnAnswer(String request) {
        assertThat(server.raw(request, "Host: localhost")).containsIgnoringCase("X-Content-Type-Options: nosniff");
    }

    @Test
    void pagesOfConfiguredOriginsMayReadAndChange() {
        String console = "https://console.example";
        try (HttpServer open =
                HttpServer.start(Map.of(Setting.CORS_ORIGINS, "http://other.example:81, https://Console.example"))) {
            HttpServer.Answer preflight = open.bare(
                    "OPTIONS",
                    INSTANCE,
                    "",
                    "Origin",
                    console,
                    "Access-Control-Request-Method",
                    "PUT",
                    "Access-Control-Request-Headers",
                    "accesstoken");
            assertThat(preflight.status()).isEqualTo(200);
            assertThat(header(preflight, "Access-Control-Allow-Origin")).isEqualTo(console);
            assertThat(header(preflight, "Access-Control-Allow-Methods")).contains("PUT", "DELETE");
            assertThat(header(preflight, "Access-Control-Allow-Headers")).isEqualTo("accesstoken");

            HttpServer.Answer write =
                    open.bare("POST", INSTANCE, "", "Origin", console, "Sec-Fetch-Site", "cross-site");
            assertThat(write.body()).isEqualTo("ok");
            assertThat(header(write, "Access-Control-Allow-Origin")).isEqualTo(console);
            assertThat(header(write, "Vary")).isEqualTo("Origin");

            HttpServer.Answer foreign = open.bare("POST", INSTANCE, "", "Origin", "https://evil.example");
            assertThat(foreign.status()).isEqualTo(403);
            assertThat(foreign.whole().headers().map()).doesNotContainKey("access-control-allow-origin");
        }
    }

    @Test
    void aPreflightNeedsNoCredentials(@TempDir Path folder) {
        try (SecuredHttp secured = new SecuredHttp(folder, Map.of(Setting.CORS_ORIGINS, "*"))) {
            HttpServer.Answer preflight = secured.bare(
                    "OPTIONS", INSTANCE, "", "Origin", "https://any.example", "Access-Control-Request-Method", "POST");

            assertThat(preflight.status()).isEqualTo(200);
            assertThat(header(preflight, "Access-Control-Allow-Origin")).isEqualTo("*");
            assertThat(secured.bare("POST", INSTANCE, "", "Origin", "https://any.example")
                            .status())
                    .as("the request itself")
                    .isEqualTo(403);
        }
    }

    private static String header(HttpServer.Answer answer, String name) {
        return answer.whole().headers().firstValue(name).orElse("none");
    }
}
