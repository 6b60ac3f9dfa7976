// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.SlowConsumer;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ListSubscribersRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.Subscriber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The server keeps no messages for a client that stops reading: when it reads again, it receives one message per service. After
 * the timeout the server disconnects it.
 */
@Tag("server")
class SlowConsumerIT {

    private static final int READERS = 20;
    private static final int SERVICES = 50;
    private static final int INSTANCES = 100;

    /** Of about 1 KB each. Together, they are longer than the buffers of a connection. */
    private static final int CHANGES = 3_000;

    @Test
    void aSlowConsumerThatReadsAgainReceivesOneMessagePerService() {
        try (TestServer server = TestServer.start();
                Publisher publisher = new Publisher(server.grpcPort());
                Operator operator = new Operator(server.grpcPort())) {
            IntStream.range(0, SERVICES).forEach(service -> publisher.register(service, 1));
            List<SlowConsumer> readers = new ArrayList<>();
            try {
                for (int i = 0; i < READERS; i++) {
                    readers.add(subscribed(server.grpcPort()));
                }
                readers.forEach(SlowConsumer::stopReading);
                publisher.change(CHANGES);
                Map<String, Long> latest = operator.latest();
                for (SlowConsumer reader : readers) {
                    Map<String, Long> sentRevisions = operator.sentRevisions(reader.clientId());
                    assertThat(sentRevisions.entrySet())
                            .as("services that wait")
                            .anyMatch(each -> each.getValue() < latest.getOrDefault(each.getKey(), 0L));
                    reader.resumeReading();
                    await().atMost(Timeouts.EVENT)
                            .until(() -> revisions(reader.received()).equals(latest));
                    sentRevisions.forEach((service, revision) -> assertThat(newer(reader.received(), service, revision))
                            .as("messages about %s after %s", service, revision)
                            .hasSize(revision < latest.getOrDefault(service, 0L) ? 1 : 0));
                }
            } finally {
                readers.forEach(SlowConsumer::close);
            }
        }
    }

    @Test
    void aSlowConsumerIsDisconnectedAfterTheTimeout() {
        try (TestServer server = TestServer.start("--slow-consumer-timeout", "2000", "--health-check-period", "200");
                Publisher publisher = new Publisher(server.grpcPort());
                Operator operator = new Operator(server.grpcPort())) {
            IntStream.range(0, SERVICES).forEach(service -> publisher.register(service, 1));
            try (SlowConsumer reader = subscribed(server.grpcPort());
                    SlowConsumer attentive = subscribed(server.grpcPort())) {
                reader.stopReading();
                long deadlineNs = System.nanoTime() + Timeouts.EVENT.toNanos();
                while (operator.slowConsumers() == 0 && System.nanoTime() < deadlineNs) {
                    publisher.change(100);
                }
                assertThat(operator.slowConsumers()).isEqualTo(1);
                assertThat(attentive.end()).isNull();
                reader.resumeReading();
                await().atMost(Timeouts.EVENT).until(() -> reader.end() != null);
                assertThat(reader.end()).satisfies(end -> {
                    assertThat(end.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                    assertThat(end.getDescription()).contains("not read for 2000 ms", "slow-consumer-timeout");
                });
            }
        }
    }

    private static SlowConsumer subscribed(int port) {
        SlowConsumer reader = new SlowConsumer(port);
        IntStream.range(0, SERVICES)
                .forEach(service -> reader.send(ClientMessage.newBuilder()
                        .setSubscribe(Subscribe.newBuilder().setService(ref(service)))));
        await().atMost(Timeouts.EVENT).until(() -> revisions(reader.received()).size() == SERVICES);
        return reader;
    }

    /** The last received revision of each service. */
    private static Map<String, Long> revisions(List<ServerMessage> received) {
        Map<String, Long> revisions = new HashMap<>();
        for (ServerMessage message : received) {
            if (message.hasSnapshot()) {
                revisions.put(
                        message.getSnapshot().getService().getName(),
                        message.getSnapshot().getRevision());
            } else if (message.hasDiff()) {
                revisions.put(
                        message.getDiff().getService().getName(),
                        message.getDiff().getToRevision());
            }
        }
        return revisions;
    }

    private static List<Long> newer(List<ServerMessage> received, String service, long revision) {
        return received.stream()
                .map(message -> revisions(List.of(message)).getOrDefault(service, -1L))
                .filter(sentRevisions -> sentRevisions > revision)
                .toList();
    }

    private static ServiceRef ref(int service) {
        return ServiceRef.newBuilder().setName("s" + service).build();
    }

    /** Registers every instance of every service, and then changes one instance with 1 KB of metadata at a time. */
    private static final class Publisher implements AutoCloseable {

        private final SlowConsumer stream;
        private long sent = 1;

        Publisher(int port) {
            stream = new SlowConsumer(port);
        }

        void register(int service, int weight) {
            Register.Builder register = Register.newBuilder().setService(ref(service));
            for (int i = 0; i < INSTANCES; i++) {
                register.addInstances(Instance.newBuilder()
                        .setIp("10.0." + service + '.' + i)
                        .setPort(8_080)
                        .setWeight(weight)
                        .putMetadata("zone", "east"));
            }
            send(register);
        }

        private void changes(int service, int weight) {
            send(Register.newBuilder()
                    .setService(ref(service))
                    .addInstances(Instance.newBuilder()
                            .setIp("10.0." + service + ".0")
                            .setPort(8_080)
                            .setWeight(weight)
                            .putMetadata("words", "x".repeat(1_000))));
        }

        private void send(Register.Builder register) {
            stream.send(ClientMessage.newBuilder().setRegister(register));
            sent++;
            // The welcome message, and one answer for each request.
            await().pollInterval(Duration.ofMillis(1))
                    .atMost(Timeouts.EVENT)
                    .until(() -> stream.received().size() == sent + 1);
        }

        void change(int times) {
            for (int i = 0; i < times; i++) {
                changes(i % SERVICES, 2 + (int) (sent % 9_000));
            }
        }

        @Override
        public void close() {
            stream.close();
        }
    }

    /** Asks the server which revisions it has sent to which subscriber. */
    private static final class Operator implements AutoCloseable {

        private final ManagedChannel channel;

        Operator(int port) {
            channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                    .build();
        }

        long slowConsumers() {
            return OperatorGrpc.newBlockingStub(channel)
                    .getServer(GetServerRequest.getDefaultInstance())
                    .getSlowConsumers();
        }

        Map<String, Long> sentRevisions(String clientId) {
            Map<String, Long> sentRevisions = new HashMap<>();
            for (int service = 0; service < SERVICES; service++) {
                ListSubscribersRequest request = ListSubscribersRequest.newBuilder()
                        .setService(ref(service))
                        .build();
                for (Subscriber each : OperatorGrpc.newBlockingStub(channel)
                        .listSubscribers(request)
                        .getSubscribersList()) {
                    if (each.getClientId().equals(clientId)) {
                        sentRevisions.put("s" + service, each.getSentRevision());
                    }
                }
            }
            return sentRevisions;
        }

        Map<String, Long> latest() {
            Map<String, Long> latest = new HashMap<>();
            for (int service = 0; service < SERVICES; service++) {
                latest.put(
                        "s" + service,
                        RegistryGrpc.newBlockingStub(channel)
                                .listInstances(ListInstancesRequest.newBuilder()
                                        .setService(ref(service))
                                        .build())
                                .getRevision());
            }
            return latest;
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
