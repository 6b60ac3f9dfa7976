// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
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
        assertThat(fileContaining(symbol, "v1").hasFileDescriptorResponse()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v1alpha"})
    void reflectionHasTheCommentsOfEachFile(String version) throws IOException {
        List<ByteString> files = fileContaining("roster.v1.Config", version)
                .getFileDescriptorResponse()
                .getFileDescriptorProtoList();

        assertThat(files).hasSizeGreaterThan(1);
        for (ByteString encoded : files) {
            FileDescriptorProto file = FileDescriptorProto.parseFrom(encoded);
            String source = Resources.toString(Resources.getResource(file.getName()), StandardCharsets.UTF_8);
            assertThat(file.getSourceCodeInfo().getLocationList().stream()
                            .flatMap(location -> location.getLeadingComments().lines()))
                    .isNotEmpty()
                    .allMatch(source::contains);
        }
    }

    /** Both versions of the protocol have the same messages. */
    private ServerReflectionResponse fileContaining(String symbol, String version) {
        return ClientCalls.blockingUnaryCall(
                channel,
                ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                        .setFullMethodName("grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
                        .build(),
                CallOptions.DEFAULT,
                ServerReflectionRequest.newBuilder()
                        .setFileContainingSymbol(symbol)
                        .build());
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
