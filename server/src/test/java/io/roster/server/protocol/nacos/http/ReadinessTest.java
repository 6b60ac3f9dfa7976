// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.server.HealthRoutes;
import io.roster.server.cluster.member.Members;
import io.roster.server.fixture.NoHttp2;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.PortLimits;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.http.CorsOrigins;
import io.roster.server.transport.http.HttpEndpoint;
import io.roster.server.transport.http.HttpLimits;
import io.roster.server.transport.http.PlainApi;
import io.roster.server.transport.http.Router;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ReadinessTest {

    @Test
    void aServerIsStartingThenReadyThenStopping() throws IOException {
        AtomicReference<ServerState> state = new AtomicReference<>(ServerState.STARTING);
        AtomicReference<DurableLogView> durable = new AtomicReference<>(DurableLogView.CLOSED);
        Router router = new Router(PlainApi.INSTANCE, (exchange, allowed) -> {});
        router.add(
                "GET",
                "/health/ready",
                PlainApi.INSTANCE,
                Permission.NONE,
                new HealthRoutes(state::get, durable::get, Members.NONE, List::of, true)::ready);
        PortConfig port = new PortConfig(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                null,
                new PortLimits(
                        new ConnectionLimit("port", 10, 10, System::nanoTime),
                        new PartialMessageBudget(1_000, UnreadResponses.unlimited()),
                        UnreadResponses.unlimited()));
        HttpLimits limits = new HttpLimits(8_192, 8_192, 1_000, 10_000, CorsOrigins.NONE, Set.of());
        try (NettyEventLoops loops = new NettyEventLoops(1, 100);
                HttpEndpoint http = HttpEndpoint.open(
                        port, 10, limits, AccessControl.off(), loops, new Workers(), () -> router, new NoHttp2())) {
            http.accept();
            assertThat(ready(http)).startsWith("HTTP/1.1 503").endsWith("{\"status\":\"starting\"}");
            state.set(ServerState.READY);
            assertThat(ready(http)).startsWith("HTTP/1.1 200").endsWith("{\"status\":\"ready\"}");
            // Load balancers still send clients: the server can do everything else.
            durable.set(DurableLogView.CLOSED.with("the disk is full", 1));
            assertThat(ready(http))
                    .startsWith("HTTP/1.1 200")
                    .endsWith("{\"status\":\"ready\",\"durable\":\"the disk is full\"}");
            durable.set(DurableLogView.CLOSED.with("the disk of /srv/team a/durable is full", 1));
            assertThat(ready(http)).contains("roster status shows the cause").doesNotContain("srv", "team");
            durable.set(DurableLogView.CLOSED);
            state.set(ServerState.STOPPING);
            assertThat(ready(http)).startsWith("HTTP/1.1 503").endsWith("{\"status\":\"stopping\"}");
        }
    }

    private static String ready(HttpEndpoint http) {
        return HttpServer.raw(http.port(), "GET /health/ready", "Host: localhost");
    }
}
