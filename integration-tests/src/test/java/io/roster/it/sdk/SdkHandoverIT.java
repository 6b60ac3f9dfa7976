// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.ServerStatus;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class SdkHandoverIT {

    @Test
    void aClientThatWasGivenOnlyAStoppingMemberMovesWithItsSession() throws InterruptedException {
        try (TestCluster cluster = TestCluster.start(2, "--leave-grace=60s");
                RosterClient client = cluster.server(0).client().build()) {
            client.registerInstance("orders", "127.0.0.7", 1);
            // The write also shows that both members serve.
            client.configs().publish("a.yaml", "a: 1");
            ServerStatus before = client.serverStatus();

            cluster.server(0).stop();

            ServerStatus after = await().atMost(Timeouts.EVENT)
                    .until(
                            client::serverStatus,
                            status -> status.serverId() != null
                                    && !status.serverId().equals(before.serverId()));
            assertThat(after.clientId()).isEqualTo(before.clientId());
            assertThat(after.lastError()).contains("this is the server that the client is leaving");
        }
    }
}
