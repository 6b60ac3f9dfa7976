// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.sun.net.httpserver.HttpServer;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Gives running gRPC clients their list of servers. Each client has a query string of its own. Thread: any. */
final class AddressServer implements AutoCloseable {

    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, List<String>> sent = new ConcurrentHashMap<>();
    private volatile List<String> servers;

    AddressServer(List<String> first) throws IOException {
        servers = first;
        http.createContext("/", exchange -> {
            List<String> current = servers;
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(String.join("\n", current).getBytes(StandardCharsets.UTF_8));
            }
            sent.put(exchange.getRequestURI().toString(), current);
        });
        http.start();
    }

    int port() {
        return http.getAddress().getPort();
    }

    /** Returns when all clients have the new list. */
    void set(List<String> next) {
        servers = next;
        Wait.until(
                "the new addresses in all clients", () -> sent.values().stream().allMatch(next::equals));
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
