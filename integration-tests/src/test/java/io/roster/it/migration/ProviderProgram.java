// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.migration;

import com.sun.net.httpserver.HttpServer;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * An instance of {@code orders} that runs until it is killed. Its arguments are the servers, the user, the password and
 * the body of its responses. It prints its address when it is registered.
 */
public final class ProviderProgram {
    static final String REGISTERED = "registered ";

    private ProviderProgram() {}

    public static void main(String[] arguments) throws IOException {
        byte[] body = arguments[3].getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
        int port = server.getAddress().getPort();
        RosterClient.builder()
                .servers(arguments[0])
                .credentials(arguments[1], arguments[2])
                .timeout(Timeouts.EVENT)
                .build()
                .registerInstance("orders", Instance.of("127.0.0.1", port));
        System.out.println(REGISTERED + "127.0.0.1:" + port);
    }
}
