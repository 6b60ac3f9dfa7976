// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.it.fixture.Seed;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.workload.ConfigHistory;
import io.roster.it.fixture.workload.ConfigHistory.LateWrites;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.PublishConfigRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads configurations while others publish and servers are killed. {@link ConfigHistory} checks each read. */
@Tag("histories")
class ConfigHistoryIT {

    private static final long SEED = Seed.VALUE;
    private static final int ROUNDS = Integer.getInteger("roster.config.rounds", 2);
    private static final int WRITERS = 3;

    /** Before and after each fault, each configuration has at least this many acknowledged writes and reads. */
    private static final int CALLS_PER_ROUND = 50;

    private static final long CALL_S = 20;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Random random = new Random(SEED);
    private final List<ConfigHistory> histories = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The writers and readers. One that ends before {@link #isOver} has thrown an exception. */
    private final List<Future<?>> clients = new ArrayList<>();

    private volatile boolean isOver;

    private interface Fault {
        void occur() throws Exception;
    }

    private interface Read {
        @Nullable
        String content(int server, String id) throws IOException;
    }

    @AfterEach
    void stopClients() {
        isOver = true;
        threads.shutdownNow();
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void aServerAloneNeverReturnsAnOlderContent() throws Exception {
        int port = RosterProcess.freePorts();
        RosterProcess[] server = {RosterProcess.startOn(port)};
        addServer(port);
        try {
            startWritersAndReaders(LateWrites.IMPOSSIBLE);
            check(() -> {
                server[0].kill();
                server[0] = RosterProcess.startOn(port);
                channels.get(0).resetConnectBackoff();
            });
        } finally {
            server[0].close();
        }
    }

    /** Changes are acknowledged when all connected servers return them. */
    @Test
    void noServerOfAClusterReturnsAnOlderContent() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, "--ack-level=all")) {
            cluster.server(0).openLog();
            cluster.ports().forEach(this::addServer);
            startWritersAndReaders(LateWrites.POSSIBLE);
            check(() -> {
                int killed = random.nextInt(3);
                cluster.kill(killed);
                pause(random.nextInt(2_000));
                cluster.restart(killed);
                channels.get(killed).resetConnectBackoff();
            });
        }
    }

    /** As soon as a server answers after its start, its changes are in force on the others, and theirs on this server. */
    @Test
    void aRestartedServerOfAClusterAgreesWithTheOthers() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, "--ack-level=all")) {
            cluster.server(0).openLog();
            cluster.ports().forEach(this::addServer);
            ConfigHistory history = addConfiguration(LateWrites.POSSIBLE);
            repeat(() -> {
                publishAndReadEverywhere(history, 0);
                publishAndReadEverywhere(history, 2);
            });
            check(() -> {
                cluster.kill(2);
                cluster.restart(2);
            });
        }
    }

    private void addServer(int port) {
        ports.add(port);
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", port + 1_000)
                .usePlaintext()
                .build());
    }

    private void startWritersAndReaders(LateWrites lateWrites) {
        for (int i = 0; i < WRITERS; i++) {
            ConfigHistory history = addConfiguration(lateWrites);
            Random ofWriter = new Random(random.nextLong());
            Random ofReader = new Random(random.nextLong());
            repeat(() -> {
                if (!publish(history, ofWriter.nextInt(ports.size()))) {
                    pause(20);
                }
            });
            repeat(() -> {
                int server = ofReader.nextInt(ports.size());
                if (!read(history, server, ofReader.nextBoolean() ? this::overGrpc : this::overHttp)) {
                    pause(20);
                }
            });
        }
    }

    private ConfigHistory addConfiguration(LateWrites lateWrites) {
        ConfigHistory history = new ConfigHistory("counter-" + histories.size(), lateWrites);
        histories.add(history);
        return history;
    }

    private void repeat(Runnable call) {
        clients.add(threads.submit(() -> {
            while (!isOver) {
                call.run();
            }
        }));
    }

    private void check(Fault fault) throws Exception {
        System.out.println("-Droster.seed=" + SEED + " -Droster.config.rounds=" + ROUNDS);
        for (int round = 0; round < ROUNDS; round++) {
            awaitCalls();
            fault.occur();
        }
        awaitCalls();
        isOver = true;
        for (Future<?> client : clients) {
            client.get(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS);
        }
        histories.forEach(history -> System.out.printf(
                "%s: %d reads, %d acknowledged writes%n", history.id(), history.reads(), history.acknowledgements()));
        assertThat(histories)
                .flatMap(ConfigHistory::violations)
                .as("seed %d", SEED)
                .isEmpty();
    }

    /** Waits for {@link #CALLS_PER_ROUND}, and fails as soon as a client has thrown an exception. */
    private void awaitCalls() {
        List<BooleanSupplier> goals = new ArrayList<>();
        for (ConfigHistory history : histories) {
            int writes = history.acknowledgements() + CALLS_PER_ROUND;
            int reads = history.reads() + CALLS_PER_ROUND;
            goals.add(() -> history.acknowledgements() >= writes && history.reads() >= reads);
        }
        await().atMost(Timeouts.PROCESS).until(() -> {
            for (Future<?> client : clients) {
                if (client.isDone()) {
                    client.get();
                }
            }
            return goals.stream().allMatch(BooleanSupplier::getAsBoolean);
        });
    }

    private void publishAndReadEverywhere(ConfigHistory history, int publisher) {
        channels.forEach(ManagedChannel::resetConnectBackoff);
        if (!publish(history, publisher)) {
            pause(1);
            return;
        }
        for (int server = 0; server < ports.size(); server++) {
            read(history, server, this::overGrpc);
        }
    }

    /** Returns whether the write was acknowledged. */
    private boolean publish(ConfigHistory history, int server) {
        try {
            var unused = stub(server)
                    .publish(PublishConfigRequest.newBuilder()
                            .setKey(key(history.id()))
                            .setContent(history.beginWrite())
                            .build());
        } catch (StatusRuntimeException noAnswer) {
            return false;
        }
        history.onAcknowledged();
        return true;
    }

    /** Returns whether the server has responded. */
    private static boolean read(ConfigHistory history, int server, Read read) {
        int before = history.lastAcknowledged();
        try {
            history.onRead(server, before, read.content(server, history.id()));
            return true;
        } catch (StatusRuntimeException | IOException noAnswer) {
            return false;
        }
    }

    private @Nullable String overGrpc(int server, String id) {
        try {
            return stub(server)
                    .get(GetConfigRequest.newBuilder().setKey(key(id)).build())
                    .getContent();
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return null;
            }
            throw failure;
        }
    }

    private @Nullable String overHttp(int server, String id) throws IOException {
        try {
            HttpResponse<String> answer = http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(server)
                                    + "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=" + id))
                            .timeout(Duration.ofSeconds(CALL_S))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 200 && answer.statusCode() != 404) {
                throw new IOException(answer.statusCode() + ": " + answer.body());
            }
            return answer.statusCode() == 404 ? null : answer.body();
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
    }

    private ConfigGrpc.ConfigBlockingStub stub(int server) {
        return ConfigGrpc.newBlockingStub(channels.get(server)).withDeadlineAfter(CALL_S, TimeUnit.SECONDS);
    }

    private static ConfigKey key(String id) {
        return ConfigKey.newBuilder().setDataId(id).build();
    }

    private static void pause(long ms) {
        try {
            TimeUnit.MILLISECONDS.sleep(ms);
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
    }
}
