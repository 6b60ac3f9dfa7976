// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentStore;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.HistorySize;
import io.roster.server.core.model.Budget;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Problem;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A store with little memory or a small disk. The files are real; only the size of their disk is made up. */
class HistoryBudgetTest {

    private static final int MIB = 1 << 20;

    private final TestNode node = TestNode.withOneLoop();
    private final Budget heap = node.registry().budgets().heap();
    private Workers workers = new Workers();

    @TempDir
    private Path folder;

    private volatile long diskSize = 1L << 40;
    private volatile long otherFiles;
    private volatile List<DiskCapacity> otherDisks = List.of();
    private HistoryLimits limits = HistoryLimits.DEFAULT;
    private @Nullable DurableStore opened;
    private volatile @Nullable CommandLog log;

    @AfterEach
    void close() throws IOException {
        workers.close();
        store().close();
    }

    @Test
    void historyUsesUpNeitherTheMemoryNorItsAuthorsQuota() throws IOException {
        open(20_000, (directory, applier) -> new MemberLog(applier));
        long first = publish("orders", 3);
        publish("orders", 3);
        for (int i = 0; i < 500; i++) {
            publish("c" + i % 10, 3);
        }
        store().execute(new ConfigCommand.Rollback(key("orders"), first, ConfigCommand.Condition.NONE, change()))
                .join();

        assertThat(store().configs().heldBytes()).isBetween(19_000L, 20_000L);
        assertThat(versions("orders")).isEqualTo(3);
        assertThat(problemsAfter(1)).singleElement().asString().contains("CONFIG_HISTORY", "max-held-bytes");
        assertThat(problemsAfter(3_600)).isEmpty();
    }

    @Test
    void aFullHeapBudgetRejectsOnlyGrowthAndDropsNoHistory() throws IOException {
        open(MIB, (directory, applier) -> new MemberLog(applier));
        long first = publish("young", 3);
        IntStream.range(0, 20).forEach(i -> publish("orders", 3));
        store().reserve().onSecond();
        assertThat(heap.used()).isEqualTo(store().configs().heldBytes());
        heap.count("clients", heap.max() - heap.used());

        assertThatThrownBy(() -> publish("new", 3)).hasMessageContaining("bytes of memory");
        publish("orders", 3);
        store().execute(new ConfigCommand.Rollback(key("young"), first, ConfigCommand.Condition.NONE, change()))
                .join();
        store().execute(new ConfigCommand.Remove(key("young"), "", ConfigCommand.Condition.NONE, change()))
                .join();

        assertThat(versions("orders")).isEqualTo(21);
    }

    @Test
    void aNamespaceThatHasUsedUpItsShareOfTheHeapGetsNoNewConfigurations() throws IOException {
        open(MIB, (directory, applier) -> new MemberLog(applier));
        String namespace = Budget.namespace(key("new").namespace());
        heap.count(namespace, heap.maxOf(namespace));

        assertThatThrownBy(() -> publish("new", 3)).hasMessageContaining("bytes of memory of " + namespace);
    }

    @Test
    void aReplacedOrUnreadableStateIsNoLongerCounted() throws IOException {
        List<CommandLog.Applier> appliers = new ArrayList<>();
        open(MIB, (directory, applier) -> {
            appliers.add(applier);
            return new MemberLog(applier);
        });
        publish("orders", 3);
        long ofOneState = heap.used();
        Path snapshot = folder.resolve("snapshot");
        appliers.get(0).snapshot().writeTo(snapshot);

        appliers.get(0).load(snapshot);
        assertThat(heap.used()).isEqualTo(ofOneState).isPositive();

        byte[] whole = Files.readAllBytes(snapshot);
        Files.write(snapshot, Arrays.copyOf(whole, whole.length - 1));
        assertThatThrownBy(() -> appliers.get(0).load(snapshot)).isInstanceOf(IOException.class);
        assertThat(heap.used()).isEqualTo(ofOneState);
    }

    @Test
    void theSmallestDiskLimitsTheHistoryAndThoseOfAQuorumLimitPublishes() throws IOException {
        otherDisks = List.of(DiskCapacity.UNKNOWN, new DiskCapacity(16L * MIB, 16L * MIB));
        open(MIB, (directory, applier) -> new MemberLog(applier));
        IntStream.range(0, 7).forEach(i -> publish("a", MIB));
        assertThat(versions("a")).isEqualTo(5);

        otherDisks = Collections.nCopies(2, new DiskCapacity(8L * MIB, 16L * MIB));
        assertThat(problemsAfter(1)).extracting(Problem::kind).contains(Problem.Kind.DISK_SPACE);
        assertThatThrownBy(() -> publish("b", 3)).hasMessageContaining("other members are full");
    }

