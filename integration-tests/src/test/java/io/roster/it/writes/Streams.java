// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.util.JsonFormat;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.roster.it.fixture.nacos.NacosPayload;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One client's gRPC connection. It opens the stream of each protocol with its first request. Thread: the test's. */
final class Streams implements AutoCloseable {

    private final String token;
    private final ManagedChannel channel;
    private @Nullable BlockingClientCall<ClientMessage, ServerMessage> connect;
    private @Nullable BlockingClientCall<Payload, Payload> nacos;
    private long requestId;

    Streams(TableServer server) {
        token = server.token();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    /** Sends a message on {@code Registry/Connect}. It must succeed. */
    void sendNative(String message, String json) throws IOException, InterruptedException, StatusException {
        if (connect == null) {
            connect = RegistryGrpc.newBlockingV2Stub(channel).connect();
            sendNative("hello", "{\"protocolVersion\":1,\"clientKind\":\"CLIENT_KIND_CONNECTION\"}");
        }
        ClientMessage.Builder request = ClientMessage.newBuilder().setRequestId(++requestId);
        JsonFormat.parser().merge("{\"" + message + "\":" + json + '}', request);
        connect.write(request.build());

        ServerMessage response;
        do {
            response = Objects.requireNonNull(connect.read(), "the stream has ended");
        } while (!response.hasReply());
        assertThat(response.getReply().getCode()).as("%s", response).isEqualTo(Reply.Code.CODE_OK);
    }

    /** Sends a request of the Nacos protocol. It must succeed. */
    void sendNacos(String type, String json) throws IOException, InterruptedException, StatusException {
        if (nacos == null) {
            nacos = BiRequestStreamGrpc.newBlockingV2Stub(channel).requestBiStream();
            nacos.write(NacosPayload.setup());
            nacos.read();
        }
        Payload.Builder request = NacosPayload.of(type, TableServer.JSON.readTree(json)).toBuilder();
        request.getMetadataBuilder().putHeaders("accessToken", token);

        JsonNode response =
                NacosPayload.body(RequestGrpc.newBlockingV2Stub(channel).request(request.build()));
        assertThat(response.path("resultCode").asInt()).as("%s", response).isEqualTo(200);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
