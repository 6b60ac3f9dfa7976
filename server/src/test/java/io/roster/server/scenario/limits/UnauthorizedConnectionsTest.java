// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.nacos.Metadata;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections without credentials cannot keep authorized clients away from a full port. */
class UnauthorizedConnectionsTest {

    private static final int MAX_CONNECTIONS = 3;

    @Test
    void aConnectionWithOnlyPublicCallsMakesRoomForAnAuthorizedOne(@TempDir Path folder) throws IOException {
        List<ManagedChannel> unauthorized = new ArrayList<>();
        try (SecuredServer server = new SecuredServer(
                folder, Map.of(Setting.MAX_CONNECTIONS, MAX_CONNECTIONS, Setting.CONNECTIONS_PER_ADDRESS, 10))) {
            for (int i = 0; i < MAX_CONNECTIONS; i++) {
                ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                        .usePlaintext()
                        .build();
                unauthorized.add(channel);
                assertThat(serverCheck(channel)).isEqualTo("ServerCheckResponse");
            }
            assertThat(RegistryGrpc.newBlockingStub(server.as(server.reader))
                            .listServices(ListServicesRequest.getDefaultInstance())
                            .getServicesList())
                    .isEmpty();
        } finally {
            unauthorized.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** The request with which Nacos clients begin; it needs no credentials. */
    private static String serverCheck(ManagedChannel channel) {
        Payload request = Payload.newBuilder()
                .setMetadata(Metadata.newBuilder().setType("ServerCheckRequest"))
                .build();
        return RequestGrpc.newBlockingStub(channel)
                .request(request)
                .getMetadata()
                .getType();
    }
}
