// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.faults.CloseMode;
import io.roster.it.faults.Link;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.cluster.MemberCalls;
import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.AckLevel;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that start without the others, return from a pause, or cannot reach each other have the right data. */
@Tag("cluster")
class ClusterRecoveryIT {

    private static final Set<String> ALL = Set.of("127.0.1.0", "127.0.1.1", "127.0.1.2");

    @Test
    void serversThatRestartWithoutTheOthersHaveCompleteLists() throws Exception {
        try (ClusterProcesses cluster =
                new ClusterProcesses(3, true, "--partition-grace=5000", "--node-loss-grace=5000")) {
            IntStream.range(0, 3).forEach(server -> register(cluster, server));
            awaitSavedCopies(cluster);
            cluster.links().around(0, ClusterRecoveryIT::cut);
            await().atMost(Timeouts.EVENT)
                    .until(() ->
                            list(cluster, 1).size() == 2 && list(cluster, 2).size() == 2);

            cluster.kill(0);
            cluster.restart(0);
            assertThat(list(cluster, 0)).as("while it is cut off").isEqualTo(ALL);

            cluster.kill(0);
            cluster.links().calm();
            cluster.restart(0);
            assertThat(list(cluster, 0))
                    .as("the others have given up its instances")
                    .isEqualTo(ALL);

            await().atMost(Timeouts.EVENT).until(() -> list(cluster, 1).equals(ALL));
            awaitNextSave(cluster, 1);
            for (int server : List.of(1, 0, 2)) {
                cluster.kill(server);
            }
            cluster.restart(1);
            assertThat(list(cluster, 1))
                    .as("the first one after a power failure")
                    .isEqualTo(ALL);
        }
    }

    @Test
    void aThirdServerRelaysUntilTheDirectConnectionWorksAgain() {
        try (ClusterProcesses cluster = new ClusterProcesses(3, true);
                MemberCalls first = new MemberCalls(cluster.server(0).grpcPort())) {
            cluster.links().between(0, 2, link -> link.flow(Link.Flow.HOLD, Link.Flow.HOLD));

            IntStream.range(0, 3).forEach(server -> register(cluster, server));

            await().atMost(Timeouts.EVENT)
                    .until(() -> IntStream.range(0, 3)
                            .allMatch(server -> list(cluster, server).equals(ALL)));
            await().atMost(Timeouts.EVENT).until(() -> !first.isConnectedToAll());
            cluster.links().calm();
            await().atMost(Timeouts.EVENT).until(first::isConnectedToAll);
        }
    }

    /** The paused server reads the change after the client has sent it to another one. */
    @Test
    void aChangeDuringAPauseIsNotLost() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, "--ack-level=all");
                RosterClient client = cluster.server(0).client().build()) {
            client.registerInstance("orders", "127.0.1.0", 80);
            client.registerInstance("prices", "127.0.1.0", 80);
            String ended = "client " + client.serverStatus().clientId() + " was removed";

            cluster.pause(0);
            client.registerInstance(
                    "orders",
                    Instance.builder("127.0.1.0", 80).metadata("version", "2").build());
            cluster.resume(0);

            await().atMost(Timeouts.EVENT)
                    .until(() -> cluster.server(0).output().stream().anyMatch(line -> line.contains(ended)));
            await().atMost(Timeouts.EVENT)
                    .during(Duration.ofSeconds(1))
                    .until(() -> IntStream.range(0, 3)
                            .allMatch(server -> list(cluster, server).size() == 1));
        }
    }

    @Test
    void aServerThatWasPausedForLongerThanAllGracePeriodsKeepsAllInstances() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, "--partition-grace=8000", "--node-loss-grace=8000")) {
            IntStream.range(0, 3).forEach(server -> register(cluster, server));
            await().atMost(Timeouts.EVENT)
                    .until(() ->
                            list(cluster, 0).equals(ALL) && list(cluster, 1).equals(ALL));
            cluster.pause(0);
            await().atMost(Timeouts.EVENT).until(() -> list(cluster, 1).size() == 2);

            cluster.resume(0);

            await().atMost(Timeouts.EVENT)
                    .during(Duration.ofSeconds(3))
                    .until(() ->
                            list(cluster, 1).equals(ALL) && list(cluster, 0).equals(ALL));
            assertThat(cluster.server(0).output()).noneMatch(line -> line.contains("was lost or has restarted"));
        }
    }

    /** It closes its former stream in order, as if its program had ended. */
    @Test
    void aNacosClientThatLeavesAPausedServerGetsAGracePeriod() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(2);
                NacosProgram program = NacosProgram.living(NacosVersion.V3_2_1, cluster.ports(), "127.0.1.0")) {
            await().atMost(Timeouts.PROCESS)
                    .until(() ->
                            !list(cluster, 0).isEmpty() && !list(cluster, 1).isEmpty());
            int former = hasLogged(cluster, 0, "connected over nacos") ? 0 : 1;
            cluster.pause(former);
            await().atMost(Timeouts.PROCESS)
                    .during(Duration.ofSeconds(1))
                    .until(() -> hasLogged(cluster, 1 - former, "connected over nacos"));

            cluster.resume(former);

            await().atMost(Timeouts.EVENT)
                    .until(() -> hasLogged(cluster, former, "ms: the client closed its stream")
                            || hasLogged(cluster, former, "was removed"));
            assertThat(list(cluster, former)).as("%s", program.output()).containsExactly("127.0.1.0");
            cluster.server(former).awaitLine(line -> line.contains("keeps its instances if it reconnects"));
        }
    }

    private static boolean hasLogged(ClusterProcesses cluster, int server, String text) {
        return cluster.server(server).output().stream().anyMatch(line -> line.contains(text));
    }

    private static void cut(Link link) {
        link.refuse();
        link.cut(CloseMode.RESET);
    }

    /**
     * Registers an instance that its server lists without heartbeats. The others keep it for its heartbeat timeout when they lose
     * that server, so this timeout is short.
     */
    private static void register(ClusterProcesses cluster, int server) {
        try (MemberCalls calls = new MemberCalls(cluster.server(server).grpcPort())) {
            calls.register(
                    "orders",
                    io.roster.proto.v1.Instance.newBuilder()
                            .setIp("127.0.1." + server)
                            .putMetadata("preserved.heart.beat.timeout", "8000")
                            .putMetadata("preserved.ip.delete.timeout", "600000"),
                    AckLevel.ACK_LEVEL_LOCAL);
        }
    }

    private static Set<String> list(ClusterProcesses cluster, int server) {
        try (MemberCalls calls = new MemberCalls(cluster.server(server).grpcPort())) {
            return calls.addresses("orders");
        }
    }

    private static void awaitSavedCopies(ClusterProcesses cluster) {
        for (int i = 0; i < 2; i++) {
            Path data = cluster.server(i).directory().resolve("roster-data/member-" + cluster.clusterPort(i));
            await().atMost(Timeouts.PROCESS)
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(RosterProcess.savedRegistrations(data)).contains(ALL));
        }
    }

    /** Watches the time of the file, because its content also has the addresses of removed instances. */
    private static void awaitNextSave(ClusterProcesses cluster, int server) {
        File copies = cluster.server(server)
                .directory()
                .resolve("roster-data/member-" + cluster.clusterPort(server) + "/registry.others")
                .toFile();
        // A save that has already begun may set the time twice.
        for (int change = 0; change < 3; change++) {
            long before = copies.lastModified();
            await().atMost(Timeouts.PROCESS).until(() -> copies.lastModified() != before);
        }
    }
}
