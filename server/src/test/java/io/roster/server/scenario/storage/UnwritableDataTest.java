// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Metadata;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.RosterServer;
import io.roster.server.fixture.client.ReceivedStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that cannot write durable data: each protocol refuses persistent instances and accepts others. */
class UnwritableDataTest {

    private static final ServiceRef DATABASE =
            ServiceRef.newBuilder().setName("database").build();
    private static final String REASON = "durable data cannot be written";

    @TempDir
    private Path folder;

    private Path obstacle;
    private RosterServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        obstacle = Files.writeString(folder.resolve("durable"), "not a directory");
        server = DurableDataTest.start(folder);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    private static Instance instance(int port, boolean isEphemeral) {
        return Instance.newBuilder()
                .setIp("10.0.0.1")
                .setPort(port)
                .setEphemeral(isEphemeral)
                .build();
    }

    private void register(int port, boolean isEphemeral) {
        RegistryGrpc.newBlockingStub(channel)
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(DATABASE)
                        .setInstance(instance(port, isEphemeral))
                        .build());
    }

    private List<Instance> list() {
        return RegistryGrpc.newBlockingStub(channel)
                .listInstances(
                        ListInstancesRequest.newBuilder().setService(DATABASE).build())
                .getInstancesList();
    }

    @Test
    void aUnaryCallIsRefusedUntilTheDirectoryIsUsable() throws IOException {
        StatusRuntimeException refusal = catchThrowableOfType(StatusRuntimeException.class, () -> register(1, false));
        assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(refusal).hasMessageContaining(REASON);
        register(2, true);
        assertThat(list()).hasSize(1);
        Files.delete(obstacle);
        register(1, false);
        assertThat(list()).hasSize(2);
    }

    @Test
    void aRegistrationOnAStreamIsRefusedAndTheStreamGoesOn() throws InterruptedException {
        ReceivedStream<ServerMessage> received = new ReceivedStream<>();
        StreamObserver<ClientMessage> stream = RegistryGrpc.newStub(channel).connect(received);
        stream.onNext(ClientMessage.newBuilder()
                .setHello(Hello.newBuilder().setClientKind(ClientKind.CLIENT_KIND_CONNECTION))
                .build());
        Reply refusal = ask(stream, received, 1, instance(1, false));
        assertThat(refusal.getCode()).isEqualTo(Reply.Code.CODE_UNAVAILABLE);
        assertThat(refusal.getMessage()).contains(REASON);
        assertThat(ask(stream, received, 2, instance(2, true)).getCode()).isEqualTo(Reply.Code.CODE_OK);
        assertThat(list()).hasSize(1);
        stream.onCompleted();
    }

    private static Reply ask(
            StreamObserver<ClientMessage> stream, ReceivedStream<ServerMessage> received, long id, Instance instance)
            throws InterruptedException {
        stream.onNext(ClientMessage.newBuilder()
                .setRequestId(id)
                .setRegister(Register.newBuilder().setService(DATABASE).addInstances(instance))
                .build());
        ServerMessage message = received.next();
        while (message.getReply().getRequestId() != id) {
            message = received.next();
        }
        return message.getReply();
    }

    @Test
    void aNacosClientIsToldThatPersistentInstancesExistAndIsRefused() throws InterruptedException {
        ReceivedStream<Payload> received = new ReceivedStream<>();
        StreamObserver<Payload> stream = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(BiRequestStreamGrpc.getRequestBiStreamMethod(), CallOptions.DEFAULT), received);
        stream.onNext(payload("ConnectionSetupRequest", "{\"abilityTable\":{}}"));
        assertThat(text(received.next())).contains("\"supportPersistentInstanceByGrpc\":true");
        assertThat(register("PersistentInstanceRequest", 1)).contains("\"resultCode\":500", REASON);
        assertThat(register("InstanceRequest", 2)).contains("\"resultCode\":200");
        assertThat(list()).hasSize(1);
        stream.onCompleted();
    }

    private String register(String type, int port) {
        String body = "{\"serviceName\":\"database\",\"type\":\"registerInstance\","
                + "\"instance\":{\"ip\":\"10.0.0.1\",\"port\":" + port + "}}";
        return text(ClientCalls.blockingUnaryCall(
                channel, RequestGrpc.getRequestMethod(), CallOptions.DEFAULT, payload(type, body)));
    }

    private static Payload payload(String type, String json) {
        return Payload.newBuilder()
                .setMetadata(Metadata.newBuilder().setType(type))
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8(json)))
                .build();
    }

    private static String text(Payload payload) {
        return payload.getBody().getValue().toStringUtf8();
    }

    @Test
    void anHttpRequestIsRefused() throws IOException, InterruptedException {
        assertThat(post("&port=1&ephemeral=false").statusCode()).isEqualTo(503);
        assertThat(post("&port=1&ephemeral=false").body()).contains(REASON);
        assertThat(post("&port=2").statusCode()).isEqualTo(200);
        assertThat(list()).hasSize(1);
    }

    @Test
    void aDirectoryThatWasRemovedIsCalledMissing() throws IOException, InterruptedException {
        Files.delete(obstacle);
        register(1, false);

        Files.move(obstacle, folder.resolve("elsewhere"));

        assertThat(post("&port=2&ephemeral=false").body()).contains("is missing");
    }

    private HttpResponse<String> post(String more) throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://127.0.0.1:" + server.port() + "/nacos/v1/ns/instance?serviceName=database&ip=10.0.0.1" + more);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }
}
