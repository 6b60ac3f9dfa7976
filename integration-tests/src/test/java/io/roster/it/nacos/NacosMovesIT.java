// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static io.roster.it.fixture.nacos.NacosMoveScenario.APPLICATIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.cluster.LateBalancer;
import io.roster.it.fixture.nacos.NacosScenario;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.proto.v1.ClientSummary;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Nacos clients for Java register, subscribe and listen while they move. The next move would restore what one has lost,
 * so the tests look for losses after each round.
 */
@Tag("reconnects")
@Isolated("a client must handle a response within 300 ms")
class NacosMovesIT {
    private static final int MEMBERS = 3;
    private static final List<NacosVersion> VERSIONS =
            List.of(NacosVersion.V2_1_2, NacosVersion.V2_5_1, NacosVersion.V3_0_3, NacosVersion.V3_2_1);

    private final List<ExternalProgram> programs = new ArrayList<>();
    private ClusterProcesses cluster;
    private LateBalancer balancer;

    /** A member that runs whenever the test looks for losses. */
    private int survivor;

    @BeforeEach
    void start() throws IOException {
        cluster = new ClusterProcesses(MEMBERS);
        balancer = new LateBalancer(cluster.ports());
        for (NacosVersion version : VERSIONS) {
            programs.add(ExternalProgram.java(
                    "test-classes", version.jars(), NacosScenario.class.getName(), balancer.address(), "moves"));
        }
        programs.forEach(program -> program.onLine(line -> {
            if (line.startsWith("a call has thrown")) {
                System.out.println(line);
            }
        }));
        tell("start");
    }

    @AfterEach
    void stop() throws IOException {
        programs.forEach(ExternalProgram::close);
        if (balancer != null) {
            balancer.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    /** In one move, an application replaces both its connections. */
    @Test
    void redirectedClientsLoseNothing() throws IOException {
        int moves = 0;
        while (moves < Integer.getInteger("roster.moves", 64)) {
            tell("work 10");
            for (int port : cluster.ports()) {
                URI.create("http://127.0.0.1:" + port + "/nacos/v2/core/loader/reloadCurrent?count=0")
                        .toURL()
                        .openStream()
                        .close();
            }
            tell("await-moves");
            moves += VERSIONS.size() * APPLICATIONS;
            assertNothingIsLost(moves + " moves");
        }
    }

    @Test
    void rollingRestartsWithoutAPauseLoseNothing() throws InterruptedException {
        for (int round = 1; round <= Integer.getInteger("roster.moves.restarts", 1); round++) {
            tell("work 200");
            for (int i = 0; i < MEMBERS; i++) {
                balancer.remove(i, Duration.ofSeconds(1));
                cluster.server(i).stop();
                cluster.restart(i);
                balancer.add(i);
            }
            assertNothingIsLost(round + " rolling restarts");
        }
    }

    @Test
    void killedMembersCostTheirClientsNothing() throws InterruptedException {
        for (int round = 1; round <= Integer.getInteger("roster.moves.kills", 1); round++) {
            int member = round % MEMBERS;
            survivor = (member + 1) % MEMBERS;
            tell("work 10");
            int connections = connectedClients().size();
            cluster.kill(member);
            await("its clients have moved")
                    .atMost(Timeouts.EVENT)
                    .until(() -> connectedClients().size() >= connections);
            assertNothingIsLost(round + " kills");
            cluster.restart(member);
        }
    }

    private void assertNothingIsLost(String after) {
        tell("rest");
        tell("change");
        long instances = sum("instances");
        await("nothing is lost after " + after)
                .atMost(Timeouts.EVENT)
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() -> assertThat(new Losses(
                                instances - connectedRegistrations(),
                                sum("outdated-subscriptions"),
                                sum("outdated-listeners")))
                        .isEqualTo(new Losses(0, 0, 0)));
        System.out.printf(
                "nothing is lost after %s; %d of %d calls have thrown%n", after, sum("failed-calls"), sum("calls"));
    }

    private record Losses(long instances, long subscriptions, long listeners) {}

    private long connectedRegistrations() {
        return connectedClients().stream()
                .mapToLong(ClientSummary::getRegistrations)
                .sum();
    }

    /** Former connections stay listed for a grace period, and their instances would hide a loss. */
    private List<ClientSummary> connectedClients() {
        return cluster.clients(survivor).stream()
                .filter(client -> !client.hasDisconnectedForMs())
                .toList();
    }

    private long sum(String question) {
        return tell(question).stream()
                .mapToLong(answer -> Long.parseLong(answer.strip()))
                .sum();
    }

    /** Sends a command to all processes at once, and returns their answers. */
    private List<String> tell(String command) {
        List<CompletableFuture<String>> answers = programs.stream()
                .map(each -> CompletableFuture.supplyAsync(
                        () -> each.ask(command, "done " + command), task -> new Thread(task).start()))
                .toList();
        return answers.stream().map(CompletableFuture::join).toList();
    }
}
