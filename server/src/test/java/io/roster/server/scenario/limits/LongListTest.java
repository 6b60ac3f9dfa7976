// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.Query;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Snapshot;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.View;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.RosterServer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A list that is longer than the limits of clients. gRPC clients accept messages of 4 MiB by default. */
class LongListTest {

    private static final int INSTANCES = 3_000;
    private static final ServiceRef ORDERS =
            ServiceRef.newBuilder().setName("orders").build();

    private static final CallOptions LARGE = CallOptions.DEFAULT.withMaxInboundMessageSize(16 << 20);
    private static final ClientMessage QUERY = ClientMessage.newBuilder()
            .setRequestId(2)
            .setQuery(Query.newBuilder().setService(ORDERS))
            .build();

    private RosterServer server;
    private ManagedChannel channel;
    private StreamObserver<ClientMessage> stream;
    private final ReceivedStream<ServerMessage> replies = new ReceivedStream<>();

    @BeforeEach
    void start() throws IOException, InterruptedException {
        server = RosterServer.builder().port(0).set(Setting.SHUTDOWN_GRACE, 0).start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
        stream = connect(Hello.newBuilder().setAcceptsParts(true), replies);
        Register.Builder register = Register.newBuilder().setService(ORDERS);
        for (int i = 0; i < INSTANCES; i++) {
            register.addInstances(Instance.newBuilder()
                    .setIp("10.0." + i / 250 + '.' + i % 250)
                    .setPort(80)
                    .putMetadata("text", "a".repeat(1_000)));
        }
        stream.onNext(
                ClientMessage.newBuilder().setRequestId(1).setRegister(register).build());
        while (replies.next().getReply().getRequestId() != 1) {
            // The welcome and the reply to the hello.
        }
    }

    /** Opens a stream whose client accepts messages of 16 MiB, as all versions of the SDK do. */
    private StreamObserver<ClientMessage> connect(Hello.Builder hello, ReceivedStream<ServerMessage> received) {
        StreamObserver<ClientMessage> opened =
                ClientCalls.asyncBidiStreamingCall(channel.newCall(RegistryGrpc.getConnectMethod(), LARGE), received);
        opened.onNext(ClientMessage.newBuilder()
                .setHello(hello.setClientKind(ClientKind.CLIENT_KIND_CONNECTION))
                .build());
        return opened;
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    @Test
    void aPushIsSplitIntoSeveralMessages() throws InterruptedException {
        ReceivedStream<ServerMessage> watched = new ReceivedStream<>();
        ClientCalls.asyncServerStreamingCall(
                channel.newCall(RegistryGrpc.getWatchMethod(), CallOptions.DEFAULT),
                WatchRequest.newBuilder()
                        .setService(ORDERS)
                        .setAcceptsParts(true)
                        .build(),
                watched);
        assertParts(parts(watched, ServerMessage::getSnapshot));
    }

    @Test
    void theAnswerToAQueryIsSplitIntoSeveralReplies() throws InterruptedException {
        stream.onNext(QUERY);
        assertParts(queried(replies));
    }

    private static List<Snapshot> queried(ReceivedStream<ServerMessage> replies) throws InterruptedException {
        return parts(replies, message -> {
            assertThat(message.getReply().getRequestId()).isEqualTo(2);
            return message.getReply().getSnapshot();
        });
    }

    /** The SDK confirms lists since it knows parts; earlier versions take the first part for the whole list. */
    @Test
    void aClientThatConfirmsListsGetsParts() throws InterruptedException {
        ReceivedStream<ServerMessage> received = new ReceivedStream<>();
        connect(Hello.newBuilder().setSendsReceipts(true), received).onNext(QUERY);
        awaitWelcome(received);
        assertParts(queried(received));
    }

    private static void awaitWelcome(ReceivedStream<ServerMessage> received) throws InterruptedException {
        assertThat(received.next().hasWelcome()).isTrue();
        assertThat(received.next().getReply().getCode()).isEqualTo(Reply.Code.CODE_OK);
    }

    @Test
    void aClientThatDoesNotKnowPartsGetsEachListInOneMessage() throws InterruptedException {
        ReceivedStream<ServerMessage> received = new ReceivedStream<>();
        StreamObserver<ClientMessage> old = connect(Hello.newBuilder(), received);
        awaitWelcome(received);
        old.onNext(QUERY);
        assertWhole(received.next().getReply().getSnapshot());
        View view = View.newBuilder().addClusters("DEFAULT").build();
        old.onNext(ClientMessage.newBuilder()
                .setRequestId(3)
                .setSubscribe(Subscribe.newBuilder().setService(ORDERS).setView(view))
                .build());
        assertThat(received.next().getReply().getRequestId()).isEqualTo(3);
        Snapshot pushed = received.next().getSnapshot();
        assertWhole(pushed);
        assertThat(pushed.getView()).isEqualTo(view);
    }

    @Test
    void aWatchThatDoesNotAskForPartsGetsTheListInOneMessage() throws InterruptedException {
        ReceivedStream<ServerMessage> watched = new ReceivedStream<>();
        ClientCalls.asyncServerStreamingCall(
                channel.newCall(RegistryGrpc.getWatchMethod(), LARGE),
                WatchRequest.newBuilder().setService(ORDERS).build(),
                watched);
        assertWhole(watched.next().getSnapshot());
    }

    private static void assertWhole(Snapshot list) {
        assertThat(list.getMore()).isFalse();
        assertThat(list.getInstancesCount()).isEqualTo(INSTANCES);
        assertThat(list.getUnknownFields().asMap()).isEmpty();
    }

    private static List<Snapshot> parts(
            ReceivedStream<ServerMessage> messages, Function<ServerMessage, Snapshot> snapshot)
            throws InterruptedException {
        List<Snapshot> parts = new ArrayList<>();
        do {
            parts.add(snapshot.apply(messages.next()));
        } while (parts.get(parts.size() - 1).getMore());
        return parts;
    }

    private static void assertParts(List<Snapshot> parts) {
        assertThat(parts).hasSizeGreaterThan(2).allMatch(part -> part.getSerializedSize() < 1_100_000);
        assertThat(parts).extracting(Snapshot::getRevision).containsOnly(1L);
        assertThat(parts).extracting(Snapshot::getDigest).doesNotContain(0L);
        assertThat(parts.stream()
                        .flatMap(part -> part.getInstancesList().stream())
                        .distinct())
                .hasSize(INSTANCES);
    }

    @Test
    void theAnswerToAUnaryCallIsOneMessage() {
        View view = View.newBuilder().addClusters("DEFAULT").build();
        Snapshot list = RegistryGrpc.newBlockingStub(channel)
                .withMaxInboundMessageSize(64 << 20)
                .listInstances(ListInstancesRequest.newBuilder()
                        .setService(ORDERS)
                        .setView(view)
                        .build());
        assertWhole(list);
        assertThat(list.getView()).isEqualTo(view);
    }
}
