// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Metadata;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Subscribe;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The first requests of clients on the gRPC port, as a part of {@link CdsTraining} and of the {@link WarmUp}. */
final class GrpcTraining {

    private static final long TIMEOUT_S = 30;

    private static final String SERVICE =
            "\"namespace\":\"public\",\"serviceName\":\"trained\",\"groupName\":\"DEFAULT_GROUP\"";

    private GrpcTraining() {}

    static void run(int port) throws Exception {
        run(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
    }

    /** Makes the requests, and shuts the channel down. */
    static void run(ManagedChannel channel) throws Exception {
        try {
            nativeClient(channel);
            nacosClient(channel);
        } finally {
            channel.shutdownNow().awaitTermination(TIMEOUT_S, TimeUnit.SECONDS);
        }
    }

    private static void nativeClient(ManagedChannel channel) throws Exception {
        BlockingClientCall<ClientMessage, ServerMessage> stream =
                RegistryGrpc.newBlockingV2Stub(channel).connect();
        ServiceRef service = ServiceRef.newBuilder().setName("trained").build();
        stream.write(ClientMessage.newBuilder()
                .setRequestId(1)
                .setHello(Hello.newBuilder().setClientKind(ClientKind.CLIENT_KIND_CONNECTION))
                .build());
        stream.write(ClientMessage.newBuilder()
                .setRequestId(2)
                .setSubscribe(Subscribe.newBuilder().setService(service))
                .build());
        await(stream, message -> message.hasReply() && message.getReply().getRequestId() == 2);
        stream.write(ClientMessage.newBuilder()
                .setRequestId(3)
                .setRegister(Register.newBuilder()
                        .setService(service)
                        .addInstances(Instance.newBuilder().setIp("127.0.0.1").setPort(1)))
                .build());
        await(stream, message -> message.hasDiff() || message.hasSnapshot());
        stream.halfClose();
    }

    private static void nacosClient(ManagedChannel channel) throws Exception {
        RequestGrpc.RequestBlockingStub requests =
                RequestGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
        requests.request(payload("ServerCheckRequest", "{}"));
        BlockingClientCall<Payload, Payload> stream =
                BiRequestStreamGrpc.newBlockingV2Stub(channel).requestBiStream();
        stream.write(payload(
                "ConnectionSetupRequest", "{\"clientVersion\":\"Nacos-Java-Client:v2.5.1\",\"abilityTable\":{}}"));
        await(stream, message -> message.getMetadata().getType().equals("SetupAckRequest"));
        requests.request(payload("SubscribeServiceRequest", '{' + SERVICE + ",\"subscribe\":true}"));
        requests.request(payload(
                "InstanceRequest",
                '{' + SERVICE + ",\"type\":\"registerInstance\",\"instance\":{\"ip\":\"127.0.0.1\",\"port\":2}}"));
        // The first push is delayed. Waiting for it would leave the warm-up time for only a few rounds.
        stream.write(payload("NotifySubscriberResponse", "{\"resultCode\":200,\"requestId\":\"1\"}"));
        requests.request(payload(
                "ConfigBatchListenRequest",
                "{\"listen\":true,\"configListenContexts\":[{\"group\":\"any\",\"dataId\":\"any\",\"md5\":\"\"}]}"));
        stream.halfClose();
    }

    private static Payload payload(String type, String json) {
        return Payload.newBuilder()
                .setMetadata(Metadata.newBuilder().setType(type).setClientIp("127.0.0.1"))
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8(json)))
                .build();
    }

    private static <T> void await(BlockingClientCall<?, T> stream, Predicate<T> wanted) throws Exception {
        T message;
        do {
            message = Objects.requireNonNull(stream.read(TIMEOUT_S, TimeUnit.SECONDS), "the stream has ended");
        } while (!wanted.test(message));
    }
}
