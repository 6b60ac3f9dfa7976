// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.limits.Decoders.Decoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients write and read large contents at once, on all protocols. */
@Tag("memory")
class ConcurrentContentsIT {

    private static final int LARGE = 10_000_000;
    private static final int ROUNDS = 4;
    private static final int CLIENTS_PER_DECODER = 3;

    private final AtomicInteger version = new AtomicInteger();

    /**
     * The chart starts three members. The requests go to a follower, which also forwards them to the leader. The pods
     * have no CPU limit, so they see all processors of their node.
     */
    @ParameterizedTest
    @ValueSource(ints = {2, 96})
    @EnabledOnOs(OS.LINUX)
    void theDefaultPodsOfTheChartKeepAnEighthOfTheirMemoryFree(int processors, @TempDir Path home) throws Exception {
        Path users = SmallServer.users(home);
        List<Integer> ports = Stream.generate(RosterProcess::freePorts).limit(3).toList();
        List<Integer> clusterPorts =
                Stream.generate(RosterProcess::freePorts).limit(3).sorted().toList();
        String members = clusterPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        AtomicLongArray peakMib = new AtomicLongArray(3);
        List<ExternalProgram> pods = new ArrayList<>();
        ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
        try {
            for (int i = 0; i < 3; i++) {
                pods.add(pod(
                        processors,
                        "--port=" + ports.get(i),
                        "--cluster-port=" + clusterPorts.get(i),
                        "--cluster-members=" + members,
                        "--data-dir=" + home.resolve("data-" + i),
                        "--users=" + users));
            }
            await().atMost(Timeouts.PROCESS)
                    .until(() -> pods.stream().allMatch(pod -> pod.hasPrinted(line -> line.contains(" serves on "))));
            HttpPort follower = new HttpPort(ports.get(2));
            await().atMost(Timeouts.PROCESS).untilAsserted(follower::createData);
            var sampling = sampler.scheduleWithFixedDelay(
                    () -> IntStream.range(0, 3)
                            .forEach(i -> peakMib.accumulateAndGet(
                                    i, anonymousMib(pods.get(i).pid()), Math::max)),
                    0,
                    10,
                    TimeUnit.MILLISECONDS);

            writeAndRead(follower, LARGE);

            assertThat(sampling.isDone()).as("the sampling has failed").isFalse();
            System.out.println("peaks of anonymous memory in MiB: " + peakMib);
            // How far G1 grows the heap varies. With all of it in use, the follower needs about 850 MiB.
            assertThat(IntStream.range(0, 3).mapToLong(peakMib::get)).allMatch(mib -> mib <= 1_024 * 7 / 8);
        } finally {
            sampler.shutdownNow();
            for (ExternalProgram pod : pods) {
                pod.close();
            }
        }
    }

