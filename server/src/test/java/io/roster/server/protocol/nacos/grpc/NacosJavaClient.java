// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.server.fixture.Eventually;

/** One connection of a Nacos client for Java to a real server. The test decides when it takes each step. */
public final class NacosJavaClient implements AutoCloseable {
    private final ManagedChannel channel;
    private final SetupCall stream;

    /** Connects, and waits until the server has answered the handshake. */
    public NacosJavaClient(int grpcPort, String application) {
        channel = NettyChannelBuilder.forAddress("127.0.0.1", grpcPort)
                .usePlaintext()
                .build();
        ask("ServerCheckRequest", "{}");
        stream = new SetupCall(channel);
        String setup = "{'clientVersion':'Nacos-Java-Client:v2.5.1','labels':{'AppName':'%s'}}";
        stream.send(NacosPayloads.of(
                "ConnectionSetupRequest", setup.formatted(application).replace('\'', '"')));
        Eventually.eventually(() -> ask("HealthCheckRequest", "{}").startsWith("HealthCheckResponse"));
    }

    public void register(String service, int port) {
        String body = "{'serviceName':'%s','type':'registerInstance','instance':{'ip':'127.0.0.9','port':%d}}";
        assertThat(ask("InstanceRequest", body.formatted(service, port).replace('\'', '"')))
                .contains("\"success\":true");
    }

    /** Closes the stream as the client does in a shutdown, and also after it has opened its next connection. */
    public void closeInOrder() {
        stream.halfCloses();
    }

    private String ask(String type, String json) {
        Payload response = ClientCalls.blockingUnaryCall(
                channel, RequestGrpc.getRequestMethod(), CallOptions.DEFAULT, NacosPayloads.of(type, json));
        return NacosPayloads.text(response);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
