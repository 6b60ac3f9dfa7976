// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.client.EarlierState;
import io.roster.server.core.model.Instance;
import io.roster.server.fixture.Eventually;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 0 saves the registrations of the others, and starts alone after all have crashed. */
class SavedCopiesTest {
    private final TestCluster cluster = new TestCluster(3, new Random(1));

    @TempDir
    private Path data;

    @Test
    void changesAreAppendedAndRestored() throws IOException {
        var provider = cluster.node(1).provider("a");
        provider.registers("s", "10.0.0.1:80", "10.0.0.2:80", "10.0.0.3:80");
        try (Workers workers = new Workers()) {
            SavedCopies saved = new SavedCopies(
                    data,
                    cluster.node(0).registry(),
                    () -> cluster.membership(0).view().copies(),
                    workers);
            saved.track();
            save(saved);
            byte[] snapshot = Files.readAllBytes(data.resolve("registry.others"));

            provider.deregisters("s", "10.0.0.1:80");
            cluster.node(2).provider("b").registers("s", "10.0.0.4:80");
            provider.registers("s", Instance.of("10.0.0.2", 80).withWeight(5));
            save(saved);
            provider.registers("s", Instance.of("10.0.0.2", 80).withWeight(7));
            save(saved);

            assertThat(data.resolve("registry.others")).hasBinaryContent(snapshot);
            List<Instance> listed = cluster.node(0).snapshot("s").all().instances();
            List.of(0, 1, 2).forEach(cluster::kill);
            cluster.start(0, new TestCluster.Disk(List.of(), saved.read()));
            cluster.pass(15_000);

            assertThat(cluster.node(0).snapshot("s").all().instances())
                    .hasSize(3)
                    .containsExactlyElementsOf(listed);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSavedReplicaIsListedUntilItsMemberReturnsWithItsOwnState(boolean hasOwnState) {
        var provider = cluster.node(1).provider("a");
        provider.registers("s", "10.0.0.1:80", "10.0.0.2:80");
        cluster.pass(1_000);
        TestCluster.Disk behind = cluster.save(0);
        provider.deregisters("s", "10.0.0.1:80");
        cluster.settle();
        TestCluster.Disk own = cluster.save(1);
        List.of(0, 1, 2).forEach(cluster::kill);
        cluster.start(0, behind);
        cluster.pass(15_000);
        assertThat(cluster.node(0).list("s")).hasSize(2);

        cluster.start(1, hasOwnState ? own : TestCluster.Disk.EMPTY);
        cluster.node(1)
                .registry()
                .lists()
                .states()
                .onRestored(hasOwnState ? EarlierState.OUTDATED : EarlierState.UNKNOWN);
        cluster.pass(3_000);

        assertThat(cluster.node(0).list("s")).contains("10.0.0.2:80").hasSize(hasOwnState ? 1 : 2);
    }

    /** A save waits for the loops, which this thread runs once the other one no longer posts to them. */
    private void save(SavedCopies saved) {
        cluster.pass(1_000);
        Thread saving = new Thread(() -> saved.save(false));
        saving.start();
        Eventually.eventually(() -> !saving.isAlive() || saving.getState() == Thread.State.TIMED_WAITING);
        cluster.settle();
        Uninterruptibles.joinUninterruptibly(saving);
    }
}
