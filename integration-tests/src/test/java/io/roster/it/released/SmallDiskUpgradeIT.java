// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.reference.Api;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history of an earlier release on a disk of 256 MiB. */
@Tag("upgrade")
class SmallDiskUpgradeIT {

    private final int port = RosterProcess.freePorts();
    private final Api api = new Api(port);

    @BeforeAll
    static void needsLoopMounts(@TempDir Path scratch) throws InterruptedException {
        DiskImage.assumePossible(scratch);
    }

    private RosterProcess startReleased(String release) {
        Path jar = ProgramHome.PROGRAMS
                .resolve("released-servers/" + release + ".jar")
                .toAbsolutePath();
        TestTools.assumeFile(jar);
        Map<String, String> environment = new HashMap<>(DiskImage.ENVIRONMENT);
        environment.put(RosterProcess.SERVER_JAR, jar.toString());
        return RosterProcess.startOn(port, environment).openLog();
    }

    private static String key(String namespace, String name) {
        return "key: {namespace: '" + namespace + "', dataId: '" + name + "'}";
    }

    private void publish(String namespace, String name, String beginning, int length) {
        api.call("Config/Publish", "{" + key(namespace, name) + ", content: '" + beginning + "x".repeat(length) + "'}");
    }

    private void publishAndDelete(int from, int to) {
        for (int i = from; i < to; i++) {
            publish("test", "build-" + i, "b" + i, 1_000_000);
            api.call("Config/Delete", "{" + key("test", "build-" + i) + "}");
        }
    }

    private void assertRestorable(String name, long revision) {
        api.call("Config/Rollback", "{" + key("prod", name) + ", toRevision: " + revision + "}");
    }

    private String contentOf(String name) {
        return api.call("Config/Get", "{" + key("prod", name) + "}")
                .path("content")
                .asText();
    }

    private long publishFirst(String name) {
        return api.call("Config/Publish", "{" + key("prod", name) + ", content: 'first'}")
                .findPath("revision")
                .asLong();
    }

    @Test
    void aServerThatDeletedConfigurationsHaveBlockedRecoversAndKeepsTheOtherHistories() throws Exception {
        long first;
        try (RosterProcess previous = startReleased("0.7")) {
            first = publishFirst("orders");
            IntStream.range(0, 9).forEach(i -> publish("prod", "orders", "v" + i, 20_000));
            assertThatThrownBy(() -> publishAndDelete(0, 200)).hasMessageContaining("is full");
            // Whether the backup fits depends on how much of its log that release deletes before it exits.
            Files.createFile(previous.data().resolve("before-upgrade.skip"));
            previous.stop();
        }

        try (RosterProcess server = RosterProcess.startOn(port, DiskImage.ENVIRONMENT)) {
            publish("prod", "orders", "new", 1_000_000);
            publishAndDelete(200, 300);

            assertRestorable("orders", first);
            server.awaitLine(line -> line.matches(".*namespace test: \\d+ deleted configurations.*"));
            Files.delete(DiskImage.file(server));
        }
    }

    @Test
    void withoutRoomForItsBackupAnUpgradeStopsUntilTheOperatorWaivesIt() throws Exception {
        try (RosterProcess previous = startReleased(ServerProgram.PREVIOUS_RELEASE)) {
            IntStream.range(0, 30).forEach(i -> publish("prod", "c" + i, "v" + i, 1_000_000));
            previous.stop();
            DiskImage.change(previous, "cat /dev/zero >filler 2>/dev/null || truncate --size=-12M filler");
        }

        try (RosterProcess stopped = RosterProcess.launchOn(port, DiskImage.ENVIRONMENT)) {
            assertThat(stopped.exitCode()).isOne();
            assertThat(stopped.output()).anyMatch(line -> line.matches(".*before it changed the data.*touch .*skip.*"));
            DiskImage.change(stopped, "touch before-upgrade.skip");
        }

        try (RosterProcess server = RosterProcess.startOn(port, DiskImage.ENVIRONMENT)) {
            assertThat(contentOf("c29")).startsWith("v29");
            assertThat(server.data().resolve("before-upgrade.backup")).doesNotExist();
            Files.delete(DiskImage.file(server));
        }
    }

    /** The history takes a sixth of the disk, so it fits only if the upgrade's backup does not count against it. */
    @Test
    void theBackupOfTheUpgradeCostsNoHistory() throws Exception {
        long first;
        try (RosterProcess previous = startReleased(ServerProgram.PREVIOUS_RELEASE)) {
            first = publishFirst("orders");
            IntStream.range(0, 76).forEach(i -> publish("prod", "orders", "v" + i, 500_000));
            previous.stop();
        }

        try (RosterProcess server = RosterProcess.startOn(port, DiskImage.ENVIRONMENT)) {
            assertThat(Files.size(server.data().resolve("before-upgrade.backup")))
                    .isGreaterThan(35_000_000);
            publish("prod", "other", "a", 1);

            assertRestorable("orders", first);
            // This problem would appear at once, minutes before the first drop.
            await().during(Duration.ofSeconds(3))
                    .atMost(Timeouts.EVENT)
                    .until(() -> !Packages.get(port, "/health/ready").contains("config-history"));
            Files.delete(DiskImage.file(server));
        }
    }
}
