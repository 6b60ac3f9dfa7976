// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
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
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reads configurations while others publish and servers are killed. No read may return a content that is older than the last one
 * that was acknowledged before the read began.
 */
@Tag("cluster")
@Tag("gate")
class ConfigHistoryIT {

    private static final long SEED = Seed.VALUE;
    private static final int ROUNDS = Integer.getInteger("roster.config.rounds", 2);
    private static final int WRITERS = 3;
    private static final long ROUND_MS = 1_500;
    private static final long CALL_S = 20;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final AtomicInteger reads = new AtomicInteger();
    private volatile boolean isOver;

    /** One configuration. Its contents are numbers that grow. */
    private final class Counter {

        private final String id;
        private final AtomicInteger acknowledged = new AtomicInteger();

        /** The numbers of calls without an answer: they may take effect late. */
        private final Set<Integer> unknown = ConcurrentHashMap.newKeySet();

        Counter(int number) {
            id = "counter-" + number;
        }

        private ConfigKey key() {
            return ConfigKey.newBuilder().setDataId(id).build();
        }

        void write(Random random) {
            for (int next = 1; !isOver; next++) {
                try {
                    publish(random.nextInt(channels.size()), next);
                    acknowledged.set(next);
                } catch (StatusRuntimeException noAnswer) {
                    unknown.add(next);
                    pause(20);
                }
            }
        }

        private void publish(int server, int content) {
            var unused = ConfigGrpc.newBlockingStub(channels.get(server))
                    .withDeadlineAfter(CALL_S, TimeUnit.SECONDS)
                    .publish(PublishConfigRequest.newBuilder()
                            .setKey(key())
                            .setContent(Integer.toString(content))
                            .build());
        }

        void read(Random random) {
            while (!isOver) {
                int server = random.nextInt(ports.size());
                int before = acknowledged.get();
                String content;
                try {
                    content = random.nextBoolean() ? overGrpc(server) : overHttp(server);
                } catch (StatusRuntimeException | IOException noAnswer) {
                    pause(20);
                    continue;
                }
                reads.incrementAndGet();
                int found = content.isEmpty() ? 0 : Integer.parseInt(content);
                if (found < before && !unknown.contains(found)) {
                    violations.add("server " + server + " returned " + id + '=' + found + " after " + before
                            + " was acknowledged");
                }
            }
        }

        private String overGrpc(int server) {
            try {
                return ConfigGrpc.newBlockingStub(channels.get(server))
                        .withDeadlineAfter(CALL_S, TimeUnit.SECONDS)
                        .get(GetConfigRequest.newBuilder().setKey(key()).build())
                        .getContent();
            } catch (StatusRuntimeException failure) {
                if (failure.getStatus().getCode() == io.grpc.Status.Code.NOT_FOUND) {
                    return "";
                }
                throw failure;
            }
        }

        private String overHttp(int server) throws IOException {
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
                return answer.statusCode() == 404 ? "" : answer.body();
            } catch (InterruptedException interruption) {
                throw new IllegalStateException(interruption);
            }
        }
    }

    private static void pause(long ms) {
        try {
            TimeUnit.MILLISECONDS.sleep(ms);
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
    }

    private void addServer(int port) {
        ports.add(port);
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", port + 1_000)
                .usePlaintext()
                .build());
    }

    /** Returns after some time, and not before each configuration has changed. A busy machine needs longer. */
    private static void awaitChanges(List<Counter> counters) {
        List<Integer> before =
                counters.stream().map(counter -> counter.acknowledged.get()).toList();
        pause(ROUND_MS);
        await().atMost(Timeouts.PROCESS)
                .until(() -> IntStream.range(0, counters.size())
                        .allMatch(i -> counters.get(i).acknowledged.get() > before.get(i)));
    }

    private interface Fault {
        void occur(Random random) throws Exception;
    }

    private void check(Fault fault) throws Exception {
        System.out.println("-Droster.seed=" + SEED + " -Droster.config.rounds=" + ROUNDS);
        Random random = new Random(SEED);
        List<Thread> threads = new ArrayList<>();
        List<Counter> counters = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            Counter counter = new Counter(i);
            counters.add(counter);
            Random ofWriter = new Random(random.nextLong());
            Random ofReader = new Random(random.nextLong());
            threads.add(new Thread(() -> counter.write(ofWriter), "writer"));
            threads.add(new Thread(() -> counter.read(ofReader), "reader"));
        }
        threads.forEach(Thread::start);
        try {
            for (int round = 0; round < ROUNDS; round++) {
                awaitChanges(counters);
                fault.occur(random);
            }
            awaitChanges(counters);
        } finally {
            isOver = true;
            for (Thread thread : threads) {
                thread.join(Timeouts.PROCESS.toMillis());
            }
            channels.forEach(ManagedChannel::shutdownNow);
        }
        System.out.println(reads + " reads, "
                + counters.stream()
                        .mapToInt(counter -> counter.acknowledged.get())
                        .sum() + " changes");
        assertThat(violations).as("seed %d", SEED).isEmpty();
        assertThat(reads.get()).isPositive();
    }

    @Test
    void aServerAloneNeverReturnsAnOlderContent() throws Exception {
        int port = RosterProcess.freePorts();
        RosterProcess[] server = {RosterProcess.startOn(port).openLog()};
        addServer(port);
        try {
            check(random -> {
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
            check(random -> {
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
            Counter counter = new Counter(0);
            Thread caller = new Thread(() -> publishAndRead(counter), "caller");
            caller.start();
            try {
                for (int round = 0; round < ROUNDS; round++) {
                    cluster.kill(2);
                    cluster.restart(2);
                    pause(ROUND_MS);
                }
            } finally {
                isOver = true;
                caller.join(Timeouts.PROCESS.toMillis());
                channels.forEach(ManagedChannel::shutdownNow);
            }
        }
        assertThat(violations).isEmpty();
        assertThat(reads.get()).isPositive();
    }

    /** Publishes on the first and on the last server in turn, and reads each content from the others at once. */
    private void publishAndRead(Counter counter) {
        for (int next = 1; !isOver; next++) {
            int publisher = next % 2 * 2;
            channels.forEach(ManagedChannel::resetConnectBackoff);
            try {
                counter.publish(publisher, next);
            } catch (StatusRuntimeException noAnswer) {
                pause(1);
                continue;
            }
            for (int server = 0; server < ports.size(); server++) {
                try {
                    String found = counter.overGrpc(server);
                    reads.incrementAndGet();
                    if (!found.equals(Integer.toString(next))) {
                        violations.add("server " + server + " returned '" + found + "' after server " + publisher
                                + " has acknowledged " + next);
                    }
                } catch (StatusRuntimeException noAnswer) {
                    pause(1);
                }
            }
        }
    }
}
