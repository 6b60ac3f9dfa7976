// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigMemoryTest {

    private static final Budget LIMITS = new Budget("bytes of configurations", 1 << 20, 0.5, "shorten them");
    private static final HistoryLimits HISTORY =
            new HistoryLimits(5, Duration.ofDays(30).toMillis());
    private static final String SCHEMA = "s".repeat(32_700);

    @TempDir
    private Path directory;

    private ConfigState configs;
    private long nowMs = Duration.ofDays(1_000).toMillis();

    @BeforeEach
    void create() {
        configs = new ConfigState(new ContentStore(directory), LIMITS.unused());
    }

    @AfterEach
    void close() {
        configs.contents().close();
    }

    @Test
    void attributesBeyondTheBudgetOfTheirAuthorAreRefused() {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 100; i++) {
                        submit(publish("auditor", "c" + i, SCHEMA + i));
                    }
                })
                .isInstanceOf(RegistryException.class)
                .hasMessage("bytes of configurations of auditor: limit of 524288 reached (shorten them)")
                .extracting(refusal -> ((RegistryException) refusal).retryAfterMs())
                .isEqualTo(0L);

        assertThat(configs.count()).isEqualTo(7);
        submit(publish("developer", "other", SCHEMA));
        submit(remove("auditor", "c1"));
        assertThat(configs.count()).isEqualTo(7);
    }

    @Test
    void anonymousClientsTogetherLeaveRoomForUsers() {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 100; i++) {
                        submit(publish("", "c" + i, SCHEMA + i));
                    }
                })
                .hasMessage("bytes of configurations of anonymous clients: limit of 524288 reached (shorten them)");

        submit(publish("operator", "other", SCHEMA));

        assertThat(configs.count()).isEqualTo(8);
    }

    @Test
    void aVersionCanReplaceAnotherOneWhenTheBudgetIsUsedUp() {
        for (int i = 0; i < 5; i++) {
            submit(publish("auditor", "a", SCHEMA + i));
        }
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 100; i++) {
                        submit(publish("auditor", "b" + i, "x".repeat(10_000) + i));
                    }
                })
                .isInstanceOf(RegistryException.class);

        submit(publish("auditor", "a", SCHEMA + 7));

        assertThat(configs.memory().used()).isLessThan(LIMITS.max() / 2);
    }

    /** All servers of a cluster must have the same data, whatever their heap is. */
    @Test
    void whatIsInTheLogIsAppliedAndCountedHoweverMuchItIs() {
        for (int i = 0; i < 100; i++) {
            configs.apply(publish("auditor", "c" + i, SCHEMA + i), HISTORY);
        }

        assertThat(configs.count()).isEqualTo(100);
        assertThat(configs.memory().used("auditor")).isGreaterThan(100 * 2 * 32_700);
    }

    @Test
    void theSameIsCountedAfterARestart() {
        Random random = new Random(7);
        for (int i = 0; i < 500; i++) {
            String author = "user" + random.nextInt(3);
            String name = "c" + random.nextInt(10);
            nowMs += random.nextInt(3_600_000 * 6);
            configs.apply(
                    random.nextInt(4) == 0
                            ? remove(author, name)
                            : publish(author, name, "x".repeat(random.nextInt(300))),
                    HISTORY);
        }
        ConfigState restarted = new ConfigState(configs.contents(), LIMITS.unused());
        configs.all().forEach(restarted::restore);

        for (String author : new String[] {"user0", "user1", "user2"}) {
            assertThat(restarted.memory().used(author))
                    .isEqualTo(configs.memory().used(author))
                    .isPositive();
        }
        configs.clear();
        assertThat(configs.memory().used()).isZero();
    }

    /** Does what the server does: checks the budget, writes the command to its log, and applies it. */
    private void submit(ConfigCommand command) {
        Budget.Reservation reserved = configs.reserve(command, HISTORY);
        configs.apply(command, HISTORY);
        reserved.end();
    }

    private ConfigCommand publish(String author, String name, String schema) {
        return new ConfigCommand.Publish(
                new ConfigKey("public", "G", name),
                "",
                null,
                "any".getBytes(UTF_8),
                ConfigAttributes.Patch.NONE.with(ConfigAttribute.SCHEMA, schema),
                ConfigCommand.Condition.NONE,
                change(author));
    }

    private ConfigCommand remove(String author, String name) {
        return new ConfigCommand.Remove(
                new ConfigKey("public", "G", name), "", ConfigCommand.Condition.NONE, change(author));
    }

    private ConfigChange change(String author) {
        return new ConfigChange(author, "10.0.0.9", "", nowMs);
    }
}
