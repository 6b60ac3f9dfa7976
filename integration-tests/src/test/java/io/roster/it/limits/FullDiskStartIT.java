// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.RosterClient;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.reference.Api;
import io.roster.it.reference.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that restarts on a full disk serves what it has, and takes writes again when there is room. */
@Tag("limits")
class FullDiskStartIT {

    private static final String KEY = "key: {dataId: 'orders'}";

    @BeforeAll
    static void needsLoopMounts(@TempDir Path scratch) throws InterruptedException {
        DiskImage.assumePossible(scratch);
    }

    private static void publish(RosterProcess server, String content) {
        new Api(server.port()).call("Config/Publish", "{" + KEY + ", content: '" + content + "'}");
    }

    private static String content(RosterProcess server) {
        return new Api(server.port())
                .call("Config/Get", "{" + KEY + "}")
                .path("content")
                .asText();
    }

    /** Large writes leave some blocks of ext4 free. */
    private static void fillCompletely(RosterProcess server) {
        Path filler = server.fillDisk();
        assertThatIOException().isThrownBy(() -> {
            while (true) {
                Files.write(filler, new byte[1_024], StandardOpenOption.APPEND, StandardOpenOption.SYNC);
            }
        });
    }

    private static void assertDiscoveryWorks(RosterProcess server) {
        try (RosterClient client = server.client().build()) {
            client.registerInstance("orders", "127.0.0.9", 1);
            assertThat(client.getAllInstances("orders")).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandaloneServerStarts(boolean wasKilled) throws Exception {
        int port = RosterProcess.freePorts();
        try (RosterProcess server =
                RosterProcess.startOn(port, DiskImage.ENVIRONMENT).openLog()) {
            publish(server, "first");
            fillCompletely(server);
            if (wasKilled) {
                server.kill();
            } else {
                server.stop();
            }
        }

        try (RosterProcess server = RosterProcess.startOn(port, DiskImage.ENVIRONMENT, "--startup-grace=0")) {
            assertThat(new Api(port).isReady()).isTrue();
            assertThat(content(server)).isEqualTo("first");
            assertDiscoveryWorks(server);
            assertThatThrownBy(() -> publish(server, "second")).hasMessageContainingAll("the disk of", "is full");
            assertThatThrownBy(() -> new Api(port).call("Config/Delete", "{" + KEY + "}"))
                    .hasMessageContainingAll("the disk of", "is full");

            Files.delete(server.data().resolve("filler"));

            Wait.untilAsserted("a publish", () -> publish(server, "third"));
            assertThat(content(server)).isEqualTo("third");
            Files.delete(DiskImage.file(server));
        }
    }

    /** The small disks of the others make them compact their logs, so that the member needs a snapshot. */
    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void aMemberStartsAndCatchesUpWhenThereIsRoom(int missedVersions) throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(
                3, false, member -> member == 2 ? DiskImage.ENVIRONMENT : RosterProcess.withDisk(48 << 20))) {
            publish(cluster.server(2).openLog(), "first");
            fillCompletely(cluster.server(2));
            cluster.kill(2);
            Wait.untilAsserted("a publish", () -> publish(cluster.server(0), "second"));
            IntStream.range(0, missedVersions)
                    .forEach(i -> new Api(cluster.server(0).port())
                            .call(
                                    "Config/Publish",
                                    "{key: {dataId: 'busy'}, content: '" + i + "x".repeat(400_000) + "'}"));

            cluster.restart(2);

            RosterProcess member = cluster.server(2);
            assertDiscoveryWorks(member);
            assertThat(content(member)).isIn("first", "second");
            assertThatThrownBy(() -> publish(member, "third")).hasMessageContaining("is full");

            Files.delete(member.data().resolve("filler"));

            Wait.untilAsserted("a publish", () -> publish(member, "fourth"));
            assertThat(content(member)).isEqualTo("fourth");
            Files.delete(DiskImage.file(member));
        }
    }
}
