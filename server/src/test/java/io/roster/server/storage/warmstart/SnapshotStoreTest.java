// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.client.EarlierState;
import io.roster.server.core.model.Instance;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStoreTest {

    @TempDir
    private Path folder;

    private final RestartableServer first = new RestartableServer();
    private final RestartableServer second = new RestartableServer();

    @Test
    void aRestartedServerHasTheStateOfThePreviousOne() throws Exception {
        Path deep = folder.resolve("a/b");
        SnapshotStore keeper = new SnapshotStore(deep, first.registry, () -> false, first.commands, new Workers());
        first.registers(first.stream("p/1"), "orders", Instance.of("10.0.0.1", 80));
        keeper.close();
        new SnapshotStore(deep, second.registry, () -> false, second.commands, new Workers())
                .restore(second.clients, second.loop, Optional.empty());
        assertThat(second.savedState()).isEqualTo(first.savedState()).isNotEmpty();
    }

    /** This takes real time, because the store waits for its thread for at least ten seconds. */
    @Test
    @Tag("server")
    @Tag("gate")
    void theLastSaveMayTakeTheWholeShutdownGrace() throws Exception {
        AtomicBoolean isFinished = new AtomicBoolean();
        BooleanSupplier slowStepOfTheSave = () -> {
            Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(11));
            isFinished.set(true);
            return false;
        };
        SnapshotStore store =
                new SnapshotStore(folder, first.registry, slowStepOfTheSave, first.commands, new Workers());
        first.registers(first.stream("p/1"), "orders", Instance.of("10.0.0.1", 80));

        store.close(60_000);

        assertThat(isFinished).isTrue();
        assertThat(restore()).isEqualTo(EarlierState.RESTORED);
    }

    @Test
    void anInvalidSnapshotIsSetAsideAndTheServerStartsEmpty() throws Exception {
        Files.writeString(folder.resolve(SnapshotFile.NAME), "nonsense, but longer than any header is");
        restore();
        assertThat(second.services()).isEmpty();
        assertThat(folder.toFile().list((parent, name) -> name.startsWith(SnapshotFile.NAME)))
                .singleElement()
                .asString()
                .startsWith("registry.snapshot.bad-");
        restore();
        assertThat(folder.toFile().list((parent, name) -> name.startsWith(SnapshotFile.NAME)))
                .hasSize(1);
    }

    @Test
    void theFirstStartIsEmpty() throws Exception {
        restore();
        assertThat(second.services()).isEmpty();
    }

    @Test
    void aServerThatCannotCreateItsDataDirectoryDoesNotStart() throws IOException {
        Path file = Files.createFile(folder.resolve("file"));
        assertThatThrownBy(() -> new SnapshotStore(
                        file.resolve("state"), first.registry, () -> false, first.commands, new Workers()))
                .isInstanceOf(IOException.class);
    }

    @Test
    void thePauseBetweenWritesGrowsWithTheirDuration() {
        assertThat(Compactions.pauseMs(200, true)).isEqualTo(2_000);
        assertThat(Compactions.pauseMs(1, false)).as("after a failure").isEqualTo(5_000);
    }

    @Test
    void aStateWithoutTheLastChangesIsKnownToBeOutdated() throws Exception {
        AtomicBoolean mayMissInstances = new AtomicBoolean(true);
        SnapshotStore store =
                new SnapshotStore(folder, first.registry, mayMissInstances::get, first.commands, new Workers());
        assertThat(restore()).as("the first start").isEqualTo(EarlierState.NONE);
        store.start();
        first.registers(first.stream("p/1"), "orders", Instance.of("10.0.0.1", 80));
        Path note = folder.resolve("registry.snapshot.outdated");
        while (!Files.exists(note)) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        mayMissInstances.set(false);
        while (Files.exists(note)) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        assertThat(restore()).as("after a kill of an idle server").isEqualTo(EarlierState.RESTORED);
        mayMissInstances.set(true);
        first.registers(first.stream("p/2"), "orders", Instance.of("10.0.0.2", 80));
        store.close();
        assertThat(restore())
                .as("after the end of a server that waited for clients")
                .isEqualTo(EarlierState.OUTDATED);
        Files.delete(folder.resolve(SnapshotFile.NAME));
        assertThat(restore()).as("without a file").isEqualTo(EarlierState.UNKNOWN);
    }

    private EarlierState restore() throws IOException {
        SnapshotStore keeper = new SnapshotStore(folder, second.registry, () -> false, second.commands, new Workers());
        return keeper.restore(second.clients, second.loop, Optional.empty());
    }
}
