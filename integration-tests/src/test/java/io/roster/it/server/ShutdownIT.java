// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.WatchRequest;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class ShutdownIT {

    private static final ServiceRef ORDERS =
            ServiceRef.newBuilder().setName("orders").build();

    /** Neither a health watch nor a client that does not read its responses keeps the process alive. */
    @Test
    void aServerWithClientsThatDoNotReadEndsWithItsNormalExitCode() throws Exception {
        // What is left after the calls had their share of this time is enough on a busy machine, too.
        RosterProcess server = RosterProcess.start("--shutdown-grace=20000");
        ManagedChannel channel = connect(server);
        try (server) {
            registerALargeList(channel);
            startWithoutReading(channel, HealthGrpc.getWatchMethod(), HealthCheckRequest.getDefaultInstance());
            for (int i = 0; i < 20; i++) {
                startWithoutReading(
                        channel,
                        RegistryGrpc.getListInstancesMethod(),
                        ListInstancesRequest.newBuilder().setService(ORDERS).build());
            }
            assertThat(server.stop()).isEqualTo(143);
            assertThat(server.output())
                    .as("the server has stopped by itself")
                    .anyMatch(line -> line.endsWith("RosterServer - stopped"));
        } finally {
            channel.shutdownNow();
        }
    }

    /** The end of this stream waits behind its list. Calls in flight would get 30 s, and streams get 10 s. */
    @Test
    void aStreamThatStaysDoesNotUseUpTheTimeOfTheShutdown() throws Exception {
        RosterProcess server = RosterProcess.start("--shutdown-grace=50000");
        ManagedChannel channel = connect(server);
        try (server) {
            registerALargeList(channel);
            startWithoutReading(
                    channel,
                    RegistryGrpc.getWatchMethod(),
                    WatchRequest.newBuilder().setService(ORDERS).build());
            // Its response shows that the server has got the watch.
            var unused = RegistryGrpc.newBlockingStub(channel).listServices(ListServicesRequest.getDefaultInstance());
            long startNs = System.nanoTime();

            assertThat(server.stop()).isEqualTo(143);

            assertThat(Duration.ofNanos(System.nanoTime() - startNs))
                    .isBetween(Duration.ofSeconds(10), Duration.ofSeconds(30));
        } finally {
            channel.shutdownNow();
        }
    }

    private static ManagedChannel connect(RosterProcess server) {
        return NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .flowControlWindow(65_535)
                .build();
    }

    private static void registerALargeList(ManagedChannel channel) {
        for (int i = 0; i < 200; i++) {
            RegistryGrpc.newBlockingStub(channel)
                    .registerInstance(RegisterInstanceRequest.newBuilder()
                            .setService(ORDERS)
                            .setInstance(Instance.newBuilder()
                                    .setIp("10.0.0." + i)
                                    .setPort(80)
                                    .putMetadata("text", "a".repeat(1_000)))
                            .build());
        }
    }

    private static <Q, R> void startWithoutReading(ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        call.halfClose();
    }
}
