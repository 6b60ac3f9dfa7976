// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.roster.client.internal.loop.ManualEventLoop;
import io.roster.client.internal.session.Connector;
import io.roster.client.internal.session.ServerAddress;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A client, its servers and its clock. Everything runs on the test's thread, and only in {@link #run} and {@link
 * #advance}.
 */
final class TestNetwork implements AutoCloseable {
    static final long TIMEOUT_MS = 5_000;

    final ManualEventLoop loop = new ManualEventLoop();
    final List<ServerAddress> tried = new ArrayList<>();
    /** For the random choices of the next client. */
    long seed = 1;

    private final String name = UUID.randomUUID().toString();
    private final Map<String, Server> servers = new HashMap<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    private int started;

    /** Starts a server at an address such as "a:1". */
    FakeServer server(String address) {
        FakeServer fake = new FakeServer();
        fake.welcome = fake.welcome.toBuilder().setServerId("s" + ++started).build();
        start(address, fake);
        return fake;
    }

    void start(String address, FakeServer fake) {
        start(address, fake.bindService());
    }

    void start(String address, ServerServiceDefinition... services) {
        try {
            servers.put(
                    address,
                    InProcessServerBuilder.forName(name + address)
                            .directExecutor()
                            .addServices(List.of(services))
                            .build()
                            .start());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** No call to this address gets a response, as if a firewall dropped its packets. */
    void dropPackets(String address) {
        MethodDescriptor<ClientMessage, ServerMessage> connect = RegistryGrpc.getConnectMethod();
        start(
                address,
                Stream.of(
                                connect,
                                connect.toBuilder()
                                        .setFullMethodName("grpc.health.v1.Health/Check")
                                        .build())
                        .map(method -> ServerServiceDefinition.builder(Objects.requireNonNull(method.getServiceName()))
                                .addMethod(method, (call, headers) -> new ServerCall.Listener<ClientMessage>() {})
                                .build())
                        .toArray(ServerServiceDefinition[]::new));
    }

    /** Breaks all streams of the server and refuses new ones. */
    void stop(String address) {
        Objects.requireNonNull(servers.remove(address)).shutdownNow();
        run();
    }

    RosterClient client(UnaryOperator<RosterClientBuilder> builder, String... addresses) {
        ClientSettings settings = builder.apply(RosterClient.builder()
                        .servers(addresses)
                        .timeout(Duration.ofMillis(TIMEOUT_MS))
                        .listenerExecutor(Runnable::run))
                .settings();
        RosterClient client = new RosterClient(settings, loop, this::channel, new Random(seed), () -> {});
        run();
        return client;
    }

    private ManagedChannel channel(ServerAddress address) {
        tried.add(address);
        ManagedChannel channel =
                InProcessChannelBuilder.forName(name + address).directExecutor().build();
        channels.add(channel);
        return channel;
    }

    RosterClient client(String... addresses) {
        return client(builder -> builder, addresses);
    }

    void run() {
        loop.run();
    }

    void advance(long ms) {
        loop.advance(ms);
    }

    /** Advances the clock until the client has reconnected, whatever the jitter of its delay. */
    void advanceToReconnect() {
        advance(Connector.RECONNECT_FIRST_MS * 2);
    }

    /** Runs the loop and returns the result of a future. */
    <T> T answer(CompletableFuture<T> future) {
        run();
        try {
            return future.get(1, TimeUnit.MINUTES);
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    /** Runs the loop and returns the error of a failed future. */
    RosterException failure(CompletableFuture<?> future) {
        run();
        try {
            Object answer = future.get(1, TimeUnit.MINUTES);
            throw new AssertionError("answered " + answer);
        } catch (ExecutionException e) {
            assertThat(e.getCause()).isInstanceOf(RosterException.class);
            return (RosterException) e.getCause();
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    /** Advances the clock and returns the error of a failed future. */
    RosterException failureOf(CompletableFuture<?> future, long afterMs) {
        advance(afterMs);
        return failure(future);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.values().forEach(Server::shutdownNow);
    }
}