    @Test
    @Tag("server")
    @Tag("gate")
    void aDiskThatOthersHaveFilledRejectsPublishesUntilAnOperatorLimitsTheHistory() throws IOException {
        diskSize = 200 * MIB;
        open(MIB, RatisLog::open);
        IntStream.range(0, 20).forEach(i -> publish("a", MIB));
        store().configs().contents().close();
        Objects.requireNonNull(log).takeSnapshot();
        Objects.requireNonNull(log).dropReplacedFiles();

        otherFiles = diskSize - used() - 3 * MIB;
        assertThat(problemsAfter(600)).extracting(Problem::kind).containsExactly(Problem.Kind.DISK_SPACE);
        assertThatThrownBy(() -> publish("b", 3)).hasMessageContainingAll("is full", "config-history-bytes");
        assertThat(versions("a")).isEqualTo(20);

        workers.close();
        store().close();
        workers = new Workers();
        limits = limits.withBudget(new HistorySize(2 * MIB, 2 * MIB));
        open(MIB, RatisLog::open);
        assertThat(problemsAfter(2)).singleElement().asString().contains("dropped in group G of namespace public");

        publish("a", MIB);
        try (ContentStore files = DurableStore.contentsIn(folder)) {
            store().configs().contents().close();
            for (ConfigVersion version : history("a")) {
                assertThat(files.read(version.digest())).hasSize(MIB);
            }
        }
    }

    @Test
    @Tag("server")
    @Tag("gate")
    void otherChangesWorkWhenPublishesNoLongerFit() throws IOException {
        diskSize = 12 * MIB;
        open(MIB, RatisLog::open);
        assertThatThrownBy(() -> IntStream.range(0, 12).forEach(i -> publish("c" + i, MIB)))
                .hasMessageContaining("is full");
        otherFiles = 3 * MIB;
        assertThat(problemsAfter(1)).extracting(Problem::kind).containsExactly(Problem.Kind.DISK_SPACE);

        store().execute(new ConfigCommand.Remove(key("c0"), "", ConfigCommand.Condition.NONE, change()))
                .join();
        store().execute(new ConfigCommand.Rollback(key("c0"), 1, ConfigCommand.Condition.NONE, change()))
                .join();

        diskSize = 64 * MIB;
        publish("more", MIB);
        assertThat(problemsAfter(1)).isEmpty();
    }

    @Test
    void otherFilesOnTheDisksOfOtherMembersCostNoHistory() throws IOException {
        otherDisks = Collections.nCopies(2, new DiskCapacity(200L * MIB, 200L * MIB));
        open(MIB, (directory, applier) -> new MemberLog(applier));
        IntStream.range(0, 12).forEach(i -> publish("a", MIB));
        DiskCapacity filled = new DiskCapacity(20L * MIB, 200L * MIB);

        otherDisks = List.of(otherDisks.get(0), filled);
        assertThat(problemsAfter(600)).isEmpty();
        publish("b", 3);

        otherDisks = List.of(filled, filled);
        assertThat(problemsAfter(600)).extracting(Problem::kind).containsExactly(Problem.Kind.DISK_SPACE);
        assertThatThrownBy(() -> publish("b", 3)).hasMessageContaining("other members are full");
        delete("b");
        assertThat(versions("a")).isEqualTo(12);
    }

    /** A ZFS dataset reports this while other datasets of its pool grow. */
    @Test
    void aDiskThatReportsALowerSizeCostsNoHistory() throws IOException {
        diskSize = 200 * MIB;
        open(MIB, (directory, applier) -> new MemberLog(applier));
        IntStream.range(0, 12).forEach(i -> publish("a", MIB));

        diskSize = 50 * MIB;
        assertThat(problemsAfter(600)).isEmpty();
        publish("b", 3);

        assertThat(versions("a")).isEqualTo(12);
    }

    @Test
    @Tag("server")
    void aPublishThatCanNeverFitErasesNoHistory() throws IOException {
        diskSize = 16 * MIB;
        open(MIB, RatisLog::open);
        IntStream.range(0, 5).forEach(i -> publish("prod/orders", 2_000));

        assertThatThrownBy(() -> publish("test/huge", 5 * MIB)).hasMessageContaining("is full");

        assertThat(versions("prod/orders")).isEqualTo(5);
    }