    /** A server with the launcher, the CDS archive and the memory of the chart. The archive saves about 40 MiB. */
    private static ExternalProgram pod(int processors, String... options) throws IOException {
        assertThat(ServerProgram.JAR.resolveSibling("roster-server.jsa")).exists();
        List<String> command = new ArrayList<>(List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                // The image gives the heap 60 % of the memory.
                "JAVA_OPTS=-Xmx614m -XX:ActiveProcessorCount=" + processors,
                // The default of glibc on such a node.
                "MALLOC_ARENA_MAX=" + 8 * processors,
                "sh",
                ServerProgram.JAR.resolveSibling("roster").toString(),
                "server",
                "--bind=127.0.0.1",
                "--startup-grace=0",
                "--checked-networks=127.0.0.0/8"));
        command.addAll(List.of(options));
        return ExternalProgram.start(command);
    }

    @ParameterizedTest
    @CsvSource({"-Xmx256m,10000000", "-Xmx128m,5000000"})
    void aSmallServerTakesItsLargestContentsInTurns(String memory, int bytes, @TempDir Path folder) throws Exception {
        try (SmallServer server = new SmallServer(SmallServer.users(folder), memory)) {
            writeAndRead(server.http(), bytes);

            assertThat(server.errors()).isEmpty();
        }
    }

    @Test
    void aServerOf128MibRejectsWhatItCannotHold(@TempDir Path folder) throws Exception {
        try (SmallServer server = new SmallServer(SmallServer.users(folder), "-Xmx128m");
                Decoders clients = new Decoders(server.http())) {
            for (Decoder decoder : Decoder.values()) {
                awaitIdle(server.http());

                assertThat(clients.publish(decoder, "large", content(LARGE)).text())
                        .as("%s", decoder)
                        .contains("too large", "max-partial-message-bytes")
                        .doesNotContain("try again");
            }
            server.http().createData();
            assertThat(server.errors()).isEmpty();
        }
    }

    /**
     * The content is six times as large in JSON, which alone exceeds the limit. The 11 MiB of the Raft log count against
     * it on Java 17, but Netty has a count of its own on Java 25.
     */
    @Test
    void aServerKeepsRunningAtItsLimitOfDirectMemory(@TempDir Path folder) throws Exception {
        try (SmallServer server = new SmallServer(
                        SmallServer.users(folder),
                        "-XX:MaxDirectMemorySize=32m",
                        "--max-partial-message-bytes=64000000");
                Decoders clients = new Decoders(server.http())) {
            ByteString escaped = Filler.repeating("a", "\1", "").of(6_000_000);
            assertThat(clients.publish(Decoder.PROTOBUF_OVER_HTTP, "escaped", escaped)
                            .kind())
                    .isEqualTo(Response.Kind.ACCEPTED);

            assertThat(clients.read(Decoder.JSON, "escaped").kind()).isEqualTo(Response.Kind.FAILED);

            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(server.errors()).anyMatch(line -> line.contains("direct")));
            awaitIdle(server.http());
            assertThat(clients.read(Decoder.PROTOBUF, "escaped").kind()).isEqualTo(Response.Kind.ACCEPTED);
            server.http().createData();
        }
    }

    private void writeAndRead(HttpPort http, int bytes) throws Exception {
        try (Decoders clients = new Decoders(http)) {
            List<Callable<Response>> requests = new ArrayList<>();
            for (Decoder decoder : Decoder.values()) {
                String dataId = decoder.name();
                awaitIdle(http);
                Response alone = clients.publish(decoder, dataId, content(bytes));
                assertThat(alone.kind()).as("%s: %s", decoder, alone).isEqualTo(Response.Kind.ACCEPTED);
                for (int i = 0; i < CLIENTS_PER_DECODER; i++) {
                    requests.add(() -> clients.publish(decoder, dataId, content(bytes)));
                    requests.add(() -> clients.read(decoder, dataId));
                }
            }
            for (int round = 0; round < ROUNDS; round++) {
                assertThat(AtOnce.send(requests))
                        .anyMatch(response -> response.kind() == Response.Kind.ACCEPTED)
                        .filteredOn(response -> response.kind() != Response.Kind.ACCEPTED)
                        .allSatisfy(response -> assertThat(response.text()).contains("try again"));
            }
            awaitIdle(http);
            http.createData();
        }
    }

    /** One letter outside of Latin-1 doubles the size of a string. */
    private ByteString content(int bytes) {
        return copyFromUtf8("限" + version.incrementAndGet()).concat(Filler.COMMAS.of(bytes));
    }

    /** Waits until no request and no response holds memory. */
    private static void awaitIdle(HttpPort http) {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest metrics = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http.port() + "/metrics"))
                .header("Authorization", "Bearer " + SmallServer.OPERATOR.secret())
                .build();
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(client.send(metrics, HttpResponse.BodyHandlers.ofString())
                                .body()
                                .lines())
                        .contains("roster_partial_message_bytes 0.0", "roster_unread_bytes 0.0"));
    }

    private static long anonymousMib(long pid) {
        try {
            return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
                    .filter(line -> line.startsWith("RssAnon:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                    .findFirst()
                    .orElseThrow();
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }
}
