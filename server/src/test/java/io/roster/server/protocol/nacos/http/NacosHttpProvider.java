// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import io.roster.server.NacosFeature;
import io.roster.server.SharedParts;
import io.roster.server.fixture.NoHttp2;
import io.roster.server.fixture.TestNode;
import io.roster.server.fixture.WireProvider;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.PortLimits;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.grpc.ConnectRateLimiter;
import io.roster.server.transport.grpc.StreamLimits;
import io.roster.server.transport.http.CorsOrigins;
import io.roster.server.transport.http.HttpEndpoint;
import io.roster.server.transport.http.HttpLimits;
import io.roster.server.transport.http.Router;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** A provider on a version of the HTTP API of Nacos. The port has real threads; the node keeps its manual clock. */
public final class NacosHttpProvider implements WireProvider {
    private static final String INSTANCE = "?serviceName=DEFAULT_GROUP@@" + SERVICE + "&ip=" + IP + "&port=" + PORT;

    private final int version;
    private final String path;
    private final String metadata;
    private final NettyEventLoops loops = new NettyEventLoops(1, 100);
    private final Deque<Server> servers = new ArrayDeque<>();

    private record Server(TestNode node, NacosHttpApi api, HttpEndpoint http) {}

    public NacosHttpProvider(int version, Map<String, String> metadata) {
        this.version = version;
        this.path = version == 3 ? "/v3/client/ns/instance" : "/v" + version + "/ns/instance";
        this.metadata =
                URLEncoder.encode(Joiner.on(',').withKeyValueSeparator('=').join(metadata), StandardCharsets.UTF_8);
    }

    @Override
    public void connect(TestNode node) {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        StreamLimits streams = new StreamLimits(1, 1, new ConnectRateLimiter(1, System::nanoTime), Integer.MAX_VALUE);
        SharedParts parts = node.parts(AccessControl.off(), streams);
        NacosHttpApi api = new NacosFeature(node.node(), parts, new InstanceKinds(node.registry(), true, false))
                .http(
                        node.operator(parts).metrics(),
                        new Switches(node.node().healthChecks(), 5_000),
                        (clients, server) -> {},
                        "",
                        any,
                        1);
        Router router = new Router();
        api.addRoutes(router);
        PortLimits limits = new PortLimits(
                new ConnectionLimit("port", 10, 10, System::nanoTime),
                new PartialMessageBudget(100_000, UnreadResponses.unlimited()),
                UnreadResponses.unlimited());
        try {
            HttpEndpoint http = HttpEndpoint.open(
                    new PortConfig(any, null, null, limits),
                    10,
                    new HttpLimits(8_192, 8_192, 1_000, 60_000, CorsOrigins.NONE, Set.of()),
                    AccessControl.off(),
                    loops,
                    new Workers(),
                    () -> router,
                    new NoHttp2());
            http.accept();
            servers.add(new Server(node, api, http));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void register() {
        assertThat(call("POST " + path + INSTANCE + "&metadata=" + metadata)).startsWith("HTTP/1.1 200");
    }

    @Override
    public void heartbeat() {
        if (version == 3) {
            assertThat(call("POST " + path + INSTANCE + "&heartBeat=true")).contains("\"code\":0");
        } else {
            assertThat(call("PUT " + path + "/beat" + INSTANCE)).contains("\"code\":10200");
        }
    }

    private String call(String request) {
        Server server = servers.getLast();
        // The socket has a timeout.
        CompletableFuture<String> response =
                CompletableFuture.supplyAsync(() -> HttpServer.raw(server.http().port(), request, "Host: localhost"));
        while (!response.isDone()) {
            server.node().settle();
            LockSupport.parkNanos(200_000);
        }
        return response.join();
    }

    @Override
    public void close() {
        for (Server server : servers) {
            server.http().close();
            server.api().close();
        }
        loops.close();
    }
}
