// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.client.ClientHosts;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigStateTest {

    private static final ConfigKey LIMITS = new ConfigKey("public", "shop", "limits");
    private static final ConfigKey PRICES = new ConfigKey("public", "shop", "prices");
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    @TempDir
    private Path directory;

    private ConfigState configs;
    private long nowMs = 1_000 * DAY_MS;

    @BeforeEach
    void create() {
        configs = new ConfigState(new ContentStore(directory), Budget.unlimited());
    }

    @AfterEach
    void close() {
        configs.contents().close();
    }

    @Test
    void removesVersionsAfterThirtyDaysButNeverTheOneInForce() throws Exception {
        publish(LIMITS, "first");
        publish(LIMITS, "second");
        publish(PRICES, "old");
        remove(PRICES);
        nowMs += 31 * DAY_MS;

        publish(new ConfigKey("public", "shop", "other"), "any");

        assertThat(texts(LIMITS)).containsExactly("second");
        assertThat(configs.find(PRICES)).isNull();
    }

    /** Otherwise, the servers of a cluster would answer a rollback differently. */
    @Test
    void aRestartedServerRemovesTheSameVersionsAsTheOthers() {
        publish(LIMITS, "first");
        publish(LIMITS, "second");
        nowMs += 30 * DAY_MS;
        publish(PRICES, "one");
        nowMs += 60_000;

        ConfigState restarted = new ConfigState(configs.contents(), Budget.unlimited());
        configs.all().forEach(restarted::restore);
        ConfigCommand command = command(PRICES, "two", null);
        configs.apply(command, HistoryLimits.DEFAULT);
        restarted.apply(command, HistoryLimits.DEFAULT);

        assertThat(restarted.all()).containsExactlyElementsOf(configs.all());
    }

    @Test
    void aRemovedConfigurationHasNoGrayVersions() {
        publish(LIMITS, "all");
        publishGray(GrayRule.BETA, GrayRule.addresses("10.0.0.1"), "one address");

        remove(LIMITS);

        assertThat(entry(LIMITS).grays()).isEmpty();
        assertThat(versionFor("10.0.0.1", Map.of())).isNull();
        assertThat(entry(LIMITS).history()).hasSize(4);
    }

    @Test
    void keepsTheFilesOfAllContentsInTheHistory() throws Exception {
        publish(LIMITS, "first");
        publish(LIMITS, "second");
        publish(PRICES, "old");
        remove(PRICES);
        nowMs += 31 * DAY_MS;
        publish(LIMITS, "third");
        assertThat(configs.contents().old().isEmpty())
                .as("a command may need them soon")
                .isTrue();

        makeFilesOld(1);
        configs.removeUnusedContents(configs.contents().old());

        assertThat(texts(LIMITS)).containsExactly("third");
        assertThat(configs.contents().old().packed()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void aJumpOfTheClockRemovesNoContentThatAVersionHas(long days) throws Exception {
        publish(LIMITS, "first");
        publish(LIMITS, "second");
        configs.contents().put("pending".getBytes(UTF_8));

        makeFilesOld(days);
        configs.removeUnusedContents(configs.contents().old());
        publish(LIMITS, "pending");
        configs.contents().close();

        try (ContentStore withoutCache = new ContentStore(directory)) {
            for (ConfigVersion version : entry(LIMITS).history()) {
                assertThat(withoutCache.read(version.digest())).isNotEmpty();
            }
        }
        assertThat(texts(LIMITS)).containsExactly("pending", "second", "first");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -40, -20_000})
    void twoRestoresOfABackupShareNoRevisionEvenIfTheClockIsBehind(long days) {
        long restoredMs = 20_500 * DAY_MS;
        long ofBackup = RevisionRanges.next(0, restoredMs) + 5;

        // Two random numbers out of a million can be equal; three practically never.
        assertThat(LongStream.of(1, 2, 3)
                        .map(hours -> RevisionRanges.next(ofBackup, restoredMs + days * DAY_MS + hours * 3_600_000))
                        .distinct())
                .hasSizeGreaterThan(1)
                .allMatch(revision -> revision > ofBackup && RevisionRanges.differ(revision, ofBackup));
    }

    @Test
    void aRefusedPartOfABatchRefusesAllOfIt() throws Exception {
        publish(LIMITS, "first");
        long before = configs.revision();

        var batch = new ConfigCommand.Batch(List.of(
                command(PRICES, "any", null), command(LIMITS, "second", before + 7), command(LIMITS, "x", null)));

        assertThatThrownBy(() -> configs.apply(batch, HistoryLimits.DEFAULT))
                .isInstanceOf(RegistryException.class)
                .hasMessage("configuration public/shop/limits has revision 1 (expected: 8)");
        assertThat(configs.find(PRICES)).isNull();
        assertThat(texts(LIMITS)).containsExactly("first");
        assertThat(configs.revision()).isEqualTo(before);
    }

    @Test
    void clientsGetTheGrayVersionOfTheFirstRuleThatMatches() throws Exception {
        publish(LIMITS, "all");
        publishGray("canary", new GrayRule(GrayRule.Kind.LABEL, "zone=a", 1), "zone a");
        publishGray(GrayRule.BETA, GrayRule.addresses("10.0.0.1,10.0.0.2"), "two addresses");

        assertThat(textFor("10.0.0.2", Map.of("zone", "a"))).isEqualTo("two addresses");
        assertThat(textFor("10.0.0.3", Map.of("zone", "a"))).isEqualTo("zone a");
        assertThat(textFor("10.0.0.3", Map.of("zone", "b"))).isEqualTo("all");
    }

    /** The texts Aa and BB have the same hash code. */
    @Test
    void aRuleNamesWholeAddressesOnly() throws Exception {
        publish(LIMITS, "all");
        publishGray(GrayRule.BETA, GrayRule.addresses("10.0.0.1,Aa,10.0.0.20"), "some");

        assertThat(textFor("10.0.0.20", Map.of())).isEqualTo("some");
        for (String other : List.of("10.0.0.2", "0.0.0.1", "BB", "10.0.0.1,Aa", "")) {
            assertThat(textFor(other, Map.of())).as(other).isEqualTo("all");
        }
    }

    @Test
    void aQuotaCountsWhatABatchAddsAndRemovesTogether() {
        publish(LIMITS, "first");
        configs.apply(new ConfigCommand.SetQuota(new ConfigQuota("public", "shop", 1, 0)), HistoryLimits.DEFAULT);

        var replacement = new ConfigCommand.Batch(List.of(
                command(PRICES, "any", null),
                new ConfigCommand.Remove(LIMITS, "", ConfigCommand.Condition.NONE, change())));
        configs.apply(replacement, HistoryLimits.DEFAULT);

        assertThat(configs.count("public", "shop")).isEqualTo(1);
        assertThatThrownBy(() -> publish(LIMITS, "second"))
                .hasMessage(
                        "group: public/shop would exceed its quota of configurations (it has 1, and the quota is 1); delete some, or raise the quota");
        assertThat(configs.count("public", "")).isEqualTo(1);
    }

    @Test
    void aQuotaLimitsLengthsUntilItIsRemoved() throws IOException {
        publish(LIMITS, "1");
        configs.apply(new ConfigCommand.SetQuota(new ConfigQuota("public", "", 1, 3)), HistoryLimits.DEFAULT);

        publish(LIMITS, "123");
        assertThatThrownBy(() -> publish(LIMITS, "1234")).hasMessageContaining("quota");
        assertThatThrownBy(() -> publish(PRICES, "1")).hasMessageContaining("quota");

        configs.apply(new ConfigCommand.SetQuota(new ConfigQuota("public", "", 0, 0)), HistoryLimits.DEFAULT);
        publish(PRICES, "1234");
        assertThat(texts(PRICES)).containsExactly("1234");
    }

    @Test
    void aGrayVersionGetsAnotherRuleWhenItIsPublishedAgain() throws IOException {
        publish(LIMITS, "all");
        publishGray("share", new GrayRule(GrayRule.Kind.PERCENT, "100", 1), "some");
        assertThat(textFor("10.0.0.1", Map.of())).isEqualTo("some");

        publishGray("share", new GrayRule(GrayRule.Kind.PERCENT, "0", 1), "some");
        assertThat(textFor("10.0.0.1", Map.of())).isEqualTo("all");
    }

    private void publish(ConfigKey key, String content) {
        configs.apply(command(key, content, null), HistoryLimits.DEFAULT);
    }

    private ConfigCommand command(ConfigKey key, String content, @Nullable Long revision) {
        return new ConfigCommand.Publish(
                key,
                "",
                null,
                content.getBytes(UTF_8),
                ConfigAttributes.Patch.NONE,
                new ConfigCommand.Condition(revision, null),
                change());
    }

    private void publishGray(String name, GrayRule rule, String content) {
        configs.apply(
                new ConfigCommand.Publish(
                        LIMITS,
                        name,
                        rule,
                        content.getBytes(UTF_8),
                        ConfigAttributes.Patch.NONE,
                        ConfigCommand.Condition.NONE,
                        change()),
                HistoryLimits.DEFAULT);
    }

    private void remove(ConfigKey key) {
        configs.apply(new ConfigCommand.Remove(key, "", ConfigCommand.Condition.NONE, change()), HistoryLimits.DEFAULT);
    }

    private ConfigChange change() {
        return new ConfigChange("", "10.0.0.9", "", nowMs);
    }

    private ConfigEntry entry(ConfigKey key) {
        ConfigEntry entry = configs.find(key);
        assertThat(entry).isNotNull();
        return entry;
    }

    private List<String> texts(ConfigKey key) throws IOException {
        List<String> texts = new ArrayList<>();
        for (ConfigVersion version : entry(key).history()) {
            texts.add(text(version));
        }
        return texts;
    }

    private @Nullable ConfigVersion versionFor(String address, Map<String, String> labels) {
        return configs.resolve(LIMITS, new ConfigClient("", "", ClientHosts.of(address), "", labels))
                .version();
    }

    private String textFor(String address, Map<String, String> labels) throws IOException {
        ConfigVersion version = versionFor(address, labels);
        assertThat(version).isNotNull();
        return text(version);
    }

    private String text(ConfigVersion version) throws IOException {
        configs.contents().close();
        try (ContentStore files = new ContentStore(directory)) {
            return new String(files.read(version.digest()), UTF_8);
        }
    }

    private void makeFilesOld(long days) throws IOException {
        configs.contents().close();
        Set<Path> all;
        try (Stream<Path> files = Files.walk(directory)) {
            all = Set.copyOf(files.filter(Files::isRegularFile).toList());
        }
        for (Path file : all) {
            Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() - days * DAY_MS));
        }
    }
}
