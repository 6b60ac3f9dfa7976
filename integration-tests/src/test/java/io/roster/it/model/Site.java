// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.server.TurnedClock;
import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/** A standalone server or a cluster, with one clock. Used by one thread. */
final class Site implements AutoCloseable {
    final TurnedClock clock = new TurnedClock();
    final List<Server> servers = new ArrayList<>();

    Site(Path folder, int size) {
        List<Integer> ports =
                Stream.generate(RosterProcess::freePorts).limit(size).toList();
        String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int port : ports) {
            Map<Setting, Object> cluster = Map.of(
                    Setting.CLUSTER_PORT,
                    port,
                    Setting.CLUSTER_MEMBERS,
                    members,
                    Setting.ACK_LEVEL,
                    "all",
                    Setting.LEAVE_GRACE,
                    0,
                    Setting.NODE_LOSS_GRACE,
                    TurnedClock.HOUR_MS,
                    Setting.PARTITION_GRACE,
                    TurnedClock.HOUR_MS);
            servers.add(new Server(folder.resolve("server-" + port), clock, size == 1 ? Map.of() : cluster));
        }
    }

    /** Waits for pushes and replication. */
    static void eventually(ThrowingRunnable assertions) {
        await().atMost(Timeouts.EVENT)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> Duration.ofMillis(Math.min(5L * count, 500)))
                .untilAsserted(assertions);
    }

    void start() {
        CompletableFuture.allOf(servers.stream()
                        .map(each -> CompletableFuture.runAsync(each::start, task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        awaitReady();
    }

    /** Waits until each server reaches all others and can write, and ends the startup grace. */
    void awaitReady() {
        for (Server each : servers) {
            eventually(() -> assertThat(each.call("Diagnosis/ListClientVersions", "{}")
                            .json()
                            .path("problem")
                            .asText())
                    .isEmpty());
            eventually(() -> each.call("Operator/SetNamespace", "{namespace: {id: 'ready'}}")
                    .json());
            each.call("Operator/EndStartupGrace", "{}").json();
        }
    }

    /** Spreads numbers over the servers. */
    Server server(int number) {
        return servers.get(number % servers.size());
    }

    @Override
    public void close() {
        servers.forEach(Server::close);
    }
}
