// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.RosterClient;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.reference.Api;
import io.roster.it.reference.Wait;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Disks that stall where no other member can take over. The fleet test has the stall of one member's disk. */
@Tag("storage")
@Isolated("a busy machine would stretch the stalls")
class SlowDiskIT {

    private static final String WRITE = "{key: {dataId: 'a'}, content: '%s'}";

    @BeforeAll
    static void needsLoopMounts(@TempDir Path scratch) throws InterruptedException {
        DiskImage.assumePossible(scratch);
    }

    @Test
    void slowDisksOnAllMembersCauseNoElection() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, false, DiskImage.ENVIRONMENT)) {
            Api api = new Api(cluster.server(0).port());
            Wait.untilAsserted("the first write", () -> api.call("Config/Publish", WRITE.formatted("first")));
            double term = api.metric("roster_durable_term");

            for (int round = 0; round < 3; round++) {
                String request = WRITE.formatted(round);
                AutoCloseable first = DiskImage.freeze(cluster.server(0));
                AutoCloseable second = DiskImage.freeze(cluster.server(1));
                AutoCloseable third = DiskImage.freeze(cluster.server(2));
                CompletableFuture<?> write;
                try (first;
                        second;
                        third) {
                    write = CompletableFuture.supplyAsync(() -> api.call("Config/Publish", request));
                    // Longer than the election timeout.
                    Thread.sleep(3_500);
                }
                write.join();
                Thread.sleep(1_500);
            }

            assertThat(api.metric("roster_durable_term")).isEqualTo(term);
        }
    }

    @Test
    void aStandaloneServerWithAHungDiskEndsItsWritesAndServesDiscovery() throws Exception {
        try (RosterProcess server = RosterProcess.startOn(RosterProcess.freePorts(), DiskImage.ENVIRONMENT);
                RosterClient client = server.client().build()) {
            Api api = new Api(server.port());
            client.registerInstance("web", "127.0.0.9", 80);
            api.call("Config/Publish", WRITE.formatted("first"));
            RosterProcess.awaitSavedState(server.data());

            AutoCloseable thaw = DiskImage.freeze(server);
            try (thaw) {
                client.deregisterInstance("web", "127.0.0.9", 80);
                assertThatThrownBy(() -> api.call("Config/Publish", WRITE.formatted("late")))
                        .hasMessageContaining("may still take effect");
                assertThat(client.getAllInstances("web")).isEmpty();
                assertThat(api.isReady()).isTrue();
                assertThat(api.metric("roster_problem{kind=\"disk\"}")).isOne();
            }

            Wait.until("the end of the problem", () -> api.serves("/health/quorum"));
            api.call("Config/Publish", WRITE.formatted("again"));
        }
    }
}
