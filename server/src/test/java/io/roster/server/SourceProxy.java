// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** Stands before the HTTP routes of a source. It records the requests, and can hide routes and names. */
final class SourceProxy implements AutoCloseable {

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Set<String> requests = ConcurrentHashMap.newKeySet();
    private final int target;
    private volatile UnaryOperator<String> rewriting = UnaryOperator.identity();
    private volatile String hidden = "";

    SourceProxy(int target) throws IOException {
        this.target = target;
        server.createContext("/", this::forward);
        server.setExecutor(Threads.oneEach("source-proxy"));
        server.start();
    }

    String address() {
        return "nacos://127.0.0.1:" + server.getAddress().getPort() + "?api=2&grpc=" + target;
    }

    /** Their methods and paths. */
    Set<String> requests() {
        return requests;
    }

    /** Changes the path and query of each request from now on. */
    void rewrite(UnaryOperator<String> next) {
        rewriting = next;
    }

    /** Lists of namespaces and configurations show {@code public} in place of the names that match. */
    void hide(String pattern) {
        hidden = pattern;
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(
                    exchange.getRequestMethod() + ' ' + exchange.getRequestURI().getPath());
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + target
                            + rewriting.apply(exchange.getRequestURI().toString())))
                    .method(
                            exchange.getRequestMethod(),
                            HttpRequest.BodyPublishers.ofByteArray(
                                    exchange.getRequestBody().readAllBytes()));
            exchange.getRequestHeaders().forEach((name, values) -> {
                if (!name.matches("(?i)connection|content-length|host|upgrade")) {
                    request.header(name, values.get(0));
                }
            });
            HttpResponse<String> response = client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .join();
            boolean isList = exchange.getRequestURI().toString().matches(".*(/namespaces|/history/configs|search=).*");
            byte[] body = (isList && !hidden.isEmpty() ? response.body().replaceAll(hidden, "public") : response.body())
                    .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().putAll(response.headers().map());
            exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
