// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.roster.proto.nacos.Metadata;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.RosterServer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.settings.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Malformed, long and compressed requests on all gRPC services. */
class RequestChecksTest {

    private static final int MAX_BYTES = 100_000;

    private RosterServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.MAX_MESSAGE_BYTES, MAX_BYTES)
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    /** Sends bytes as they are. */
    private enum Raw implements MethodDescriptor.Marshaller<byte[]> {
        BYTES;

        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    private byte[] send(String method, byte[] request, CallOptions options) {
        MethodDescriptor<byte[], byte[]> raw = MethodDescriptor.newBuilder(Raw.BYTES, Raw.BYTES)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(method)
                .build();
        return ClientCalls.blockingUnaryCall(channel, raw, options.withDeadlineAfter(10, TimeUnit.SECONDS), request);
    }

    private Status refusal(String method, byte[] request) {
        return catchThrowableOfType(StatusRuntimeException.class, () -> send(method, request, CallOptions.DEFAULT))
                .getStatus();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "roster.v1.Registry/ListInstances",
                "roster.v1.Operator/GetServer",
                "roster.v1.Auth/Login",
                "grpc.health.v1.Health/Check",
                "grpc.channelz.v1.Channelz/GetServers"
            })
    void aMalformedRequestIsAnInvalidArgument(String method) {
        assertThat(refusal(method, new byte[] {-1, -1, -1, -1}).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void aUnaryRequestOverTheLimitIsRefusedCompressedOrNot() {
        byte[] tooLong = ListInstancesRequest.newBuilder()
                .setService(ServiceRef.newBuilder().setName("a".repeat(MAX_BYTES)))
                .build()
                .toByteArray();
        assertThat(refusal("roster.v1.Registry/ListInstances", tooLong).getDescription())
                .contains("max-message-bytes: limit of " + MAX_BYTES);
        StatusRuntimeException compressed = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> send("roster.v1.Registry/ListInstances", tooLong, CallOptions.DEFAULT.withCompression("gzip")));
        assertThat(compressed.getStatus().getDescription()).contains("max-message-bytes: limit of " + MAX_BYTES);
    }

    /** A compressed message does not know its length before it is read. */
    @Test
    void compressedMessagesAreReadOnStreamsAndByNacosCalls() throws InterruptedException {
        ReceivedStream<ServerMessage> replies = new ReceivedStream<>();
        StreamObserver<ClientMessage> stream = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(RegistryGrpc.getConnectMethod(), CallOptions.DEFAULT.withCompression("gzip")), replies);
        stream.onNext(ClientMessage.newBuilder()
                .setRequestId(7)
                .setHello(Hello.newBuilder()
                        .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                        .setApp("a".repeat(100)))
                .build());
        assertThat(replies.next().hasWelcome()).isTrue();
        assertThat(replies.next().getReply().getRequestId()).isEqualTo(7);
        stream.onCompleted();

        Payload check = Payload.newBuilder()
                .setMetadata(Metadata.newBuilder().setType("ServerCheckRequest"))
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8("{}")))
                .build();
        Payload answer = ClientCalls.blockingUnaryCall(
                channel,
                RequestGrpc.getRequestMethod(),
                CallOptions.DEFAULT.withCompression("gzip").withDeadlineAfter(10, TimeUnit.SECONDS),
                check);
        assertThat(answer.getMetadata().getType()).isEqualTo("ServerCheckResponse");
    }
}
