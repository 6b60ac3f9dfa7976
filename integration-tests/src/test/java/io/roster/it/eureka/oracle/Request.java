// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka.oracle;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.UrlEscapers;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A request of Eureka's API.
 *
 * @param line the method and the path below the API's base
 * @param accept empty for no such header
 */
record Request(String line, String accept, String contentType, String body) {

    static final String JSON = "application/json";
    static final String XML = "application/xml";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static Request of(String line) {
        return new Request(line, JSON, "", "");
    }

    static Request register(ObjectNode instance, String contentType) {
        String body =
                contentType.equals(JSON) ? "{\"instance\":" + instance + '}' : Documents.toXml("instance", instance);
        return new Request("POST /apps/" + segment(instance.path("app").asText()), JSON, contentType, body);
    }

    static String segment(String name) {
        return UrlEscapers.urlPathSegmentEscaper().escape(name);
    }

    Request accepting(String type) {
        return new Request(line, type, contentType, body);
    }

    Response sendTo(int port) {
        String[] parts = line.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/eureka" + parts[1]))
                .timeout(Timeouts.EVENT)
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body));
        if (!accept.isEmpty()) {
            request.header("Accept", accept);
        }
        if (!contentType.isEmpty()) {
            request.header("Content-Type", contentType);
        }
        try {
            HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (IOException | InterruptedException failure) {
            throw new IllegalStateException(line, failure);
        }
    }

    record Response(int status, String body) {

        /** Its status, whether it has a body, and the format and content of a lookup. */
        SortedMap<String, String> facts() {
            SortedMap<String, String> facts = new TreeMap<>(
                    Map.of("code", Integer.toString(status), "has body", Boolean.toString(!body.isEmpty())));
            if (status == 200 && !body.isEmpty()) {
                facts.put("format", body.substring(0, 1));
                facts.putAll(Documents.values(body));
            }
            return facts;
        }
    }
}
