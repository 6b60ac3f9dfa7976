// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.roster.client.RosterException.Code;
import io.roster.client.internal.session.ChannelFactory;
import io.roster.proto.v1.ClientMessage.BodyCase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The blocking methods, on the client's real threads and over a real socket. */
@Timeout(300)
final class TcpTest {
    private static final Instance A = Instance.of("10.0.0.1", 80);

    private final FakeServer fake = new FakeServer();
    private Server server = NettyServerBuilder.forPort(1).build();

    @BeforeEach
    void begin() throws IOException {
        server = start(0);
    }

    @AfterEach
    void end() {
        server.shutdownNow();
    }

    @Test
    void aClientRegistersSubscribesReconnectsAndCloses() throws Exception {
        fake.list("orders", 1, A);
        BlockingQueue<ServiceEvent> events = new LinkedBlockingQueue<>();
        BlockingQueue<String> threads = new LinkedBlockingQueue<>();
        try (RosterClient client = RosterClient.connect("127.0.0.1:" + server.getPort())) {
            client.registerInstance("orders", "10.0.0.1", 80);
            client.subscribe("orders", event -> {
                threads.add(Thread.currentThread().getName());
                events.add(event);
            });
            assertThat(next(events).added()).containsExactly(A);
            assertThat(client.selectOneHealthyInstance("orders")).contains(A);
            assertThat(client.getServices("")).hasSize(1);

            int port = server.getPort();
            server.shutdownNow().awaitTermination();
            assertThat(next(events).isStale()).isTrue();
            server = start(port);
            assertThat(next(events).isStale()).isFalse();

            assertThat(fake.stream().received(BodyCase.REGISTER)).hasSize(1);
            assertThat(client.getAllInstances("orders")).containsExactly(A);
            client.deregisterInstance("orders", "10.0.0.1", 80);
        }
        assertThat(fake.stream().isHalfClosed).isTrue();
        assertThat(threads).containsOnly("roster-listeners");
    }

    @Test
    void anErrorHasTheStackTraceOfItsCaller() {
        fake.answers = message -> message.hasQuery() ? null : FakeServer.ok();
        try (RosterClient client = RosterClient.builder()
                .servers("127.0.0.1:" + server.getPort())
                .timeout(Duration.ofMillis(100))
                .build()) {
            assertThatThrownBy(() -> client.getAllInstances("orders"))
                    .isInstanceOfSatisfying(
                            RosterException.class,
                            failure -> assertThat(failure.code()).isEqualTo(Code.TIMEOUT))
                    .satisfies(failure -> assertThat(failure.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().equals(TcpTest.class.getName())));
        }
    }

    @Test
    void aCallbackOfAFutureMayBlock() throws Exception {
        try (RosterClient client = RosterClient.connect("127.0.0.1:" + server.getPort())) {
            CompletableFuture<InstanceList> second = client.getAllInstancesAsync("orders")
                    .thenApply(first -> client.getAllInstances(ServiceName.of("orders")));

            assertThat(second.get(1, TimeUnit.MINUTES)).isEmpty();
        }
    }

    @Test
    void callsOfAClosedClientFail() {
        RosterClient client = RosterClient.connect("127.0.0.1:" + server.getPort());
        client.close();
        client.close();

        assertThatThrownBy(() -> client.registerInstance("orders", "10.0.0.1", 80))
                .isInstanceOfSatisfying(
                        RosterException.class,
                        failure -> assertThat(failure.code()).isEqualTo(Code.CLOSED));
    }

    @Test
    void anInterruptedCallFailsAndKeepsTheInterruptFlag() {
        fake.answers = message -> message.hasQuery() ? null : FakeServer.ok();
        try (RosterClient client = RosterClient.connect("127.0.0.1:" + server.getPort())) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> client.getAllInstances("orders"))
                    .isInstanceOfSatisfying(
                            RosterException.class,
                            failure -> assertThat(failure.code()).isEqualTo(Code.INTERRUPTED));
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void anInterruptedRegistrationIsDeregistered() throws Exception {
        BlockingQueue<BodyCase> received = new LinkedBlockingQueue<>();
        fake.answers = message -> {
            received.add(message.getBodyCase());
            return FakeServer.ok();
        };
        try (RosterClient client = RosterClient.connect("127.0.0.1:" + server.getPort())) {
            client.getAllInstances("orders");
            received.clear();
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> client.registerInstance("orders", "10.0.0.1", 80))
                    .isInstanceOfSatisfying(
                            RosterException.class,
                            failure -> assertThat(failure.code()).isEqualTo(Code.INTERRUPTED));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo(BodyCase.REGISTER);
            assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo(BodyCase.DEREGISTER);
        }
    }

    @Test
    void blockedListenersDelayNeitherOthersNorTheClosing() throws Exception {
        BlockingQueue<ServiceEvent> events = new LinkedBlockingQueue<>();
        CountDownLatch released = new CountDownLatch(1);
        try (RosterClient client = RosterClient.connect("127.0.0.1:" + server.getPort())) {
            for (int i = 0; i < 20; i++) {
                client.subscribe("blocked-" + i, event -> awaitUninterruptibly(released));
            }
            client.subscribe("orders", events::add);
            assertThat(next(events).service().name()).isEqualTo("orders");
        } finally {
            assertThat(released.getCount()).isEqualTo(1);
            released.countDown();
        }
    }

    @Test
    void theErrorOfAMessageOverTheInboundLimitNamesTheLimit() throws Exception {
        Instance large = Instance.builder("10.0.0.1", 80)
                .metadata("text", "x".repeat(ChannelFactory.MAX_INBOUND_BYTES))
                .build();
        fake.list("orders", 1, large);
        CompletableFuture<String> loss = new CompletableFuture<>();
        try (RosterClient client = RosterClient.builder()
                .servers("127.0.0.1:" + server.getPort())
                .subscribeOffline()
                .build()) {
            // Each new stream is lost again. In between, a slow handshake may replace the last error.
            fake.answers = message -> {
                String error = String.valueOf(client.serverStatus().lastError());
                if (error.startsWith("lost the connection")) {
                    loss.complete(error);
                }
                return FakeServer.ok();
            };
            client.subscribe("orders", event -> {});
            assertThat(loss.get(1, TimeUnit.MINUTES))
                    .matches("lost the connection to .*: the server has sent a message of 167[0-9]{5} bytes, "
                            + "but the client accepts at most 16777216");
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private Server start(int port) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .addService(fake)
                .build()
                .start();
    }

    private static ServiceEvent next(BlockingQueue<ServiceEvent> events) throws InterruptedException {
        ServiceEvent event = events.poll(1, TimeUnit.MINUTES);
        if (event == null) {
            throw new AssertionError("no event");
        }
        return event;
    }
}
