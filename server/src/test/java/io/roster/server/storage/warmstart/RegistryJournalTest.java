// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.EarlierState;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangedInstances;
import io.roster.server.core.state.ServiceRecord;
import io.roster.server.core.state.UnsavedInstances;
import io.roster.server.fixture.Eventually;
import io.roster.server.property.Property;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.SnapshotJournal;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test triggers each periodic save. A crash is a start from the files as they are. */
class RegistryJournalTest {
    /** Release 0.6 left these when it was killed after registering 10.0.0.1 and 10.0.0.2, and removing the second. */
    private static final String RELEASED_SNAPSHOT = """
            Uk9TVEVSDQoAAAABAAAAAAAAAQllFHUlQQo/EAIaEDEwLjAuMC4xOjgwI3RydWUiBGh0dHAqDzEyNy4wLjAuMTozNDgzNDoLY3Vy
            bC83Ljg4LjFItcq7oK00QwpBCAEQAhoQMTAuMC4wLjI6ODAjdHJ1ZSIEaHR0cCoPMTI3LjAuMC4xOjU3NTQ2OgtjdXJsLzcuODgu
            MUjny7ugrTSBARJ/CgZwdWJsaWMSDURFRkFVTFRfR1JPVVAaBm9yZGVyczItEhUKCDEwLjAuMC4xEFAaB0RFRkFVTFQZAAAAAAAA
            8D8gASgBOWYAAKvcgVo0Mi8IARIVCggxMC4wLjAuMhBQGgdERUZBVUxUGQAAAAAAAPA/IAEoATlmAEC93IFaNA==
            """;

    private static final String RELEASED_REMOVAL = "Xvz3q5EJcps0WoHcvUAAZg==";

    private static final ServiceName ORDERS = RestartableServer.service("orders");

    @TempDir
    private Path folder;

    private final Workers workers = new Workers();
    private RestartableServer server;
    private SnapshotStore store;

    /** The store of the latest restart, and what it has found. */
    private @Nullable SnapshotStore restarted;

    private EarlierState earlier = EarlierState.NONE;

    @BeforeEach
    void start() {
        server = restart();
        store = Objects.requireNonNull(restarted);
        store.track();
        save();
    }

    @AfterEach
    void stop() {
        workers.close();
    }

    @Test
    void acknowledgedRemovalsAndReplacementsSurviveACrashBeforeTheNextSave() {
        IntStream.range(0, 3).forEach(i -> server.registers("orders", instance(i)));
        save();

        server.registers("orders", instance(1).withWeight(7));
        deregister(2);

        RestartableServer next = restart();
        assertThat(next.list("orders")).containsExactly("10.0.0.0", "10.0.0.1");
        assertThat(next.savedState()).isEqualTo(server.savedState());
        assertThat(next.clients.find("10.0.0.2:80#true")).isNull();
    }

    @Test
    void aRemovalRightAfterARestartSurvivesASecondCrash() {
        IntStream.range(0, 2).forEach(i -> server.registers("orders", instance(i)));
        save();
        server = restart();
        Objects.requireNonNull(restarted).track();

        deregister(0);

        assertThat(restart().list("orders")).containsExactly("10.0.0.1");
    }

    @Test
    void anySequenceOfChangesIsRestored() {
        AtomicInteger streams = new AtomicInteger();
        List<ConnectionBasedClient> open = new ArrayList<>();
        Property.check(20, values -> {
            for (int step = 0; step < 60; step++) {
                int number = values.nextInt(8);
                Instance instance = instance(number).withWeight(1 + values.nextInt(3));
                while (open.size() < 3) {
                    open.add(server.stream("p/" + streams.incrementAndGet()));
                }
                switch (values.weighted(5, 5, 3, 1, 1)) {
                    case 0 -> server.registers("orders", instance);
                    case 1 -> server.registers(values.pick(open), values.pick(List.of("orders", "stock")), instance);
                    case 2 -> deregister(number);
                    case 3 -> server.clients.close(open.remove(0), CloseReason.GRACEFUL, "it has ended");
                    default -> save();
                }
            }
            save();
            assertThat(restart().savedState()).isEqualTo(server.savedState());
        });
    }

    @Test
    void aChangeInALargeServiceWritesOnlyItsInstance() throws IOException {
        registerMany(3_000);
        store.close();
        start();
        byte[] snapshot = Files.readAllBytes(folder.resolve(SnapshotFile.NAME));

        server.registers("orders", instance(1).withWeight(7));
        save();

        assertThat(folder.resolve(SnapshotFile.NAME)).hasBinaryContent(snapshot);
        assertThat(Files.size(folder.resolve(SnapshotFile.JOURNAL))).isLessThan(500);
        assertThat(restart().savedState()).isEqualTo(server.savedState());
    }

