// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.client.ConfigName;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.faults.CloseMode;
import io.roster.it.faults.Link;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.TestServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of calls of the SDK that get no answer. */
@Tag("server")
class UnansweredCallsIT {

    @Test
    void aProgramThatStartsBeforeTheServerIsRegistered() {
        int port = TestServer.freePorts();
        try (RosterClient early = RosterClient.builder()
                .servers("127.0.0.1:" + (port + 1_000))
                .timeout(Duration.ofMillis(200))
                .build()) {
            assertThatThrownBy(() -> early.registerInstance("orders", "127.0.0.1", 80))
                    .hasMessageContaining("as soon as a server responds");

            try (TestServer server = TestServer.startOn(port);
                    RosterClient reader = server.client().build()) {
                await().atMost(Timeouts.EVENT)
                        .until(() -> reader.getAllInstances("orders").size() == 1);
            }
        }
    }

    @Test
    void repeatedRemovalsRemoveNothingNewer() throws Exception {
        Instance database = Instance.builder("127.0.0.1", 5432).ephemeral(false).build();
        try (TestServer server = TestServer.start();
                Link link = new Link(server.grpcPort());
                RosterClient other = server.client().build();
                RosterClient slow = RosterClient.builder()
                        .servers("127.0.0.1:" + link.port())
                        .timeout(Timeouts.PROCESS)
                        .build()) {
            slow.configs().publish("db.yml", "one");
            slow.registerInstance("db", database);

            link.flow(Link.Flow.PASS, Link.Flow.HOLD);
            CompletableFuture<Void> removed = CompletableFuture.allOf(
                    slow.deregisterInstanceAsync(ServiceName.of("db"), database),
                    CompletableFuture.runAsync(
                            () -> slow.configs().delete(ConfigName.of("db.yml")), task -> new Thread(task).start()));
            await().atMost(Timeouts.EVENT)
                    .until(() -> other.configs().get("db.yml").isEmpty()
                            && other.getAllInstances("db").isEmpty());
            other.configs().publish("db.yml", "two");
            other.registerInstance("db", database);
            link.cut(CloseMode.RESET);
            link.calm();
            removed.join();

            assertThat(other.configs().get("db.yml")).isPresent();
            assertThat(other.getAllInstances("db")).hasSize(1);
        }
    }
}
