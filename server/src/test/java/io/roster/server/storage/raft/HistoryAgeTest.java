// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.HistoryLimits;
import io.roster.server.core.model.Budget;
import io.roster.server.fixture.TestNode;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Versions and deleted configurations age by the time that passes, whatever the wall clock shows. */
class HistoryAgeTest {

    private static final long DAY_MS = 86_400_000;

    private final TestNode node = TestNode.withOneLoop();

    @TempDir
    private Path folder;

    private DurableStore store;

    @BeforeEach
    void open() {
        store = new DurableStore(
                folder,
                node.registry(),
                node.clients(),
                HistoryLimits.DEFAULT,
                Budget.unlimited(),
                (directory, applier) -> new MemoryLog(applier),
                RatisLog::read,
                new Workers());
        node.loops().skip(100 * DAY_MS);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void aClockThatIsAheadForAMomentDropsNothing() {
        writeHistory();

        node.loops().setWallClock(40 * DAY_MS);
        execute(publish("other"));
        execute(new ConfigCommand.Batch(List.of(publish("kept"))));
        node.loops().setWallClock(-40 * DAY_MS);
        execute(publish("other"));

        assertThat(List.of(versions("kept"), versions("gone"))).containsExactly(4, 2);
    }

    @Test
    void whatIsWrittenWhileTheClockIsBehindGetsItsWholeTime() {
        node.loops().setWallClock(-40 * DAY_MS);
        writeHistory();
        node.loops().setWallClock(40 * DAY_MS);

        assertHistoryLastsThirtyDays();
    }

    @Test
    void theHistoryExpiresInTimeAfterAJumpForward() {
        writeHistory();
        node.loops().setWallClock(40 * DAY_MS);

        assertHistoryLastsThirtyDays();
    }

    @Test
    void theHistoryExpiresInTimeWithASteadyClock() {
        writeHistory();

        assertHistoryLastsThirtyDays();
    }

    private void assertHistoryLastsThirtyDays() {
        node.registry().clock().check();
        node.loops().skip(29 * DAY_MS);
        execute(publish("other"));
        assertThat(List.of(versions("kept"), versions("gone"))).containsExactly(3, 2);

        node.loops().skip(2 * DAY_MS);
        execute(publish("other"));
        assertThat(List.of(versions("kept"), versions("gone"))).containsExactly(1, 0);
    }

    private void writeHistory() {
        List.of("kept", "kept", "kept", "gone").forEach(name -> execute(publish(name)));
        execute(new ConfigCommand.Remove(key("gone"), "", ConfigCommand.Condition.NONE, change()));
    }

    private ConfigCommand publish(String name) {
        byte[] content = ("after " + store.configs().revision()).getBytes(StandardCharsets.UTF_8);
        return new ConfigCommand.Publish(
                key(name), "", null, content, ConfigAttributes.Patch.NONE, ConfigCommand.Condition.NONE, change());
    }

    private void execute(ConfigCommand command) {
        store.execute(command).join();
        node.loops().skip(1);
    }

    private int versions(String name) {
        ConfigEntry entry = store.configs().find(key(name));
        return entry == null ? 0 : entry.history().size();
    }

    private ConfigChange change() {
        return new ConfigChange("", "", "", node.loops().get(0).wallClockMs());
    }

    private static ConfigKey key(String name) {
        return new ConfigKey("public", "DEFAULT_GROUP", name);
    }
}
