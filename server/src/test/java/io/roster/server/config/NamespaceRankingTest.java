// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.core.model.Budget;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.FormatVersions;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history budget drops from the namespace with the most history first. */
class NamespaceRankingTest {

    private static final HistoryLimits UNLIMITED =
            HistoryLimits.DEFAULT.with(HistoryRule.FROM_PUBLICATION_OR_DELETION).byNamespace(true);
    private static final long ANY = Long.MAX_VALUE;

    @AutoClose
    private final ContentStore contents;

    private final ConfigState configs;
    private long nowMs = 1;

    NamespaceRankingTest(@TempDir Path directory) {
        contents = new ContentStore(directory);
        configs = new ConfigState(contents, Budget.unlimited());
    }

    /** All members must get these numbers, also those of later releases. */
    @Test
    void aDeletedConfigurationCountsAsHistoryAndTowardNoQuota() {
        publish("test/G/a", 100, 3);
        delete("test/G/a");

        assertThat(configs.oldVersions().size()).isEqualTo(new HistorySize(400, 616));
        assertThat(configs.oldVersions().deletedSize()).isEqualTo(new HistorySize(560, 668));
        assertThat(configs.oldVersions().protectedSize()).isEqualTo(HistorySize.ZERO);
        assertThat(configs.memory().used()).isZero();
    }

    @Test
    void manySmallHistoriesLoseBeforeOneLargeHistoryOfAnotherNamespaceOrGroup() {
        publish("prod/G/orders", 2_000, 10);
        publish("test/OWN/orders", 2_000, 10);
        IntStream.range(0, 100).forEach(i -> publish("test/dubbo/s" + i, 400, 5));

        drop(new HistorySize(ANY, 60_000));

        assertThat(versions("prod/G/orders")).isEqualTo(10);
        assertThat(versions("test/OWN/orders")).isEqualTo(10);
        assertThat(configs.takeLosses()).hasToString("group dubbo of namespace test: 260 old versions");
    }

    @Test
    void whatIsInForceDoesNotCountAgainstItsNamespace() {
        publish("prod/G/large", 100_000, 2);
        publish("prod/G/orders", 10, 3);
        publish("test/G/a", 10, 5);

        drop(new HistorySize(600, ANY));

        assertThat(versions("prod/G/orders")).isEqualTo(3);
        assertThat(versions("test/G/a")).isEqualTo(4);
    }

    @Test
    void inAGroupOldVersionsGoFirstAndThenWhatWasDeletedFirst() {
        List.of("b", "a", "c").forEach(name -> publish("test/G/" + name, 1_000, 1));
        List.of("c", "a", "b").forEach(name -> delete("test/G/" + name));
        publish("test/G/live", 10, 3);

        drop(new HistorySize(ANY, 3_200));

        assertThat(configs.all()).map(entry -> entry.key().dataId()).containsExactly("a", "b", "live");
        assertThat(configs.takeLosses())
                .hasToString("group G of namespace test: 1 old version and 1 deleted configuration");
        assertThat(configs.forgottenRevision()).isEqualTo(4);
    }

    @Test
    void deletedConfigurationsDoNotCountTowardTheLimitOnTheirNumber() {
        ConfigState small = new ConfigState(contents, Budget.unlimited(), 2);
        for (String name : List.of("test/G/a", "test/G/b")) {
            small.apply(publication(key(name), "", 1), UNLIMITED);
            small.apply(new ConfigCommand.Remove(key(name), "", ConfigCommand.Condition.NONE, change()), UNLIMITED);
        }
        assertThatThrownBy(() -> small.apply(publication(key("prod/G/a"), "", 1), UNLIMITED.byNamespace(false)))
                .as("as on release 0.7")
                .hasMessageContaining("limit of 2");

        small.apply(publication(key("prod/G/a"), "", 1), UNLIMITED);
        small.apply(publication(key("prod/G/b"), "", 1), UNLIMITED);

        assertThatThrownBy(() -> small.apply(publication(key("prod/G/c"), "", 1), UNLIMITED))
                .hasMessageContaining("limit of 2");
    }

