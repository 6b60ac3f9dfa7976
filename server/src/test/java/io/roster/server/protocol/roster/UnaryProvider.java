// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import io.roster.proto.v1.HeartbeatRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.server.fixture.TestNode;
import io.roster.server.fixture.WireProvider;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** A provider that makes unary calls. */
public final class UnaryProvider implements WireProvider {
    private final Map<String, String> metadata;
    private final Deque<NativeWireServer> servers = new ArrayDeque<>();

    public UnaryProvider(Map<String, String> metadata) {
        this.metadata = metadata;
    }

    @Override
    public void connect(TestNode node) {
        servers.add(new NativeWireServer(node));
    }

    @Override
    public void register() {
        servers.getLast()
                .call(
                        RegistryGrpc.getRegisterInstanceMethod(),
                        RegisterInstanceRequest.newBuilder()
                                .setService(ClientMessages.service(SERVICE))
                                .setInstance(ClientMessages.instance(IP, PORT).putAllMetadata(metadata))
                                .build());
    }

    @Override
    public void heartbeat() {
        servers.getLast()
                .call(
                        RegistryGrpc.getHeartbeatMethod(),
                        HeartbeatRequest.newBuilder()
                                .setService(ClientMessages.service(SERVICE))
                                .setInstance(ClientMessages.key(IP, PORT))
                                .build());
    }

    @Override
    public void close() {
        servers.forEach(NativeWireServer::close);
    }
}
