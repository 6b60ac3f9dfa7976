// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Budget;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.text.Sentence;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What no history budget drops, and the rule by which the commands of release 0.7 drop the rest. */
class OldVersionsTest {

    private static final HistoryLimits UNLIMITED = HistoryLimits.DEFAULT.with(HistoryRule.FROM_PUBLICATION_OR_DELETION);
    private static final ConfigChange CHANGE = new ConfigChange("ann", "", "", 1);

    private ConfigState configs;

    @BeforeEach
    void create(@TempDir Path directory) {
        configs = new ConfigState(new ContentStore(directory), Budget.unlimited());
    }

    @AfterEach
    void close() {
        configs.contents().close();
    }

    /** All members must get these numbers, also those of later releases. */
    @Test
    void equalContentCountsOnce() {
        publish("a", "12345", "678", "12345", "678", "9", "9");

        assertThat(configs.oldVersions().size()).isEqualTo(new HistorySize(800, 837));
        assertThat(configs.oldVersions().protectedSize().disk()).isEqualTo(420);
    }

    @Test
    void theOldestVersionsOfTheLargestHistoryGoFirst() {
        publish("small", "a", "b", "c");
        publish("long", "a", "b", "c", "d", "e", "f");
        publish("large", "a".repeat(5_000), "b", "c", "d");

        drop(configs.oldVersions().size());
        assertThat(configs.takeLosses().isEmpty()).isTrue();

        drop(new HistorySize(1_200, Long.MAX_VALUE));
        assertThat(revisions("long")).containsExactly(9L, 8L, 7L, 6L, 5L);

        drop(new HistorySize(Long.MAX_VALUE, 5_000));
        assertThat(revisions("large")).containsExactly(13L, 12L, 11L);
        assertThat(revisions("small")).hasSize(3);
        assertThat(configs.takeLosses()).hasToString("group G of namespace public: 2 old versions");
    }

    @Test
    void versionsInForceAndTheLastOtherContentStay() {
        apply(command("a", "beta", "replaced"));
        apply(command("a", "beta", "gray"));
        publish("a", "first", "good", "same", "same", "same");

        drop(HistorySize.ZERO);

        assertThat(revisions("a")).containsExactly(7L, 4L, 2L);
    }

    @Test
    void aDeletedConfigurationKeepsItsLastContentForItsDays() {
        publish("a", "first", "second", "last");
        apply(remove("a"));

        drop(HistorySize.ZERO);
        assertThat(revisions("a")).containsExactly(4L, 3L);

        publish("b", "any");
        apply(new ConfigCommand.Rollback(
                key("b"), 5, ConfigCommand.Condition.NONE, new ConfigChange("", "", "", TimeUnit.DAYS.toMillis(31))));
        assertThat(configs.find(key("a"))).isNull();
    }

    @Test
    void failedRolloutsStayUntilTheNextPublish() {
        publish("a", "stable");
        for (String content : List.of("bad", "worse")) {
            apply(new ConfigCommand.StartRollout(
                    key("a"),
                    content.getBytes(UTF_8),
                    ConfigAttributes.Patch.NONE,
                    Steps.of("10%:1m"),
                    Rollout.Criteria.DEFAULT,
                    Rollout.Progress.NONE,
                    ConfigCommand.Condition.NONE,
                    CHANGE));
            drop(HistorySize.ZERO);
            apply(new ConfigCommand.UpdateRollout(
                    key("a"),
                    Objects.requireNonNull(entry("a").rollout()),
                    Rollout.Progress.NONE,
                    new Rollout.Outcome(Rollout.Outcome.Kind.ABORTED, Sentence.of("aborted"), CHANGE)));
        }

        drop(HistorySize.ZERO);
        assertThat(revisions("a")).containsExactly(5L, 4L, 3L, 2L, 1L);

        publish("a", "fixed");
        drop(HistorySize.ZERO);
        assertThat(revisions("a")).containsExactly(6L, 5L, 4L, 1L);
    }

    @Test
    void aMemberThatStartsFromASnapshotDropsTheSameVersions() {
        Random random = new Random(7);
        ConfigState restored = new ConfigState(configs.contents(), Budget.unlimited());
        for (int i = 0; i < 1_000; i++) {
            if (i % 50 == 0) {
                restored = new ConfigState(configs.contents(), Budget.unlimited());
                configs.all().stream()
                        .map(ConfigMapper::stored)
                        .map(ConfigMapper::entry)
                        .forEach(restored::restore);
            }
            String gray = random.nextInt(5) == 0 ? "beta" : "";
            String name = "c" + random.nextInt(8);
            ConfigCommand command =
                    i % 11 == 0 ? remove(name) : command(name, gray, "x".repeat(100 * random.nextInt(8)));
            HistorySize budget = new HistorySize(8_000 + random.nextInt(4_000), 14_000 + random.nextInt(9_000));

            configs.apply(command, UNLIMITED.withBudget(budget));
            restored.apply(command, UNLIMITED.withBudget(budget));

            assertThat(configs.oldVersions().size().exceeds(budget)).isFalse();
            assertThat(restored.all().stream().map(ConfigEntry::history).toList())
                    .isEqualTo(configs.all().stream().map(ConfigEntry::history).toList());
        }
        assertThat(configs.takeLosses().isForMemory()).isTrue();
    }

    private void drop(HistorySize budget) {
        configs.apply(new ConfigCommand.Batch(List.of()), UNLIMITED.withBudget(budget));
    }

    private void publish(String name, String... contents) {
        for (String content : contents) {
            apply(command(name, "", content));
        }
    }

    private void apply(ConfigCommand command) {
        configs.apply(command, UNLIMITED);
    }

    private static ConfigCommand command(String name, String gray, String content) {
        return new ConfigCommand.Publish(
                key(name),
                gray,
                gray.isEmpty() ? null : GrayRule.addresses("127.0.0.9"),
                content.getBytes(UTF_8),
                ConfigAttributes.Patch.NONE,
                ConfigCommand.Condition.NONE,
                CHANGE);
    }

    private static ConfigCommand remove(String name) {
        return new ConfigCommand.Remove(key(name), "", ConfigCommand.Condition.NONE, CHANGE);
    }

    private List<Long> revisions(String name) {
        return entry(name).history().stream().map(ConfigVersion::revision).toList();
    }

    private ConfigEntry entry(String name) {
        return Objects.requireNonNull(configs.find(key(name)));
    }

    private static ConfigKey key(String name) {
        return new ConfigKey("public", "G", name);
    }
}
