// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/** The unary calls of Roster's API over HTTP with JSON, as an operator, at one server or at the HTTP proxy. */
public final class Api {

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .build();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String url;
    private final String token;

    public Api(int port) {
        this("http://127.0.0.1:" + port, Servers.TOKEN);
    }

    private Api(String url, String token) {
        this.url = url;
        this.token = token;
    }

    /** The same API for another user. */
    public Api as(String otherToken) {
        return new Api(url, otherToken);
    }

    public String token() {
        return token;
    }

    String url() {
        return url;
    }

    /**
     * Makes a call, which must succeed.
     *
     * @param method such as {@code Operator/ListOverrides}
     * @param request JSON, in which names need no quotes and strings may have single ones
     */
    public JsonNode call(String method, String request) {
        try {
            HttpResponse<String> response = send(request("/roster.v1." + method)
                    .header("Content-Type", "application/json")
                    .header("Authorization", "Bearer " + token)
                    .POST(HttpRequest.BodyPublishers.ofString(
                            JSON.readTree(request).toString())));
            assertThat(response.statusCode())
                    .as("%s %s at %s: %s", method, request, url, response.body())
                    .isEqualTo(200);
            return JSON.readTree(response.body());
        } catch (IOException failure) {
            throw new UncheckedIOException(method + " at " + url, failure);
        }
    }

    /** Makes a call and returns the elements of a repeated field of the response. */
    public List<JsonNode> list(String method, String request, String field) {
        return call(method, request).path(field).valueStream().toList();
    }

    /** The value of a metric without labels. */
    public double metric(String name) throws IOException {
        return send(request("/metrics").header("Authorization", "Bearer " + token))
                .body()
                .lines()
                .filter(line -> line.startsWith(name + ' '))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    public boolean isReady() {
        return serves("/health/ready");
    }

    /** Whether a GET gets status 200. */
    public boolean serves(String path) {
        try {
            return send(request(path)).statusCode() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(Timeouts.EVENT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException {
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
    }
}
