// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.faults.CloseMode;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of a member that a network partition has separated from the quorum. */
@Tag("cluster")
class LostQuorumIT {

    @Test
    void anSdkClientMovesToTheQuorumWithItsInstanceAndItsListener() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, true);
                RosterClient publisher = cluster.server(1).openLog().client().build();
                RosterClient moving = cluster.server(0).client().build()) {
            List<String> contents = new CopyOnWriteArrayList<>();
            publisher.configs().publish("limit", "1");
            moving.registerInstance("web", "127.0.0.9", 80);
            moving.configs()
                    .subscribe(
                            "limit", config -> contents.add(config.orElseThrow().content()));
            await().atMost(Timeouts.EVENT).until(() -> contents.contains("1"));
            String first = moving.serverStatus().address();

            cluster.links().around(0, link -> {
                link.refuse();
                link.cut(CloseMode.RESET);
            });
            await().atMost(Timeouts.PROCESS).ignoreExceptions().until(() -> {
                publisher.configs().publish("limit", "2");
                return true;
            });

            await().atMost(Timeouts.PROCESS).until(() -> contents.contains("2"));
            assertThat(contents.get(0)).isEqualTo("1");
            assertThat(contents.subList(1, contents.size())).containsOnly("2");
            assertThat(moving.serverStatus().address()).isNotEqualTo(first);
            assertThat(publisher.getAllInstances("web")).hasSize(1);
        }
    }
}
