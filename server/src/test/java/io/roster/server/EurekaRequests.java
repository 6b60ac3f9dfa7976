// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Sends Eureka's requests to one server. Instances are at ports of 127.0.0.9, where no health check runs. */
record EurekaRequests(int port, Map<String, String> headers) {

    private static final JsonMapper JSON = new JsonMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    record Response(int status, ByteString body) {

        String text() {
            return body.toStringUtf8();
        }

        JsonNode json() {
            assertThat(status).as(text()).isEqualTo(200);
            return parse(text());
        }
    }

    static EurekaRequests to(Site site) {
        return new EurekaRequests(
                site.port(), Map.of("Accept", "application/json", "Content-Type", "application/json"));
    }

    EurekaRequests with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new EurekaRequests(port, all);
    }

    EurekaRequests as(String user, String password) {
        byte[] pair = (user + ':' + password).getBytes(StandardCharsets.UTF_8);
        return with("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    /** An instance as Spring's client sends it, with a lease that outlasts any test. */
    static ObjectNode instance(String name, String id, int port) {
        return (ObjectNode) parse("""
                {"instanceId":"%2$s","app":"%4$s","ipAddr":"127.0.0.9","hostName":"host-9","vipAddress":"%1$s",
                 "secureVipAddress":"%1$s","status":"UP","overriddenStatus":"UNKNOWN","lastDirtyTimestamp":1000,
                 "port":{"$":%3$d,"@enabled":"true"},"securePort":{"$":443,"@enabled":"false"},
                 "homePageUrl":"http://host-9:%3$d/","healthCheckUrl":"http://host-9:%3$d/actuator/health",
                 "leaseInfo":{"renewalIntervalInSecs":30,"durationInSecs":3600},"metadata":{}}
                """.formatted(name, id, port, name.toUpperCase(Locale.ROOT)));
    }

    void register(ObjectNode instance) {
        Response response = tryToRegister(instance);
        assertThat(response.status()).as(response.text()).isEqualTo(204);
    }

    Response tryToRegister(ObjectNode instance) {
        return send("POST /apps/" + instance.path("app").asText(), "{\"instance\":" + instance + '}');
    }

    int status(String request) {
        return send(request, "").status();
    }

    JsonNode get(String path) {
        return send("GET " + path, "").json();
    }

    /** Each instance in a response as its application, ID and status. */
    List<String> list(String path) {
        return get(path).findParents("instanceId").stream()
                .map(each -> String.join(
                        " ",
                        each.path("app").asText(),
                        each.path("instanceId").asText(),
                        each.path("status").asText()))
                .toList();
    }

    /** @param request a method and a path below /eureka */
    Response send(String request, String body) {
        String[] parts = request.split(" ", 2);
        HttpRequest.Builder built = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/eureka" + parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(built::header);
        HttpResponse<byte[]> response = HTTP.sendAsync(built.build(), HttpResponse.BodyHandlers.ofByteArray())
                .join();
        return new Response(response.statusCode(), ByteString.copyFrom(response.body()));
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
