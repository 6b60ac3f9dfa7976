// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.client.ServiceNamesEvent;
import io.roster.client.Subscription;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code watchServices} against a server, and the gateway that is the example for it. */
@Tag("server")
class SdkServiceNamesTest {
    private static final Instance INSTANCE = Instance.of("127.0.0.8", 80);

    @Test
    void aWatchIsCompleteAgainAfterARestartThatHasLostAllData() {
        List<ServiceNamesEvent> events = new CopyOnWriteArrayList<>();
        int port = TestServer.freePorts();
        TestServer first = TestServer.startOn(port, "--startup-grace=0");
        try (first;
                RosterClient client = first.client().build()) {
            try (RosterClient provider = first.client().heartbeats().build()) {
                provider.registerInstance(ServiceName.of("shop", "lost"), INSTANCE);
            }
            client.registerInstance("of-another-group", INSTANCE);
            Subscription watch = client.watchServices("shop", events::add);
            awaitNames(events, "lost");

            first.close();
            try (TestServer second = TestServer.startOn(port, "--startup-grace=0", "--warm-start=false");
                    RosterClient provider = second.client().build()) {
                provider.registerInstance(ServiceName.of("shop", "new"), INSTANCE);
                awaitNames(events, "new");

                watch.close();
                int count = events.size();
                provider.registerInstance(ServiceName.of("shop", "unseen"), INSTANCE);
                List<ServiceNamesEvent> later = new CopyOnWriteArrayList<>();
                client.watchServices("shop", later::add);
                awaitNames(later, "new", "unseen");
                assertThat(events).hasSize(count);
            }
        }
    }

    @Test
    void theGatewayForwardsToServicesWhileTheyExist() throws Exception {
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", call -> {
            try (call) {
                call.sendResponseHeaders(200, 0);
                call.getResponseBody().write(call.getRequestURI().toString().getBytes(StandardCharsets.UTF_8));
            }
        });
        backend.start();
        Instance instance = Instance.of("127.0.0.1", backend.getAddress().getPort());
        int port = TestServer.freePorts();
        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient provider = server.client().build()) {
            provider.registerInstance("orders", instance);
            try (ExternalProgram gateway = ExternalProgram.through(
                    List.of("env", "ROSTER_SERVER=127.0.0.1:" + server.port()),
                    List.of(),
                    System.getProperty("java.class.path"),
                    Document.ROOT.resolve("server/release/example/Gateway.java").toString(),
                    "127.0.0.1",
                    Integer.toString(port))) {
                await().atMost(Timeouts.PROCESS)
                        .until(() ->
                                gateway.hasPrinted("routes: 1") && gateway.hasPrinted("listening on port " + port));
                assertThat(get(port, "/orders/7?full=true")).isEqualTo("200 /7?full=true");
                assertThat(get(port, "/payments/1")).isEqualTo("404 ");

                provider.registerInstance("payments", instance);
                await().atMost(Timeouts.PROCESS).until(() -> get(port, "/payments/1"), "200 /1"::equals);

                provider.deregisterInstance("orders", instance);
                await().atMost(Timeouts.PROCESS).until(() -> get(port, "/orders/7"), "404 "::equals);
            }
        } finally {
            backend.stop(0);
        }
    }

    private static void awaitNames(List<ServiceNamesEvent> events, String... names) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(events)
                        .last()
                        .satisfies(event -> assertThat(event.services())
                                .extracting(ServiceName::name)
                                .containsExactly(names)));
    }

    private static String get(int port, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
