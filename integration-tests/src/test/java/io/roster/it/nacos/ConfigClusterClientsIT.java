// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.witness.ConfigClient;
import io.roster.it.fixture.witness.ConfigClients;
import io.roster.it.fixture.workload.ConfigCalls;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.PublishConfigRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Clients of all kinds share configurations on a cluster that acknowledges a change when all servers have it. The tests
 * use the same clients, because their start takes most of the time.
 */
@Tag("reconnects")
@Execution(ExecutionMode.CONCURRENT)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConfigClusterClientsIT {

    private static final int ROUNDS = Integer.getInteger("roster.config.reads", 10);

    private static ClusterProcesses cluster;
    private static ConfigClients clients;

    @BeforeAll
    static void start() {
        cluster = new ClusterProcesses(3, "--ack-level=all");
        cluster.server(0).openLog();
        clients = ConfigClients.of(cluster.ports());
    }

    @AfterAll
    static void stop() {
        cluster.close();
        clients.close();
    }

    /**
     * Each client publishes in turn, and all read at once, through whichever server they are connected to. {@code
     * -Droster.config.reads=100} runs the long form.
     */
    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    @Order(1)
    void noClientReadsAnOldContentAfterAnotherHasPublished() throws Exception {
        try (ConfigCalls.RosterGrpc grpc =
                new ConfigCalls.RosterGrpc(cluster.server(1).grpcPort())) {
            Map<String, ConfigClient> all = new LinkedHashMap<>(clients.clients());
            all.put("http v3", new ConfigCalls.HttpV3(cluster.server(2).port()));
            all.put("grpc", grpc);
            ExecutorService readers = Executors.newFixedThreadPool(all.size());
            List<String> wrong = new ArrayList<>();
            try {
                for (int round = 0; round < ROUNDS; round++) {
                    for (Map.Entry<String, ConfigClient> publisher : all.entrySet()) {
                        String content = publisher.getKey().replace(' ', '-') + '-' + round;
                        publisher.getValue().publish("read", content);
                        List<Callable<String>> reads = new ArrayList<>();
                        all.forEach((name, reader) -> reads.add(() -> name + " read " + reader.get("read")));
                        for (Future<String> read : readers.invokeAll(reads)) {
                            if (!read.get().endsWith(" read " + content)) {
                                wrong.add(read.get() + " after " + content);
                            }
                        }
                    }
                }
            } finally {
                readers.shutdownNow();
            }
            assertThat(wrong).isEmpty();
        }
    }

    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    void allListenersEndWithTheLastOfAThousandQuickChanges() throws Exception {
        publishQuickly(1_000);
        try (ConfigCalls.RosterGrpc grpc =
                new ConfigCalls.RosterGrpc(cluster.server(0).grpcPort())) {
            // A change without an answer may still take effect, but not after a later one of the same server.
            await().atMost(Timeouts.PROCESS).ignoreExceptions().untilAsserted(() -> grpc.publish("later", "1"));
            assertThat(grpc.get(ConfigClients.SHARED)).startsWith("limit=quick-");
            clients.awaitContent(grpc.get(ConfigClients.SHARED));
        }
    }

    /** A busy server may need longer for the change than the others wait for it. */
    private static void awaitChange(Future<?> answer) throws Exception {
        try {
            answer.get(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException late) {
            assertThat(late).hasMessageContaining("UNAVAILABLE");
        }
    }

    /** Publishes without waiting for the answers, so the server decides the order. */
    private static void publishQuickly(int count) throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", cluster.server(0).grpcPort())
                .usePlaintext()
                .build();
        try {
            List<Future<?>> answers = new ArrayList<>();
            for (int i = 1; i <= count; i++) {
                answers.add(ConfigGrpc.newFutureStub(channel)
                        .publish(PublishConfigRequest.newBuilder()
                                .setKey(ConfigKey.newBuilder().setDataId(ConfigClients.SHARED))
                                .setContent("limit=quick-" + i)
                                .setForce(true)
                                .build()));
            }
            for (Future<?> answer : answers) {
                awaitChange(answer);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    void allListenersGetTheBetaVersionForTheirAddressAndThenTheCommonOne() {
        ConfigCalls.HttpV1 http = new ConfigCalls.HttpV1(cluster.server(0).port());
        clients.publish("limit=common");
        clients.awaitContent("limit=common");
        http.publishBeta(ConfigClients.SHARED, "limit=beta", "127.0.0.1");
        clients.awaitContent("limit=beta");
        http.endBeta(ConfigClients.SHARED);
        clients.awaitContent("limit=common");
    }

    /** The clients that connect over gRPC, each with the content that it has; they are on different servers. */
    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    void clientsReportWhatTheyHave() {
        clients.publish("limit=reported");
        clients.awaitContent("limit=reported");
        ConfigCalls.HttpV1 http = new ConfigCalls.HttpV1(cluster.server(0).port());
        // The report of a client that needs longer than a second is left out.
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
            List<String> ofClients =
                    List.of(http.reports("127.0.0.1", ConfigClients.SHARED).split("\",\"", -1));
            for (NacosVersion version : NacosVersion.overGrpc()) {
                assertThat(ofClients)
                        .anySatisfy(report ->
                                assertThat(report).contains("Nacos-Java-Client:v" + version, "limit=reported"));
            }
        });
    }

    /** Each server is killed once, so each client loses the one it is connected to. */
    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    @Order(Integer.MAX_VALUE) // It leaves clients that are still reconnecting.
    void allListenersGetTheNextChangeWhenAServerIsKilled() throws Exception {
        for (int i = 0; i < 3; i++) {
            cluster.kill(i);
            clients.awaitWritable();
            clients.publish("limit=without-" + i);
            clients.awaitContent("limit=without-" + i);
            cluster.restart(i);
        }
        clients.awaitContent("limit=without-2");
    }
}