    @Test
    void aCommandOfReleaseSevenKeepsItsRuleInTheLog() {
        publish("test/G/a", 10, 1);
        delete("test/G/a");
        HistoryLimits released = UNLIMITED.withBudget(HistorySize.ZERO).byNamespace(false);
        ConfigCommand nothing = new ConfigCommand.Batch(List.of());

        configs.apply(nothing, ConfigMapper.limits(ConfigMapper.stored(nothing, released)));

        assertThat(versions("test/G/a")).isEqualTo(2);
        assertThat(FormatVersions.KNOWN.of(ConfigMapper.stored(nothing, released)))
                .isEqualTo(6);
        assertThat(FormatVersions.KNOWN.of(ConfigMapper.stored(nothing, released.byNamespace(true))))
                .isEqualTo(7);
    }

    /** Hours pass, so that the members must also agree on when versions expire. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void membersStayEqualAndASmallHistorySurvivesAnyNeighbor(long seed) {
        Random random = new Random(seed);
        publish("prod/G/orders", 50, 4);
        ConfigState restored = configs;
        for (int i = 0; i < 2_000; i++) {
            if (i % 7 == 0) {
                restored = fromSnapshot();
            }
            nowMs += random.nextInt(1_200_000);
            ConfigCommand command = randomCommand(random);
            boolean isTight = i > 1_500;
            HistorySize budget = isTight
                    ? new HistorySize(random.nextInt(3_000), random.nextInt(5_000))
                    : new HistorySize(6_000 + random.nextInt(9_000), 9_000 + random.nextInt(30_000));
            HistoryLimits limits = new HistoryLimits(100, isTight ? 5_000_000 : Long.MAX_VALUE / 2)
                    .with(HistoryRule.FROM_PUBLICATION_OR_DELETION)
                    .withBudget(budget)
                    .byNamespace(i <= 1_400 || random.nextInt(9) > 0);

            configs.apply(command, limits);
            restored.apply(command, limits);

            assertThat(histories(restored)).as("step %d", i).isEqualTo(histories(configs));
            assertThat(restored.oldVersions().droppable(true))
                    .isEqualTo(configs.oldVersions().droppable(true));
            assertThat(configs.oldVersions().droppable(limits.isByNamespace()).exceeds(budget))
                    .isFalse();
            if (i <= 1_400) {
                assertThat(versions("prod/G/orders")).as("step %d", i).isEqualTo(4);
            }
        }
        assertThat(configs.forgottenRevision()).isPositive();
    }

    private ConfigCommand randomCommand(Random random) {
        ConfigKey key = new ConfigKey("n" + random.nextInt(3), "g" + random.nextInt(3), "c" + random.nextInt(4));
        String gray = random.nextInt(8) == 0 ? "beta" : "";
        return random.nextInt(3) == 0
                ? new ConfigCommand.Remove(key, gray, ConfigCommand.Condition.NONE, change())
                : publication(key, gray, 1 + random.nextInt(3_000));
    }

    private ConfigState fromSnapshot() {
        ConfigState restored = new ConfigState(contents, Budget.unlimited());
        configs.all().stream()
                .map(ConfigMapper::stored)
                .map(ConfigMapper::entry)
                .forEach(restored::restore);
        restored.restoreRevision(configs.revision());
        return restored;
    }

    private static List<List<ConfigVersion>> histories(ConfigState state) {
        return state.all().stream().map(ConfigEntry::history).toList();
    }

    private void drop(HistorySize budget) {
        configs.apply(new ConfigCommand.Batch(List.of()), UNLIMITED.withBudget(budget));
    }

    private void publish(String name, int length, int times) {
        for (int i = 0; i < times; i++) {
            configs.apply(publication(key(name), "", length), UNLIMITED);
        }
    }

    private ConfigCommand publication(ConfigKey key, String gray, int length) {
        return new ConfigCommand.Publish(
                key,
                gray,
                gray.isEmpty() ? null : GrayRule.addresses("127.0.0.9"),
                Arrays.copyOf(Long.toString(configs.revision()).getBytes(UTF_8), length),
                ConfigAttributes.Patch.NONE,
                ConfigCommand.Condition.NONE,
                change());
    }

    private void delete(String name) {
        configs.apply(new ConfigCommand.Remove(key(name), "", ConfigCommand.Condition.NONE, change()), UNLIMITED);
    }

    private ConfigChange change() {
        return new ConfigChange("ann", "", "", nowMs);
    }

    private int versions(String name) {
        return Objects.requireNonNull(configs.find(key(name))).history().size();
    }

    private static ConfigKey key(String name) {
        String[] parts = name.split("/", -1);
        return new ConfigKey(parts[0], parts[1], parts[2]);
    }
}
