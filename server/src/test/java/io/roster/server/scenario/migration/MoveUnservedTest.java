// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients of Nacos's locks and AI registry during a migration. A Roster plays the source, behind a proxy that adds the two
 * routes with which Nacos lists and redirects its connections.
 */
@Tag("migration")
class MoveUnservedTest {
    private final HttpClient http = HttpClient.newHttpClient();

    /** The connections of the source, each named after its module. */
    private final List<String> connections = new CopyOnWriteArrayList<>(List.of("naming", "config", "ai", "lock"));

    @Test
    void theCheckReportsThemAndTheCutOverLeavesThem(@TempDir Path folder) throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (Site there = new Site(folder.resolve("there"), Map.of());
                Site here = new Site(folder.resolve("here"), Map.of())) {
            proxy.createContext("/", exchange -> respond(exchange, there.port()));
            proxy.start();
            for (String group : List.of("mcp-server-versions", "agent-version", "agent")) {
                PublishConfigRequest.Builder request =
                        PublishConfigRequest.newBuilder().setContent("{}");
                request.getKeyBuilder().setGroup(group).setDataId("weather");
                there.configs().publish(request.build());
            }
            here.register("orders", 1);

            List<String> findings = here
                    .check("nacos://127.0.0.1:" + proxy.getAddress().getPort() + "?api=3&grpc=" + there.port())
                    .getFindingsList()
                    .stream()
                    .map(each -> each.getKind() + " " + each.getText())
                    .toList();
            assertThat(findings)
                    .anyMatch(text -> text.matches("KIND_DIFFERENCE 1 of them use the AI registry.* ai.*"))
                    .anyMatch(text -> text.matches("KIND_DIFFERENCE 1 of them use distributed locks.* lock.*"))
                    .anyMatch(text -> text.matches("KIND_DIFFERENCE .*group mcp-server-versions .*AI registry.*"))
                    .anyMatch(text -> text.contains("group agent-version "))
                    .noneMatch(text -> text.contains("group agent ") || text.contains("DNS name"));

            here.start(StartMoveRequest.newBuilder());
            here.move().sendClients(SendClientsRequest.getDefaultInstance());
            eventually(() -> assertThat(here.status().getSending().getRunning()).isFalse());
            assertThat(connections).containsExactly("ai", "lock");
            assertThat(here.status().getSending().getUnable()).isEqualTo(2);

            eventually(() -> assertThatThrownBy(() -> here.move().finishMove(FinishMoveRequest.getDefaultInstance()))
                    .hasMessageContaining("must stay in Nacos (2 in all)"));
        } finally {
            proxy.stop(0);
        }
    }

    private void respond(HttpExchange exchange, int port) throws IOException {
        URI uri = exchange.getRequestURI();
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        int status = 200;
        String body;
        if (uri.getPath().endsWith("/core/loader/current")) {
            body = connections.stream()
                    .map(module -> """
                        "%1$s": {"metaInfo": {"connectionId": "%1$s", "clientIp": "127.0.0.7", "remoteIp": "127.0.0.7",
                          "version": "Nacos-Java-Client:v3.0.3", "labels": {"source": "sdk", "module": "%1$s"}}}
                        """.formatted(module))
                    .collect(Collectors.joining(",", "{\"code\": 0, \"data\": {", "}}"));
        } else if (uri.getPath().endsWith("/core/loader/reloadClient")) {
            connections.removeIf(id -> (uri + form).contains("connectionId=" + id));
            body = "{\"code\": 0, \"data\": \"success\"}";
        } else {
            HttpResponse<String> response = http.sendAsync(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + uri))
                                    .header("Content-Type", "application/x-www-form-urlencoded")
                                    .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofString(form))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join();
            status = response.statusCode();
            body = response.body();
        }
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }
}
