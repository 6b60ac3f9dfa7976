// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.StallingProxy;
import io.roster.it.fixture.server.TestServer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A client whose connection is lost without FIN or RST. */
@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class HalfOpenIT {

    @Test
    void aHalfOpenConnectionIsDetectedWithoutHarmToOtherClients() throws Exception {
        try (TestServer server = TestServer.start();
                StallingProxy cable = new StallingProxy(server.grpcPort());
                RosterClient behind = RosterClient.builder()
                        .servers("127.0.0.1:" + cable.port())
                        .timeout(Timeouts.EVENT)
                        .gracePeriod(Duration.ZERO)
                        .build();
                RosterClient consumer = server.client().build()) {
            behind.registerInstance("orders", "10.0.0.7", 8080);
            consumer.registerInstance("orders", "10.0.0.8", 8080);
            consumer.subscribe("orders", event -> {});
            await().atMost(Timeouts.EVENT)
                    .until(() -> consumer.getAllInstances("orders").size() == 2);
            cable.stall();
            await().atMost(Timeouts.EVENT)
                    .until(() -> consumer.getAllInstances("orders").size() == 1);
            assertThat(consumer.getAllInstances("orders").isStale()).isFalse();
            assertThat(consumer.getAllInstances("orders").get(0).ip()).isEqualTo("10.0.0.8");
        }
    }
}
