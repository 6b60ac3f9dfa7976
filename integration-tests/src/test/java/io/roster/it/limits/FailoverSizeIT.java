// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One member takes over all clients of the size that {@code limits.md} names. It has the heap that the sizing rule gives,
 * about a fifth of the chart's.
 */
@Tag("faults")
class FailoverSizeIT {
    private static final int CLIENTS = 2_000;
    private static final int SERVICES = 200;
    private static final int INSTANCES_OF_CLIENT = 10;
    private static final int SUBSCRIPTIONS_OF_CLIENT = 10;

    /** How many clients work at a time, so that this process keeps up with them. */
    private static final int CONCURRENT = 100;

    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void theLastMemberRejectsNoClientOfTheOthers() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(
                3,
                false,
                Map.of("_JAVA_OPTIONS", "-Xms130m -Xmx130m"),
                // All clients have one address.
                "--streams-per-address=1000000",
                "--connections-per-address=1000000")) {
            List<Client> clients = IntStream.range(0, CLIENTS)
                    .mapToObj(i -> new Client(i, connect(cluster, i % 3), ByteString.EMPTY))
                    .toList();
            inTurns(clients, Client::register);
            inTurns(clients, Client::subscribe);

            cluster.kill(0);
            cluster.kill(1);
            List<Client> moved = clients.stream()
                    .filter(each -> each.number % 3 != 2)
                    .map(each -> new Client(each.number, connect(cluster, 2), each.session))
                    .toList();
            inTurns(moved, each -> {
                var unused = each.register();
                return each.subscribe();
            });

            RegistryGrpc.RegistryBlockingStub last = RegistryGrpc.newBlockingStub(connect(cluster, 2));
            for (int i = 0; i < SERVICES; i++) {
                ListInstancesRequest request =
                        ListInstancesRequest.newBuilder().setService(service(i)).build();
                assertThat(last.listInstances(request).getInstancesCount())
                        .isEqualTo(CLIENTS * INSTANCES_OF_CLIENT / SERVICES);
            }
            assertThat(clients).filteredOn(each -> each.number % 3 == 2).noneMatch(each -> each.failure.isDone());
            assertThat(moved).noneMatch(each -> each.failure.isDone());
        }
    }

    private ManagedChannel connect(ClusterProcesses cluster, int member) {
        ManagedChannel channel = ManagedChannelBuilder.forAddress(
                        "127.0.0.1", cluster.server(member).grpcPort())
                .usePlaintext()
                .directExecutor()
                .build();
        channels.add(channel);
        return channel;
    }

    private static void inTurns(List<Client> clients, Function<Client, CompletableFuture<?>> work) throws Exception {
        for (List<Client> turn : Lists.partition(clients, CONCURRENT)) {
            CompletableFuture.allOf(turn.stream()
                            .map(each -> CompletableFuture.anyOf(work.apply(each), each.failure))
                            .toArray(CompletableFuture<?>[]::new))
                    .get(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static ServiceRef service(int number) {
        return ServiceRef.newBuilder().setName("service-" + number % SERVICES).build();
    }

    /** One stream. The test's thread sends, and gRPC's threads receive. */
    private static final class Client implements StreamObserver<ServerMessage> {
        private final int number;
        private final CompletableFuture<Void> failure = new CompletableFuture<>();
        private final Map<Long, CompletableFuture<Reply>> replies = new ConcurrentHashMap<>();
        private final ManagedChannel channel;
        private @Nullable StreamObserver<ClientMessage> stream;
        private volatile ByteString session;

        Client(int number, ManagedChannel channel, ByteString session) {
            this.number = number;
            this.channel = channel;
            this.session = session;
        }

        /** Connects and registers. */
        CompletableFuture<?> register() {
            stream = RegistryGrpc.newStub(channel).connect(this);
            boolean isMoving = !session.isEmpty();
            ClientMessage.Builder hello = ClientMessage.newBuilder();
            hello.getHelloBuilder()
                    .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                    .setGracePeriodMs(60_000)
                    .setSession(session)
                    .setWasConnected(isMoving);
            var unused = send(hello);
            ClientMessage.Builder message = ClientMessage.newBuilder();
            message.getRegisterBuilder()
                    .setService(service(number))
                    .setRepeated(isMoving)
                    .addAllInstances(Pressure.instances(number, INSTANCES_OF_CLIENT, ""));
            return send(message);
        }

        CompletableFuture<?> subscribe() {
            for (int i = 1; i <= SUBSCRIPTIONS_OF_CLIENT; i++) {
                ClientMessage.Builder message = ClientMessage.newBuilder();
                message.getSubscribeBuilder().setService(service(number + i));
                var unused = send(message);
            }
            return CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new));
        }

        private CompletableFuture<Reply> send(ClientMessage.Builder message) {
            long id = replies.size() + 1L;
            CompletableFuture<Reply> reply = new CompletableFuture<>();
            replies.put(id, reply);
            Objects.requireNonNull(stream).onNext(message.setRequestId(id).build());
            return reply;
        }

        @Override
        public void onNext(ServerMessage message) {
            if (message.hasWelcome()) {
                session = message.getWelcome().getSession();
            } else if (message.hasReply()) {
                Reply reply = message.getReply();
                if (reply.getCode() == Reply.Code.CODE_OK) {
                    Objects.requireNonNull(replies.get(reply.getRequestId())).complete(reply);
                } else {
                    onError(new Team.RejectedException(reply.toString()));
                }
            }
        }

        @Override
        public void onError(Throwable error) {
            failure.completeExceptionally(error);
        }

        @Override
        public void onCompleted() {
            onError(new Team.RejectedException("the server has ended the stream"));
        }
    }
}
