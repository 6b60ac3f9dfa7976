// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.roster.bench.process.FreePort;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceCheck;
import io.roster.proto.v1.ListHealthChecksRequest;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** One server of a cluster checks each persistent instance; if it ends, another one does. */
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
class ClusterHealthCheckIT {

    private static final int SIZE = 3;
    private static final ServiceRef SERVICE =
            ServiceRef.newBuilder().setName("database").build();

    private ClusterProcesses cluster;
    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster = new ClusterProcesses(SIZE);
        for (int port : cluster.ports()) {
            channels.add(Grpc.newChannelBuilder("127.0.0.1:" + (port + 1_000), InsecureChannelCredentials.create())
                    .build());
        }
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }

    private void register(int port) {
        await().atMost(Timeouts.PROCESS).ignoreExceptions().until(() -> {
            var unused = RegistryGrpc.newBlockingStub(channels.get(0))
                    .registerInstance(RegisterInstanceRequest.newBuilder()
                            .setService(SERVICE)
                            .setInstance(Instance.newBuilder()
                                    .setIp("127.0.0.1")
                                    .setPort(port)
                                    .setEphemeral(false)
                                    .putMetadata("roster.check", "tcp;interval=1s;rise=1"))
                            .build());
            return true;
        });
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    }

    private boolean isHealthyOn(int member) {
        List<Instance> instances = RegistryGrpc.newBlockingStub(channels.get(member))
                .listInstances(
                        ListInstancesRequest.newBuilder().setService(SERVICE).build())
                .getInstancesList();
        // It may not have arrived on this member yet.
        return !instances.isEmpty() && instances.get(0).getHealthy();
    }

    private List<InstanceCheck> checks(int member) {
        return OperatorGrpc.newBlockingStub(channels.get(member))
                .listHealthChecks(
                        ListHealthChecksRequest.newBuilder().setService(SERVICE).build())
                .getChecksList();
    }

    /**
     * The member that checks the instance: it has a result, and names no other server. While members connect, none or several may do
     * so.
     */
    private int responsible() {
        return await().atMost(Timeouts.EVENT)
                .until(
                        () -> IntStream.range(0, SIZE)
                                .filter(member -> checks(member).stream()
                                        .anyMatch(check -> check.getCheckedBy().isEmpty()))
                                .boxed()
                                .toList(),
                        members -> members.size() == 1)
                .get(0);
    }

    @Test
    void anotherServerTakesOverTheChecksOfAKilledOne() throws Exception {
        int port = FreePort.withNeighbour(0);
        ServerSocket database = listen(port);
        register(port);
        // Two members suffice for the registration. The third one is unavailable until it has replicated it.
        await().atMost(Timeouts.PROCESS)
                .ignoreExceptionsMatching(
                        failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE)
                .until(() -> isHealthyOn(0) && isHealthyOn(1) && isHealthyOn(2));
        int first = responsible();

        database.close();
        await().atMost(Timeouts.EVENT).until(() -> !isHealthyOn(0) && !isHealthyOn(1) && !isHealthyOn(2));

        cluster.kill(first);
        int survivor = (first + 1) % SIZE;
        try (ServerSocket restarted = listen(port)) {
            assertThat(restarted.isBound()).isTrue();
            await().atMost(Timeouts.PROCESS).until(() -> isHealthyOn(survivor));
        }
    }
}
