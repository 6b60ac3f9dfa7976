// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.storage.v1.StoredConfigCommand;
import io.roster.server.core.model.Budget;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.text.Sentence;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How long the history keeps a version. Each command passes through its stored form, as in the Raft log. */
class HistoryRuleTest {

    private static final ConfigKey POOL = new ConfigKey("public", "G", "pool");
    private static final ConfigKey OTHER = new ConfigKey("public", "G", "other");

    private ConfigState configs;
    private HistoryLimits limits = HistoryLimits.DEFAULT.with(HistoryRule.FROM_END);
    private long nowMs = Duration.ofDays(1_000).toMillis();

    enum Ending {
        PUBLISH,
        ROLLBACK,
        PROMOTION,
        DELETION
    }

    @BeforeEach
    void create(@TempDir Path directory) {
        configs = new ConfigState(new ContentStore(directory), Budget.unlimited());
    }

    @AfterEach
    void close() {
        configs.contents().close();
    }

    @ParameterizedTest
    @EnumSource
    void aVersionStaysForThirtyDaysAfterTheChangeThatEndedIt(Ending ending) {
        long stable = publish(POOL, "", "good");
        pass(100);

        switch (ending) {
            case PUBLISH -> publish(POOL, "", "bad");
            case ROLLBACK -> apply(new ConfigCommand.Rollback(POOL, stable, ConfigCommand.Condition.NONE, change()));
            case PROMOTION -> endRollout(startRollout("bad"), Rollout.Outcome.Kind.PROMOTED);
            case DELETION -> delete("");
        }

        pass(30);
        assertThat(revisions()).contains(stable);
        pass(1);
        assertThat(revisions()).hasSize(ending == Ending.DELETION ? 0 : 1).doesNotContain(stable);
    }

    @Test
    void aDeletedVersionStaysAlsoIfTheNameIsUsedAgain() {
        long deleted = publish(POOL, "", "good");
        pass(100);
        delete("");
        pass(10);
        long again = publish(POOL, "", "bad");

        pass(20);
        assertThat(revisions()).contains(deleted);
        pass(1);
        assertThat(revisions()).containsExactly(again);
    }

    @Test
    void aGrayVersionAndTheStableOneDoNotEndEachOther() {
        long stable = publish(POOL, "", "good");
        long gray = publish(POOL, "beta", "trial");
        pass(100);
        publish(POOL, "", "next");
        pass(20);
        delete("beta");

        pass(11);
        assertThat(revisions()).contains(gray).doesNotContain(stable);
        pass(20);
        assertThat(revisions()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"PROMOTED", "ABORTED"})
    void theVersionOfALongRolloutAgesFromItsEnd(Rollout.Outcome.Kind outcome) {
        publish(POOL, "", "good");
        long rollout = startRollout("trial");
        pass(100);
        endRollout(rollout, outcome);

        pass(30);
        assertThat(revisions()).contains(rollout);
        pass(1);
        assertThat(revisions()).hasSize(1);
    }

    @Test
    void neitherRepeatedContentNorGrayVersionsPushOutWhatARollbackRestores() {
        publish(POOL, "", "older");
        long good = publish(POOL, "", "good");
        pass(100);

        for (int i = 0; i < 150; i++) {
            publish(POOL, "", "bad");
        }
        assertThat(revisions()).hasSize(101).endsWith(good);

        for (int i = 0; i < 150; i++) {
            publish(POOL, "beta", "trial " + i);
        }
        assertThat(revisions()).hasSize(102).endsWith(good);
    }

    @Test
    void deletingAndRepeatingOneContentDoesNotPushOutWhatARollbackRestores() {
        publish(POOL, "", "older");
        long good = publish(POOL, "", "good");
        publish(POOL, "", "bad");

        for (int i = 0; i < 75; i++) {
            delete("");
            publish(POOL, "", "bad");
        }

        assertThat(revisions()).hasSize(101).endsWith(good);
    }

    @Test
    void aLimitOfOneVersionStillKeepsNoEarlierOne() {
        limits = new HistoryLimits(1, limits.ageMs()).with(HistoryRule.FROM_END);
        publish(POOL, "", "good");

        long latest = publish(POOL, "", "bad");

        assertThat(revisions()).containsExactly(latest);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FROM_END")
    void theCommandsOfEarlierReleasesReplayAsTheyDid(HistoryRule released) {
        limits = limits.with(released);
        publish(POOL, "", "good");
        pass(31);

        long replacing = publish(POOL, "", "bad");
        assertThat(revisions()).containsExactly(replacing);

        for (int i = 0; i < 100; i++) {
            publish(POOL, "", "worse");
        }
        assertThat(revisions()).hasSize(100).doesNotContain(replacing);
    }

    @ParameterizedTest
    @CsvSource({"FROM_PUBLICATION, 1", "FROM_PUBLICATION_OR_DELETION, 3", "FROM_END, 8"})
    void aMemberThatLacksARuleRefusesItsCommands(HistoryRule rule, int version) {
        StoredConfigCommand stored = ConfigMapper.stored(new ConfigCommand.Batch(List.of()), limits.with(rule));

        assertThat(FormatVersions.KNOWN.of(stored)).isEqualTo(version);
    }

    /** The history expires with the next change of any configuration. */
    private void pass(int days) {
        nowMs += Duration.ofDays(days).toMillis();
        publish(OTHER, "", "at " + nowMs);
    }

    private long publish(ConfigKey key, String gray, String content) {
        return apply(new ConfigCommand.Publish(
                key,
                gray,
                gray.isEmpty() ? null : new GrayRule(GrayRule.Kind.TAG, gray, 0),
                content.getBytes(UTF_8),
                ConfigAttributes.Patch.NONE,
                ConfigCommand.Condition.NONE,
                change()));
    }

    private void delete(String gray) {
        apply(new ConfigCommand.Remove(POOL, gray, ConfigCommand.Condition.NONE, change()));
    }

    private long startRollout(String content) {
        return apply(new ConfigCommand.StartRollout(
                POOL,
                content.getBytes(UTF_8),
                ConfigAttributes.Patch.NONE,
                Steps.of("10%:1m"),
                Rollout.Criteria.DEFAULT,
                Rollout.Progress.NONE,
                ConfigCommand.Condition.NONE,
                change()));
    }

    private void endRollout(long revision, Rollout.Outcome.Kind kind) {
        apply(new ConfigCommand.UpdateRollout(
                POOL, revision, 0, Rollout.Progress.NONE, new Rollout.Outcome(kind, Sentence.of("ended"), change())));
    }

    private long apply(ConfigCommand command) {
        configs.apply(command, ConfigMapper.limits(ConfigMapper.stored(command, limits)));
        return configs.revision();
    }

    private ConfigChange change() {
        return new ConfigChange("ann", "", "", nowMs);
    }

    private List<Long> revisions() {
        ConfigEntry entry = configs.find(POOL);
        return entry == null
                ? List.of()
                : entry.history().stream().map(ConfigVersion::revision).toList();
    }
}
