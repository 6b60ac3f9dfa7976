// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static io.roster.it.fixture.nacos.NacosFleetScenario.CONSUMERS;
import static io.roster.it.fixture.nacos.NacosFleetScenario.PROVIDERS;
import static io.roster.it.fixture.nacos.NacosFleetScenario.SERVICES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.nacos.NacosScenario;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.proto.v1.ClientSummary;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Many Nacos clients for Java in one process, whose subscribers must never miss an instance. */
@Tag("reconnects")
@Isolated("42 clients in one JVM must register again within 5 s, of which they wait up to 3 s")
class NacosFleetIT {
    private static final int MEMBERS = 3;

    static IntStream rounds() {
        return IntStream.rangeClosed(1, Integer.getInteger("roster.fleet.rounds", 1));
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void noListShrinksDuringACrashAndARollingRestart(int round) throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(MEMBERS);
                ExternalProgram fleet = start(NacosVersion.V2_5_1, cluster)) {
            ask(fleet, "start", cluster);

            cluster.kill(round % MEMBERS);
            cluster.restart(round % MEMBERS);
            for (int i = 0; i < MEMBERS; i++) {
                cluster.server(i).stop();
                cluster.restart(i);
            }

            awaitAllBack(cluster, List.of());
            ask(fleet, "check", cluster);
        }
    }

    @ParameterizedTest
    @MethodSource("io.roster.it.fixture.nacos.NacosVersion#overGrpc")
    void noListShrinksWhenClientsReconnectByThemselves(NacosVersion version) throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(MEMBERS);
                ExternalProgram fleet = start(version, cluster)) {
            ask(fleet, "start", cluster);
            List<String> former =
                    cluster.clients(0).stream().map(ClientSummary::getClientId).toList();

            ask(fleet, "reconnect", cluster);

            awaitAllBack(cluster, former);
            await("the grace periods are over")
                    .atMost(Timeouts.EVENT)
                    .until(() -> cluster.clients(0).stream().noneMatch(ClientSummary::hasDisconnectedForMs));
            ask(fleet, "check", cluster);
            ask(fleet, "shut down one", cluster);
        }
    }

    private static ExternalProgram start(NacosVersion version, ClusterProcesses cluster) {
        String servers =
                cluster.ports().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        return ExternalProgram.java("test-classes", version.jars(), NacosScenario.class.getName(), servers, "fleet");
    }

    private static void ask(ExternalProgram fleet, String command, ClusterProcesses cluster) {
        try {
            String unused = fleet.ask(command, "done " + command);
        } catch (IllegalStateException failure) {
            StringBuilder message = new StringBuilder(failure.getMessage() + '\n' + fleet);
            for (int i = 0; i < MEMBERS; i++) {
                message.append("\nmember " + i + ":\n"
                        + String.join("\n", cluster.server(i).output()));
            }
            throw new AssertionError(message.toString(), failure);
        }
    }

    /** Waits until all clients have repeated their registrations and subscriptions, on other connections than the former ones. */
    private static void awaitAllBack(ClusterProcesses cluster, List<String> former) {
        await().atMost(Timeouts.PROCESS).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            List<ClientSummary> connected = cluster.clients(0).stream()
                    .filter(client -> !client.hasDisconnectedForMs() && !former.contains(client.getClientId()))
                    .toList();
            assertThat(connected.stream()
                            .mapToInt(ClientSummary::getRegistrations)
                            .sum())
                    .isEqualTo(PROVIDERS * SERVICES);
            assertThat(connected.stream()
                            .mapToInt(ClientSummary::getSubscriptions)
                            .sum())
                    .isEqualTo(CONSUMERS * SERVICES);
        });
    }
}
