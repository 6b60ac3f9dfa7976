// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Seed;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.workload.DurableWriter;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that is killed at random moments while clients change persistent instances. */
@Tag("storage")
class DurableIT {

    private static final int ROUNDS = Integer.getInteger("roster.durable.rounds", 6);
    private static final long SEED = Seed.VALUE;
    private static final int WRITERS = 4;

    /** A little more than the log reserves for a new file. */
    private static final int REFUSED_LENGTH = (256 << 10) + 100;

    private static final ServiceRef SERVICE =
            ServiceRef.newBuilder().setName("database").build();

    @Test
    void aKillAtAnyMomentLosesNoAcknowledgedChange() throws Exception {
        System.out.println("-Droster.seed=" + SEED + " -Droster.durable.rounds=" + ROUNDS);
        Random random = new Random(SEED);
        List<DurableWriter> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            writers.add(new DurableWriter("writer-" + i, new Random(random.nextLong())));
        }
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        int port = RosterProcess.freePorts();
        try {
            for (int round = 0; round <= ROUNDS; round++) {
                try (RosterProcess server = RosterProcess.startOn(port, "--log-level=WARN")) {
                    ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port() + 1_000)
                            .usePlaintext()
                            .build();
                    writers.forEach(writer -> writer.check(channel));
                    int before = acknowledgements(writers);
                    System.out.println("round " + round + ": " + before + " acknowledged changes so far");
                    if (round == ROUNDS) {
                        assertThat(before)
                                .as("acknowledged changes that were checked")
                                .isPositive();
                    }
                    List<Future<?>> running = new ArrayList<>();
                    writers.forEach(writer -> running.add(threads.submit(() -> writer.run(channel))));
                    // The first kill may hit the creation of the log.
                    if (round > 0) {
                        await().atMost(Timeouts.PROCESS)
                                .until(() -> acknowledgements(writers) > before
                                        || running.stream().allMatch(Future::isDone));
                    }
                    TimeUnit.MILLISECONDS.sleep(random.nextInt(1_000));
                    server.kill();
                    for (Future<?> each : running) {
                        each.get(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS);
                    }
                    channel.shutdownNow();
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static int acknowledgements(List<DurableWriter> writers) {
        return writers.stream().mapToInt(DurableWriter::acknowledgements).sum();
    }

    /** Makes a change that opens the log. On a busy machine, that takes longer than the server lets a change wait. */
    private static void openLogWith(ThrowingRunnable change) {
        await().atMost(Timeouts.EVENT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(change);
    }

    private static void register(RegistryGrpc.RegistryBlockingStub registry, int port, boolean isEphemeral) {
        registry.registerInstance(RegisterInstanceRequest.newBuilder()
                .setService(SERVICE)
                .setInstance(
                        Instance.newBuilder().setIp("10.0.0.1").setPort(port).setEphemeral(isEphemeral))
                .build());
    }

    @Test
    void onlyAServerWithDurableDataLoadsTheClassesOfTheLog() throws Exception {
        try (RosterProcess server = RosterProcess.start()) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                    .usePlaintext()
                    .build();
            RegistryGrpc.RegistryBlockingStub registry = RegistryGrpc.newBlockingStub(channel);
            register(registry, 1, true);
            assertThat(loadedClasses(server))
                    .contains("io.roster.server.RosterServer")
                    .doesNotContain("org.apache.ratis");
            openLogWith(() -> register(registry, 2, false));
            assertThat(loadedClasses(server)).contains("org.apache.ratis");
            channel.shutdownNow();
        }
    }

    private static String loadedClasses(RosterProcess server) throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(server.pid()),
                        "VM.class_hierarchy")
                .redirectErrorStream(true)
                .start();
        return new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Needs the right to create a file system in a namespace of its own. */
    @Test
    void aFullDiskRefusesDurableChangesUntilThereIsRoom() throws Exception {
        assumeTrue(RosterProcess.canHaveDisk());
        try (RosterProcess server = RosterProcess.startWithDisk(16 << 20)) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                    .usePlaintext()
                    .build();
            RegistryGrpc.RegistryBlockingStub registry = RegistryGrpc.newBlockingStub(channel);
            openLogWith(() -> register(registry, 1, false));
            Path filler = server.fillDisk();

            StatusRuntimeException refusal =
                    catchThrowableOfType(StatusRuntimeException.class, () -> register(registry, 2, false));
            assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(refusal).hasMessageContaining("is full");
            assertThat(readiness(server)).contains("\"status\":\"ready\"").contains("is full");
            register(registry, 3, true);

            Files.delete(filler);
            register(registry, 2, false);
            assertThat(readiness(server)).doesNotContain("full");
            assertThat(registry.listInstances(ListInstancesRequest.newBuilder()
                                    .setService(SERVICE)
                                    .build())
                            .getInstancesList())
                    .extracting(Instance::getPort)
                    .containsExactly(1, 2, 3);
            channel.shutdownNow();
        }
    }

    /** A write that fails would end the log, and with it all changes that wait. */
    @Test
    void aLongConfigurationIsRefusedIfOnlyShortOnesFit() throws Exception {
        assumeTrue(RosterProcess.canHaveDisk());
        try (RosterProcess server = RosterProcess.startWithDisk(8 << 20);
                RosterClient client = server.client().build()) {
            openLogWith(() -> client.configs().publish("short", "1"));

            assertThatThrownBy(() -> client.configs().publish("long", "x".repeat(3_500_000)))
                    .hasMessageContaining("is full");

            client.configs().publish("short", "2");
            assertThat(server.output()).noneMatch(line -> line.contains("No space left"));
        }
    }

    /** The operating system refuses to write beyond a length of a file, as a quota does: free space says nothing about that. */
    @Test
    void afterARefusedWriteTheServerOpensItsLogAgain() throws Exception {
        assumeTrue(new ProcessBuilder("prlimit", "--version").start().waitFor() == 0);
        try (RosterProcess server = RosterProcess.start()) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                    .usePlaintext()
                    .build();
            RegistryGrpc.RegistryBlockingStub registry = RegistryGrpc.newBlockingStub(channel);
            openLogWith(() -> register(registry, 1, false));
            int exit = new ProcessBuilder("prlimit", "--pid=" + server.pid(), "--fsize=" + REFUSED_LENGTH + ":")
                    .start()
                    .waitFor();
            assertThat(exit).isZero();

            List<Integer> expected = new ArrayList<>(List.of(1));
            int port = 1;
            StatusRuntimeException refusal = null;
            while (refusal == null && port < 10_000) {
                int next = ++port;
                refusal = catchThrowableOfType(StatusRuntimeException.class, () -> register(registry, next, false));
                if (refusal == null) {
                    expected.add(next);
                }
            }
            assertThat(refusal).hasMessageContaining("a write to the disk failed");
            // The refused change may have taken effect, so it is made again.
            int refused = port;
            openLogWith(() -> register(registry, refused, false));
            expected.add(refused);
            for (int i = 0; i < 2; i++) {
                register(registry, ++port, false);
                expected.add(port);
            }
            assertThat(registry.listInstances(ListInstancesRequest.newBuilder()
                                    .setService(SERVICE)
                                    .build())
                            .getInstancesList())
                    .extracting(Instance::getPort)
                    .containsExactlyInAnyOrderElementsOf(expected);
            channel.shutdownNow();
        }
    }

    private static String readiness(RosterProcess server) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/health/ready"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
