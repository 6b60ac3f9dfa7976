// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.roster.client.RosterClient;
import io.roster.it.faults.CloseMode;
import io.roster.it.faults.Link;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.sdk.ListeningPrograms;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ServerSummary;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crashed programs are removed at once, although their clients could still return; broken connections of living programs cause
 * no push. 1,000 of each with {@code -Droster.lost.rounds=10}.
 */
@Tag("server")
class LostClientsIT {

    private static final int ROUNDS = Integer.getInteger("roster.lost.rounds", 1);
    private static final int CLIENTS = 100;
    private static final String SERVICE = "orders";

    private final AtomicInteger listed = new AtomicInteger();
    private final AtomicInteger changes = new AtomicInteger();
    private final AtomicLong lastChangeNs = new AtomicLong();

    private void subscribe(RosterClient client) {
        client.subscribe(SERVICE, event -> {
            listed.set(event.instances().size());
            changes.incrementAndGet();
            lastChangeNs.set(System.nanoTime());
        });
    }

    private static TestServer startServer() {
        return TestServer.start("--max-grace-period=" + ListeningPrograms.GRACE_PERIOD.toMillis());
    }

    /** Waits until the server has connected to each new client once. Otherwise it does not test whether a lost client has ended. */
    private static void awaitFirstConnections(TestServer server, long connections) {
        awaitServer(server, summary -> summary.getProbes() >= connections);
    }

    private static void awaitServer(TestServer server, Predicate<ServerSummary> condition) {
        ManagedChannel channel = Grpc.newChannelBuilder(
                        "127.0.0.1:" + server.grpcPort(), InsecureChannelCredentials.create())
                .build();
        try {
            await().atMost(Timeouts.EVENT)
                    .until(() -> condition.test(
                            OperatorGrpc.newBlockingStub(channel).getServer(GetServerRequest.getDefaultInstance())));
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void crashedProgramsAreRemovedBeforeTheirGracePeriodEnds() throws Exception {
        try (TestServer server = startServer();
                RosterClient subscriber = server.client().build()) {
            subscribe(subscriber);
            for (int round = 1; round <= ROUNDS; round++) {
                ListeningPrograms programs = ListeningPrograms.start(server.grpcPort(), SERVICE, CLIENTS);
                await().atMost(Timeouts.EVENT).until(() -> listed.get() == CLIENTS);
                // Each round connects once to each new client and once to each lost one.
                awaitFirstConnections(server, (2L * round - 1) * CLIENTS);
                long killedNs = System.nanoTime();
                programs.close();
                await().atMost(Timeouts.EVENT)
                        .pollDelay(1, TimeUnit.MILLISECONDS)
                        .until(() -> listed.get() == 0);
                long tookMs = TimeUnit.NANOSECONDS.toMillis(lastChangeNs.get() - killedNs);
                System.out.println(
                        "lost clients: " + CLIENTS + " killed, the last one removed after " + tookMs + " ms");
            }
        }
    }

    @Test
    void brokenConnectionsOfLivingProgramsCauseNoPush() throws Exception {
        try (TestServer server = startServer();
                RosterClient subscriber = server.client().build();
                Link link = new Link(server.grpcPort());
                ListeningPrograms programs = ListeningPrograms.start(link.port(), SERVICE, CLIENTS)) {
            assertThat(programs).isNotNull();
            subscribe(subscriber);
            await().atMost(Timeouts.EVENT).until(() -> listed.get() == CLIENTS);
            awaitFirstConnections(server, CLIENTS);
            int before = changes.get();
            for (int round = 0; round < ROUNDS; round++) {
                int connections = link.accepted();
                link.cut(CloseMode.RESET);
                await().atMost(Timeouts.EVENT).until(() -> link.accepted() >= connections + CLIENTS);
                // Those of the clients and of the subscriber.
                awaitServer(server, summary -> summary.getStreams() == CLIENTS + 1);
            }
            assertThat(changes).hasValue(before);
            assertThat(listed).hasValue(CLIENTS);
        }
    }
}
