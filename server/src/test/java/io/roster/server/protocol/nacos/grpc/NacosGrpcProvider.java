// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.TestNode;
import io.roster.server.fixture.WireProvider;
import io.roster.server.security.AccessControl;
import java.util.ArrayDeque;
import java.util.Deque;

/** A provider on the gRPC protocol of Nacos: a new client with each connection. */
public final class NacosGrpcProvider implements WireProvider.WithStream {
    private final Deque<NacosWireServer> servers = new ArrayDeque<>();
    private final Deque<NacosWireServer.Client> clients = new ArrayDeque<>();

    @Override
    public void connect(TestNode node) {
        NacosWireServer server = new NacosWireServer(node, AccessControl.off());
        server.nextPort(40_000 + servers.size());
        servers.add(server);
        clients.add(server.connect());
    }

    @Override
    public void sendHandshake() {
        clients.getLast().stream.send(NacosPayloads.of("ConnectionSetupRequest", "{}"));
    }

    @Override
    public void register() {
        assertThat(clients.getLast().register(SERVICE, IP)).startsWith("InstanceResponse");
    }

    @Override
    public void heartbeat() {
        assertThat(clients.getLast().ask("HealthCheckRequest", "{}")).startsWith("HealthCheckResponse");
    }

    @Override
    public void breakStream() {
        clients.getLast().disconnect();
    }

    @Override
    public void leave() {
        clients.getLast().stream.halfCloses();
    }

    @Override
    public void close() {
        servers.forEach(NacosWireServer::close);
    }
}
