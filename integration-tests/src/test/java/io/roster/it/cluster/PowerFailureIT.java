// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Streams;
import com.google.common.hash.Hashing;
import io.roster.it.fixture.Seed;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.witness.ConfigClient;
import io.roster.it.fixture.workload.ConfigCalls;
import io.roster.it.fixture.workload.DurableWriters;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cuts the power of all servers while clients write, and checks that each acknowledged change is still there. */
@Tag("storage")
class PowerFailureIT {

    private static final int CONTENT_BYTES = 1 << 20;

    /** So many contents stay in the Raft log. */
    private static final int FEW_CONTENTS = 2;

    /** So many cause a snapshot, after which they are only in files of their own. */
    private static final int MANY_CONTENTS = 18;

    /** This library lets fsync, fdatasync and O_SYNC do nothing. */
    private static final Map<String, String> NO_FSYNC = Map.of("LD_PRELOAD", "libeatmydata.so");

    private final Random random = new Random(Seed.VALUE);
    private final List<Integer> ports = new ArrayList<>();
    private final List<Integer> clusterPorts = new ArrayList<>();
    private final List<RosterProcess> servers = new CopyOnWriteArrayList<>();

    /** The digests of the acknowledged contents, by name. */
    private final Map<String, String> published = new TreeMap<>();

    @BeforeAll
    static void assumeLoopMounts(@TempDir Path scratch) throws InterruptedException {
        DiskImage.assumePossible(scratch);
    }

    @AfterEach
    void stop() throws Exception {
        servers.forEach(RosterProcess::close);
        for (RosterProcess server : servers) {
            server.exitCode();
            Files.deleteIfExists(DiskImage.file(server));
        }
    }

    @Test
    void aStandaloneServerLosesNoAcknowledgedChange() throws Exception {
        ports.addAll(TestCluster.freePorts(1));
        failTwice();
    }

    @Test
    void threeMembersThatFailAtOnceLoseNoAcknowledgedChange() throws Exception {
        ports.addAll(TestCluster.freePorts(3));
        clusterPorts.addAll(TestCluster.freePorts(3));
        failTwice();
    }

    @Test
    void aMemberThatHasJustReceivedASnapshotStartsAlone() throws Exception {
        ports.addAll(TestCluster.freePorts(3));
        clusterPorts.addAll(TestCluster.freePorts(3));
        start(Map.of());
        RosterProcess behind = servers.stream()
                .filter(server -> server.port() == ports.get(2))
                .findAny()
                .orElseThrow();
        behind.openLog().stop();
        servers.remove(behind);
        // Ratis shortens the log with the first entry after a snapshot.
        publish(ports.subList(0, 2), MANY_CONTENTS + FEW_CONTENTS);
        await().atMost(Timeouts.PROCESS).until(() -> servers.stream().noneMatch(PowerFailureIT::hasFirstSegment));
        servers.add(RosterProcess.startOn(ports.get(2), DiskImage.ENVIRONMENT, options(2)));
        // This write makes the member sync its log, and so the renames, but not the content of other files.
        publish(ports.subList(2, 3), 1);

        DiskImage.cutPower(servers);

        servers.add(RosterProcess.startOn(ports.get(2), DiskImage.ENVIRONMENT, options(2)));
        assertThat(digest(new ConfigCalls.HttpV1(ports.get(2)).get("large-0"))).isEqualTo(published.get("large-0"));
    }

    private static boolean hasFirstSegment(RosterProcess server) {
        return Streams.stream(com.google.common.io.Files.fileTraverser()
                        .breadthFirst(server.data().resolve("durable").toFile()))
                .anyMatch(file -> file.getName().startsWith("log_0-"));
    }

    /** A test of the test. The log is created with fsync, so that only later changes can be missing. */
    @Test
    void aServerWithoutFsyncIsFound() throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "eatmydata"))),
                "eatmydata is not installed");
        ports.addAll(TestCluster.freePorts(1));
        try (DurableWriters writers = new DurableWriters(ports, random, 0)) {
            start(Map.of());
            writeUntilPowerFails(writers, 0);
            start(NO_FSYNC);
            check(writers);
            writeUntilPowerFails(writers, 0);
            start(Map.of());
            assertThatThrownBy(writers::check).isInstanceOf(AssertionError.class);
        }
    }

    private void failTwice() throws Exception {
        System.out.println("-Droster.seed=" + Seed.VALUE);
        try (DurableWriters writers = new DurableWriters(ports, random, 0)) {
            start(Map.of());
            check(writers);
            for (int contents : List.of(FEW_CONTENTS, MANY_CONTENTS)) {
                writeUntilPowerFails(writers, contents);
                start(Map.of());
                check(writers);
            }
        }
    }

    /** Starts all servers side by side, because each waits for the others. */
    private void start(Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(DiskImage.ENVIRONMENT);
        environment.putAll(more);
        servers.clear();
        CompletableFuture.allOf(IntStream.range(0, ports.size())
                        .mapToObj(i -> CompletableFuture.runAsync(
                                () -> servers.add(RosterProcess.startOn(ports.get(i), environment, options(i))),
                                task -> new Thread(task, "start of server " + i).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        servers.forEach(RosterProcess::awaitReady);
    }

    private String[] options(int server) {
        return clusterPorts.isEmpty()
                ? new String[0]
                : new String[] {
                    "--cluster-members=" + TestCluster.addresses(clusterPorts),
                    "--cluster-port=" + clusterPorts.get(server)
                };
    }

    private void publish(List<Integer> running, int contents) {
        for (int i = 0; i < contents; i++) {
            String name = "large-" + published.size();
            String content = name + "x".repeat(CONTENT_BYTES);
            ConfigClient server = new ConfigCalls.HttpV1(running.get(random.nextInt(running.size())));
            // On a busy machine, a cluster may respond that the client should repeat the request.
            await().atMost(Timeouts.PROCESS)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptionsMatching(
                            failure -> String.valueOf(failure.getMessage()).startsWith("503"))
                    .untilAsserted(() -> server.publish(name, content));
            published.put(name, digest(content));
        }
    }

    private void writeUntilPowerFails(DurableWriters writers, int contents) throws Exception {
        publish(ports, contents);
        writers.start();
        for (int waits = 3 + random.nextInt(5); waits > 0; waits--) {
            writers.awaitAcknowledgement();
        }
        DiskImage.cutPower(servers);
        writers.awaitEnd();
    }

    private void check(DurableWriters writers) {
        writers.check();
        for (int port : ports) {
            published.forEach((name, digest) -> assertThat(digest(new ConfigCalls.HttpV1(port).get(name)))
                    .as("the digest of %s at port %d", name, port)
                    .isEqualTo(digest));
        }
    }

    private static String digest(String content) {
        return Hashing.sha256().hashString(content, StandardCharsets.UTF_8).toString();
    }
}
