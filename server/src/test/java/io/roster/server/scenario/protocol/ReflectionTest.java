// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The services of the gRPC port that tools and orchestrators use: reflection and health. */
class ReflectionTest {

    /** Much longer than a test may take. */
    private static final int SHUTDOWN_GRACE_MS = 600_000;

    private final RosterServer server;
    private final ManagedChannel channel;

    ReflectionTest() throws IOException {
        server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, SHUTDOWN_GRACE_MS)
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "google.rpc.Status",
                "google.rpc.BadRequest",
                "google.rpc.RetryInfo",
                "grpc.reflection.v1.ServerReflection",
                "grpc.health.v1.Health.List",
                "roster.v1.Registry"
            })
    void reflectionKnowsTheTypesOfServicesAndErrorDetails(String symbol) throws Exception {
        assertThat(fileContaining(symbol).hasFileDescriptorResponse()).isTrue();
    }

    private ServerReflectionResponse fileContaining(String symbol) throws Exception {
        CompletableFuture<ServerReflectionResponse> first = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> requests = ServerReflectionGrpc.newStub(channel)
                .serverReflectionInfo(new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse response) {
                        first.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        first.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        requests.onNext(ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol(symbol)
                .build());
        requests.onCompleted();
        return first.get(1, TimeUnit.MINUTES);
    }

    @Test
    void anOpenHealthWatchDoesNotDelayTheStop() throws Exception {
        Iterator<HealthCheckResponse> watch =
                HealthGrpc.newBlockingStub(channel).watch(HealthCheckRequest.getDefaultInstance());
        assertThat(watch.next().getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        CompletableFuture.runAsync(server::close, task -> new Thread(task).start())
                .get(60, TimeUnit.SECONDS);
    }
}
