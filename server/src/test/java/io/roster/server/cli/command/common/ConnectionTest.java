// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static java.net.HttpURLConnection.HTTP_OK;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.roster.proto.v1.ListServicesRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a command chooses its server and its protocol when a server is slow. */
@Tag("commands")
class ConnectionTest {

    private final List<HttpServer> proxies = new ArrayList<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        proxies.forEach(proxy -> proxy.stop(0));
    }

    /** A proxy that speaks only HTTP/1.1, and has an empty response for each call. */
    private ServerAddress proxy(boolean respondsToProbe) throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/health/live", exchange -> {
            if (respondsToProbe) {
                exchange.sendResponseHeaders(HTTP_OK, -1);
            }
        });
        proxy.createContext("/", exchange -> {
            calls.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(HTTP_OK, -1);
        });
        proxy.start();
        proxies.add(proxy);
        return ServerAddress.of("127.0.0.1:" + proxy.getAddress().getPort(), false, null);
    }

    @Test
    void aSlowServerIsNotTakenForAGrpcPort() throws IOException {
        try (Connection connection = Connection.open(List.of(proxy(false)))) {
            connection.registry().listServices(ListServicesRequest.getDefaultInstance());
        }

        assertThat(calls).containsExactly("/roster.v1.Config/CountListeners", "/roster.v1.Registry/ListServices");
    }

    @Test
    void aServerThatRespondsIsPreferredToASlowOne() throws IOException {
        ServerAddress responding = proxy(true);

        try (Connection connection = Connection.open(List.of(proxy(false), responding))) {
            assertThat(connection.address()).isEqualTo(responding);
        }
    }
}
