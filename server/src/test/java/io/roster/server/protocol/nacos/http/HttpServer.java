// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A real server on free ports, and a client of its main port. */
public final class HttpServer implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CONTEXT = "/nacos";

    private final RosterServer server;
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .build();

    private HttpServer(RosterServer server) {
        this.server = server;
    }

    public static HttpServer start() {
        return start(Map.of());
    }

    public static HttpServer start(Map<Setting, Object> settings) {
        RosterServer.Builder builder = RosterServer.builder().port(0);
        settings.forEach(builder::set);
        try {
            return new HttpServer(builder.start());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** An answer of the server. */
    record Answer(int status, String body, HttpResponse<String> whole) {

        JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (IOException noJson) {
                throw new AssertionError("no JSON: " + body, noJson);
            }
        }

        /** The data field of an answer of version 2 or 3. */
        JsonNode data() {
            return json().get("data");
        }

        int code() {
            return json().get("code").asInt();
        }
    }

    int port() {
        return server.port();
    }

    RosterServer server() {
        return server;
    }

    public Answer get(String path) {
        return call("GET", path, "");
    }

    public Answer post(String path) {
        return call("POST", path, "");
    }

    Answer put(String path) {
        return call("PUT", path, "");
    }

    Answer patch(String path) {
        return call("PATCH", path, "");
    }

    Answer delete(String path) {
        return call("DELETE", path, "");
    }

    /** Calls a path below the context path with its parameters in the query or in a form. */
    Answer call(String method, String path, String form) {
        return bare(method, CONTEXT + path, form);
    }

    /** Calls a path below the root. */
    Answer bare(String method, String path, String form, String... headers) {
        return send(
                method,
                path,
                "application/x-www-form-urlencoded",
                form.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(form),
                headers);
    }

    /** Sends a body in JSON. */
    Answer json(String method, String path, String body, String... headers) {
        return send(method, path, "application/json", BodyPublishers.ofString(body), headers);
    }

    /** Sends a form with one file. */
    Answer upload(String path, byte[] file) {
        return upload(path, "", file);
    }

    /**
     * Sends a form with a file.
     *
     * @param namespaceId another field of the form
     */
    Answer upload(String path, String namespaceId, byte[] file) {
        byte[] head = """
            --limit\r
            Content-Disposition: form-data; name="namespaceId"\r
            \r
            NAMESPACE\r
            --limit\r
            Content-Disposition: form-data; name="file"; filename="configs.zip"\r
            Content-Type: application/zip\r
            \r
            """.replace("NAMESPACE", namespaceId).getBytes(StandardCharsets.US_ASCII);
        byte[] tail = "\r\n--limit--\r\n".getBytes(StandardCharsets.US_ASCII);
        return send(
                "POST",
                path,
                "multipart/form-data; boundary=limit",
                BodyPublishers.ofByteArrays(List.of(head, file, tail)));
    }

    /** Reads a file below the context path. */
    byte[] bytes(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + CONTEXT + path))
                .build();
        return client.send(request, BodyHandlers.ofByteArray()).body();
    }

    private Answer send(String method, String path, String type, HttpRequest.BodyPublisher body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path))
                .timeout(Duration.ofSeconds(60))
                .method(method, body);
        if (body.contentLength() != 0) {
            request.header("Content-Type", type);
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body(), response);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
    }

    /** Sends a request with exactly these headers, such as a foreign Host, and returns the whole answer. */
    String raw(String request, String headers) {
        return raw(port(), request, headers);
    }

    static String raw(int port, String request, String headers) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nConnection: close\r\n" + headers + "\r\n\r\n")
                            .getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The instances of a service, listed with version 1. */
    JsonNode hosts(String service) {
        return get("/v1/ns/instance/list?serviceName=" + service).json().get("hosts");
    }

    @Override
    public void close() {
        server.close();
    }
}
