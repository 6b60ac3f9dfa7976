// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.server.RosterServer;
import io.roster.server.ServerInternals;
import io.roster.server.fixture.Eventually;
import io.roster.server.loop.EventLoop;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The Nacos gRPC protocol over real connections: how the server assigns calls to clients, and how a client ends. */
class NacosGrpcTest {

    private RosterServer server;

    @BeforeEach
    void start() throws IOException {
        server = RosterServer.builder()
                .port(0)
                .set(Setting.MAX_MESSAGE_BYTES, 1_024)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.SHUTDOWN_GRACE, 100)
                .start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void callsBelongToTheClientOfTheirConnection() {
        try (Client client = new Client();
                Client other = new Client()) {
            assertThat(client.ask("ServerCheckRequest", "{}")).contains("\"supportAbilityNegotiation\":true");
            client.setUp();
            assertThat(client.ask("HealthCheckRequest", "{}")).contains("\"resultCode\":200");
            assertThat(other.ask("HealthCheckRequest", "{}")).contains("\"errorCode\":301");
        }
    }

    @Test
    void aSubscriberReceivesTheRegistrationOfAnotherClient() throws InterruptedException {
        try (Client provider = new Client();
                Client consumer = new Client()) {
            provider.setUp();
            consumer.setUp();
            consumer.ask("SubscribeServiceRequest", "{\"serviceName\":\"orders\",\"subscribe\":true}");
            assertThat(consumer.next()).contains("\"hosts\":[]");
            provider.ask(
                    "InstanceRequest",
                    "{\"serviceName\":\"orders\",\"type\":\"registerInstance\",\"instance\":{\"ip\":\"10.0.0.1\"}}");
            assertThat(consumer.ask("ServiceQueryRequest", "{\"serviceName\":\"orders\"}"))
                    .contains("10.0.0.1");
            assertThat(consumer.next()).startsWith("NotifySubscriberRequest").contains("10.0.0.1");
            provider.leave();
            assertThat(consumer.next()).contains("\"hosts\":[]");
        }
    }

    @Test
    void aBodyOverTheLimitFailsOnlyItsCall() {
        try (Client client = new Client()) {
            client.setUp();
            assertThatThrownBy(() -> client.ask("InstanceRequest", "x".repeat(1 << 20)))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refusal -> assertThat(refusal.getStatus().getCode())
                                    .isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
            assertThat(client.ask("HealthCheckRequest", "{}")).contains("\"resultCode\":200");
        }
    }

    @Test
    void aStoppingServerSendsAResetRequestFirst() throws InterruptedException {
        try (Client client = new Client()) {
            client.setUp();
            server.close();
            assertThat(client.next()).startsWith("ConnectResetRequest");
            assertThat(client.next()).isEqualTo("end of stream");
        }
    }

    @Test
    void theConnectionOfARedirectedClientIsClosedUnlessItHasANewSession() throws Exception {
        BlockingQueue<Runnable> timers = new LinkedBlockingQueue<>();
        server.close();
        server = ServerInternals.start(
                RosterServer.builder().port(0).set(Setting.STARTUP_GRACE, 0),
                loop -> holdingTimers(loop, 10_000, timers));
        try (Client gone = new Client();
                Client returned = new Client()) {
            gone.setUp();
            returned.setUp();
            URI.create("http://127.0.0.1:" + server.port() + "/nacos/v2/core/loader/reloadCurrent?count=0")
                    .toURL()
                    .openStream()
                    .close();
            for (Client client : List.of(gone, returned)) {
                assertThat(client.next()).startsWith("ConnectResetRequest");
                assertThat(client.next()).isEqualTo("end of stream");
            }
            returned.setUp();
            assertThat(gone.channel.getState(false)).isEqualTo(ConnectivityState.READY);

            Eventually.eventually(() -> timers.size() >= 2);
            timers.forEach(Runnable::run);

            Eventually.eventually(() -> gone.channel.getState(false) == ConnectivityState.IDLE);
            assertThat(returned.ask("HealthCheckRequest", "{}")).contains("\"resultCode\":200");
            assertThat(returned.channel.getState(false)).isEqualTo(ConnectivityState.READY);
        }
    }

    /** A loop that leaves it to the test to run the timers with a certain delay. */
    private static EventLoop holdingTimers(EventLoop real, long delayMs, BlockingQueue<Runnable> timers) {
        return Reflection.newProxy(EventLoop.class, (proxy, method, arguments) -> {
            if (method.getName().equals("after") && arguments[0].equals(delayMs)) {
                timers.add(() -> real.execute((Runnable) arguments[1]));
                return (EventLoop.Timer) () -> {};
            }
            return method.invoke(real, arguments);
        });
    }

    /** A client with its own connection. */
    private final class Client implements AutoCloseable, StreamObserver<Payload> {

        private final ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        void setUp() {
            StreamObserver<Payload> stream =
                    BiRequestStreamGrpc.newStub(channel).requestBiStream(this);
            stream.onNext(NacosPayloads.of("ConnectionSetupRequest", "{\"abilityTable\":{}}"));
            try {
                assertThat(next()).startsWith("SetupAckRequest");
            } catch (InterruptedException interruption) {
                throw new IllegalStateException(interruption);
            }
        }

        String ask(String type, String json) {
            return text(RequestGrpc.newBlockingStub(channel).request(NacosPayloads.of(type, json)));
        }

        String next() throws InterruptedException {
            return String.valueOf(received.poll(1, TimeUnit.MINUTES));
        }

        private static String text(Payload payload) {
            return payload.getMetadata().getType()
                    + ' '
                    + payload.getBody().getValue().toStringUtf8();
        }

        @Override
        public void onNext(Payload payload) {
            received.add(text(payload));
        }

        @Override
        public void onError(Throwable failure) {
            received.add("end of stream");
        }

        @Override
        public void onCompleted() {
            received.add("end of stream");
        }

        @Override
        public void close() {
            leave();
        }

        void leave() {
            channel.shutdownNow();
        }
    }
}