    @Test
    void deletedConfigurationsUseUpNeitherTheMemoryNorAQuota() throws IOException {
        open(20_000, (directory, applier) -> new MemberLog(applier));
        IntStream.range(0, 5).forEach(i -> publish("prod/orders", 3));

        for (int i = 0; i < 500; i++) {
            publish("test/build-" + i, 3);
            delete("test/build-" + i);
        }

        assertThat(store().configs().heldBytes()).isBetween(18_000L, 21_000L);
        assertThat(versions("prod/orders")).isEqualTo(5);
        assertThat(versions("test/build-499")).isEqualTo(2);
        assertThat(problemsAfter(1).toString())
                .containsPattern("namespace test: \\d+ deleted")
                .doesNotContain("prod");
    }

    /** What is in force takes at most 4 MiB. */
    @Test
    @Tag("server")
    void noPublishFailsWhileNeighborsPublishAndDelete() throws IOException {
        Random random = new Random(7);
        diskSize = 48 * MIB;
        open(MIB, RatisLog::open);
        IntStream.range(0, 6).forEach(i -> publish("prod/orders", 2_000));

        for (int i = 0; i < 400; i++) {
            int length = 1 + random.nextInt(MIB / 2);
            if (random.nextBoolean()) {
                publish("n" + random.nextInt(4) + "/busy", length);
            } else {
                String name = "n" + random.nextInt(4) + "/build-" + i;
                publish(name, length);
                delete(name);
            }
            if (i % 40 == 0) {
                problemsAfter(random.nextInt(200));
            }
            assertThat(used()).as("step %d", i).isLessThan(diskSize);
        }

        assertThat(versions("prod/orders")).isEqualTo(6);
        assertThat(problemsAfter(1).toString())
                .contains("deleted configurations")
                .doesNotContain("prod");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("server")
    void noMappingKeepsTheSpaceOfASnapshotInUse() throws IOException {
        open(MIB, RatisLog::open);
        publish("a", MIB);

        Objects.requireNonNull(log).takeSnapshot();

        assertThat(Files.readAllLines(Path.of("/proc/self/maps"))).noneMatch(line -> line.contains(folder.toString()));
    }

    private void open(long memory, CommandLog.Opener opener) throws IOException {
        opened = new DurableStore(
                new DataDisk(folder, () -> diskSize, () -> diskSize - otherFiles - used()),
                node.registry(),
                node.clients(),
                limits,
                heap.part("bytes", memory, 0.5, ""),
                (directory, applier) -> {
                    CommandLog next = opener.open(directory, applier);
                    log = next;
                    return next;
                },
                RatisLog::read,
                workers);
        store().log().openForOthers();
        store().log().awaitRestored();
        store().maintain(workers);
    }

    private DurableStore store() {
        return Objects.requireNonNull(opened);
    }

    private long used() {
        return DataDisk.sizeOf(folder.toFile());
    }

    private List<Problem> problemsAfter(int seconds) {
        IntStream.range(0, seconds).forEach(i -> store().reserve().onSecond());
        return store().problems().toList();
    }

    private long publish(String name, int length) {
        byte[] content =
                Arrays.copyOf(Long.toString(store().configs().revision()).getBytes(UTF_8), length);
        return store().execute(new ConfigCommand.Publish(
                        key(name),
                        "",
                        null,
                        content,
                        ConfigAttributes.Patch.NONE,
                        ConfigCommand.Condition.NONE,
                        change()))
                .join();
    }

    private void delete(String name) {
        store().execute(new ConfigCommand.Remove(key(name), "", ConfigCommand.Condition.NONE, change()))
                .join();
    }

    private int versions(String name) {
        return history(name).size();
    }

    private List<ConfigVersion> history(String name) {
        return Objects.requireNonNull(store().configs().find(key(name))).history();
    }

    private static ConfigChange change() {
        return new ConfigChange("ann", "", "", 1);
    }

    private static ConfigKey key(String name) {
        int slash = name.indexOf('/');
        return new ConfigKey(slash < 0 ? "public" : name.substring(0, slash), "G", name.substring(slash + 1));
    }

    /** A log in memory, for which the test says what the other members report. */
    private final class MemberLog implements CommandLog {

        private final MemoryLog entries;

        MemberLog(Applier applier) {
            entries = new MemoryLog(applier);
        }

        @Override
        public CompletableFuture<Void> append(byte[] command) {
            return entries.append(command);
        }

        @Override
        public List<DiskCapacity> otherDiskCapacities() {
            return otherDisks;
        }

        @Override
        public CompletableFuture<Void> transferLead(String server) {
            return entries.transferLead(server);
        }

        @Override
        public DurableLogView view() {
            return entries.view();
        }

        @Override
        public boolean isUsable() {
            return true;
        }

        @Override
        public void close() {}
    }
}
