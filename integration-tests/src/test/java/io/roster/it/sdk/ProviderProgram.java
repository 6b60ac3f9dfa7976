// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpServer;
import io.roster.client.RosterClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ForkJoinPool;

/** A provider with the manual's shutdown hook, whose own tasks occupy the common pool. Argument: a server. */
final class ProviderProgram {
    private ProviderProgram() {}

    public static void main(String[] arguments) throws IOException {
        for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
            ForkJoinPool.commonPool().execute(() -> Uninterruptibles.sleepUninterruptibly(Duration.ofHours(1)));
        }
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            // Each call then needs an open port, which is the hardest case for a shutdown.
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        RosterClient client = RosterClient.builder()
                .servers(arguments[0])
                .timeout(Duration.ofMinutes(1))
                .build();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            client.close();
            server.stop(1);
        }));
        client.registerInstanceAsync("orders", "127.0.0.1", server.getAddress().getPort())
                .join();
        System.out.println("registered");
    }
}
