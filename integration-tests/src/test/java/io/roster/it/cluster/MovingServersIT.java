// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.ServiceEvent;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.MovingCluster;
import io.roster.it.fixture.server.RosterProcess;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers whose names get other addresses, as in Kubernetes. */
@Tag("cluster")
class MovingServersIT {

    @TempDir
    private Path folder;

    @Test
    void theOthersReachAServerBeforeDnsHasItsNewAddress() throws Exception {
        try (MovingCluster cluster = new MovingCluster(folder, Map.of());
                RosterClient other = cluster.server(1).client().build()) {
            cluster.server(0).kill();
            cluster.restartUnnoticed(0);
            long startNs = System.nanoTime();

            try (RosterClient provider = cluster.server(0).client().build()) {
                provider.registerInstance("orders", "10.0.0.1", 80);
                await().atMost(Timeouts.EVENT)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> other.getAllInstances("orders").size() == 1);
            }
            System.out.println("listed " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs)
                    + " ms after the start at a new address");
        }
    }

    @Test
    void aServerStartsWhileDnsHasItsOldAddress() throws Exception {
        String host = InetAddress.getLocalHost().getHostName();
        String name = host + ".members.test";
        Path hosts = Files.write(folder.resolve("hosts"), List.of("127.0.0.1 localhost " + host, "192.0.2.9 " + name));
        int port = RosterProcess.freePorts();

        try (RosterProcess server = RosterProcess.startWithHosts(
                        hosts,
                        RosterProcess.freePorts(),
                        "--cluster-port=" + port,
                        "--cluster-members=" + name + ':' + port);
                RosterClient client = server.client().build()) {
            assertThat(client.getAllInstances("orders")).isEmpty();
        }
    }

    @Test
    void aRollingUpdateShortensNoListAndRefusesNoDurableChange() throws Exception {
        try (MovingCluster cluster = new MovingCluster(folder, Map.of());
                RosterClient provider = client(cluster);
                RosterClient consumer = client(cluster)) {
            cluster.openLog();
            for (int port = 1; port <= 20; port++) {
                provider.registerInstance("orders", "10.0.0.1", port);
            }
            await().atMost(Timeouts.EVENT)
                    .until(() -> consumer.getAllInstances("orders").size() == 20);
            List<ServiceEvent> events = new CopyOnWriteArrayList<>();
            consumer.subscribe("orders", events::add);
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Integer> writer =
                    CompletableFuture.supplyAsync(() -> write(provider, isOver), task -> new Thread(task).start());

            try {
                for (int i = 0; i < MovingCluster.SIZE; i++) {
                    cluster.server(i).stop();
                    cluster.restart(i);
                }
            } finally {
                isOver.set(true);
            }

            String last = Integer.toString(writer.get());
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(consumer.configs()
                                    .get("count")
                                    .orElseThrow()
                                    .content())
                            .isEqualTo(last));
            assertThat(events)
                    .isNotEmpty()
                    .allSatisfy(event -> assertThat(event.instances()).hasSize(20));
        }
    }

    /** Returns the last content. */
    private static int write(RosterClient client, AtomicBoolean isOver) {
        int count = 0;
        while (!isOver.get()) {
            client.configs().publish("count", Integer.toString(++count));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        return count;
    }

    private static RosterClient client(MovingCluster cluster) {
        return RosterClient.builder()
                .servers(IntStream.range(0, MovingCluster.SIZE)
                        .mapToObj(i -> "127.0.0.1:" + cluster.server(i).grpcPort())
                        .toArray(String[]::new))
                .timeout(Timeouts.EVENT)
                .build();
    }
}