    @Test
    void aBurstThatIsTooLargeForTheJournalIsSavedByASnapshot() {
        int count = UnsavedInstances.MAX_CHANGES + 1;
        registerMany(count);

        saveUntilComplete();

        assertThat(restart().list("orders")).hasSize(count);
        assertThat(earlier).isEqualTo(EarlierState.RESTORED);
    }

    @Test
    void withoutARaftLogTheSnapshotAloneHasTheOverrides() throws IOException {
        server.execute(new SetOverride(
                ORDERS, instance(1).key(), new InstanceOverride(false, null, null), SetOverride.Condition.LASTING));
        saveUntilComplete();
        Files.delete(folder.resolve(SnapshotFile.JOURNAL));

        assertThat(restart().registry.overrides().join()).hasSize(1);
        assertThat(earlier).as("without the journal").isEqualTo(EarlierState.OUTDATED);
    }

    @Test
    void theRemovalsOfTheLastReleaseStillApply() throws IOException {
        Files.delete(folder.resolve(SnapshotFile.JOURNAL));
        Files.write(folder.resolve(SnapshotFile.NAME), Base64.getMimeDecoder().decode(RELEASED_SNAPSHOT));
        Files.delete(folder.resolve(SnapshotFile.NAME + ".outdated"));
        UpgradeSnapshot.keep(folder, "next");
        assertThat(restart().list("orders")).containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(earlier).isEqualTo(EarlierState.RESTORED);
        Path removals = folder.resolve(RemovalFile.NAME);
        Files.write(removals, Arrays.copyOf(Base64.getDecoder().decode(RELEASED_REMOVAL), 512 << 10));

        start();

        assertThat(earlier).isEqualTo(EarlierState.OUTDATED);
        assertThat(removals).doesNotExist();
        assertThat(restart().list("orders")).containsExactly("10.0.0.1");
    }

    @Test
    void aHungDiskHoldsABoundedAmountOfChanges() throws IOException {
        SnapshotJournal journal =
                new SnapshotJournal(folder.resolve("journal"), new RecordFile(folder.resolve("other")));
        journal.compact(Collections::emptyIterator);
        JournalWriter writer = new JournalWriter(journal, workers);
        Set<InstanceKey> keys =
                IntStream.range(0, 1_000).mapToObj(i -> instance(i).key()).collect(Collectors.toSet());
        var removed = new ChangedInstances(keys, new ServiceRecord(ORDERS, List.of(), Map.of(), Set.of()));
        int fitting = (int) (JournalWriter.MAX_URGENT_BYTES / removed.bytes()) + 1;

        // A write that hangs holds this monitor.
        synchronized (journal) {
            for (int i = 0; i < 10 * fitting; i++) {
                writer.addUrgent(List.of(removed)).join();
            }
        }
        writer.flush();

        assertThat(journal.open().positions()).hasSizeBetween(fitting, 2 * fitting);
    }

    @Test
    void theRecentChangesAreAppendedToo() throws IOException {
        HistoryFile history = new HistoryFile(folder, server.registry);
        server.registers("orders", instance(0));
        history.save();
        byte[] snapshot = Files.readAllBytes(folder.resolve("registry.changes"));

        for (int i = 1; i <= 2; i++) {
            server.registers("orders", instance(i));
            history.save();
        }

        assertThat(folder.resolve("registry.changes")).hasBinaryContent(snapshot);
        assertThat(restart().registry.histories().of(ORDERS).join().changes())
                .extracting(change -> change.key().ip())
                .containsExactly("10.0.0.2", "10.0.0.1", "10.0.0.0");
    }

    private static Instance instance(int number) {
        return Instance.of("10.0." + number / 256 + "." + number % 256, 80);
    }

    /** In one batch, because each batch copies the list. */
    private void registerMany(int count) {
        List<ConnectionBasedClient> clients =
                IntStream.range(0, 20).mapToObj(i -> server.stream("p/" + i)).toList();
        server.loop.execute(() -> IntStream.range(0, count)
                .forEach(i -> server.registers(clients.get(i % clients.size()), "orders", instance(i))));
    }

    /** Waits for the acknowledgement, which follows those of the earlier commands. */
    private void deregister(int number) {
        InstanceKey key = instance(number).key();
        CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
        server.registry.apply(
                new DeregisterInstances(ORDERS, List.of(new ClaimKey(key.ip() + ":80#true", key))),
                outcome -> acknowledged.complete(outcome.isApplied()));
        acknowledged.join();
    }

    private void save() {
        store.saveOnce().join();
    }

    private void saveUntilComplete() {
        Eventually.eventually(() -> {
            save();
            return !new SnapshotFile(folder).isOutdated();
        });
    }

    private RestartableServer restart() {
        return new RestartableServer(Limits.DEFAULT, 0, 10_000, starting -> {
            restarted = assertDoesNotThrow(
                    () -> new SnapshotStore(folder, starting.registry, () -> false, starting.commands, workers));
            earlier = restarted.restore(starting.clients, starting.loop, Optional.empty());
        });
    }
}
