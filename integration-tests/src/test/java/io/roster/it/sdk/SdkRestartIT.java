// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.faults.CloseMode;
import io.roster.it.faults.Link;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A provider that stops while servers restart must be out of its consumers' lists when it exits. */
@Tag("cluster")
class SdkRestartIT {

    private static final String IP = "127.0.0.7";

    @Test
    void providersCloseDuringARollingRestart() {
        try (TestCluster cluster = TestCluster.start(3, "--leave-grace=3s", "--shutdown-grace=5s")) {
            for (int member = 0; member < 3; member++) {
                TestServer server = cluster.server(member);
                try (RosterClient consumer = server.client().build()) {
                    consumer.subscribe("orders", event -> {});
                    List<RosterClient> providers = new ArrayList<>();
                    try {
                        for (int port = 1; port <= 3; port++) {
                            providers.add(server.client().build());
                            providers.get(port - 1).registerInstance("orders", IP, port);
                        }
                        await().atMost(Timeouts.EVENT)
                                .until(() -> consumer.getAllInstances("orders").size() == 3);

                        CompletableFuture<Void> stopped = CompletableFuture.runAsync(server::close);
                        providers.get(0).close();
                        assertThat(consumer.getAllInstances("orders"))
                                .map(Instance::port)
                                .containsExactly(2, 3);

                        stopped.join();
                        providers.get(1).close();
                        assertThat(consumer.getAllInstances("orders"))
                                .map(Instance::port)
                                .containsExactly(3);

                        cluster.restart(member);
                        providers.get(2).close();
                        assertThat(consumer.getAllInstances("orders")).isEmpty();
                    } finally {
                        providers.forEach(RosterClient::close);
                    }
                }
            }
        }
    }

    @Test
    void anOfflineProviderDoesNotWaitForAnAttemptThatHangs() throws IOException {
        try (TestServer server = TestServer.start("--startup-grace=0");
                Link proxy = new Link(server.port());
                RosterClient consumer = server.client().build()) {
            try (RosterClient provider = RosterClient.builder()
                    .servers("127.0.0.1:" + proxy.port())
                    .gracePeriod(Duration.ofMinutes(1))
                    .build()) {
                // A cold JVM may need longer than the timeout, which is short so that the client goes offline soon.
                var unused = provider.registerInstanceAsync("orders", IP, 1);
                await().atMost(Timeouts.EVENT)
                        .until(() -> !consumer.getAllInstances("orders").isEmpty());
                proxy.flow(Link.Flow.SWALLOW, Link.Flow.SWALLOW);
                proxy.cut(CloseMode.RESET);
                await().atMost(Timeouts.EVENT).until(provider::isOffline);
                int attempts = proxy.accepted();
                await().atMost(Timeouts.EVENT).until(() -> proxy.accepted() > attempts);
                assertThat(consumer.getAllInstances("orders")).hasSize(1);
                proxy.flow(Link.Flow.PASS, Link.Flow.PASS);
            }

            assertThat(consumer.getAllInstances("orders")).isEmpty();
        }
    }
}
