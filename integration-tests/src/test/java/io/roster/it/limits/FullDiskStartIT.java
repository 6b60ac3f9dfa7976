// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.reference.Api;
import io.roster.it.reference.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that restarts on a full disk serves what it has, and takes writes again when there is room. */
@Tag("faults")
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

    /** Empty files take no block. */
    private static void useUpInodes(RosterProcess server) throws IOException {
        Path filler = Files.createDirectories(server.data().resolve("filler"));
        assertThatIOException().isThrownBy(() -> {
            while (true) {
                Files.createFile(filler.resolve(UUID.randomUUID().toString().substring(19)));
            }
        });
        assertThat(filler.toFile().getUsableSpace()).isGreaterThan(100 << 20);
    }

    enum Shortage {
        BLOCKS,
        INODES;

        void cause(RosterProcess server) throws IOException {
            switch (this) {
                case BLOCKS -> fillCompletely(server);
                case INODES -> useUpInodes(server);
            }
        }
    }

    private static void free(RosterProcess server) throws IOException {
        MoreFiles.deleteRecursively(server.data().resolve("filler"), RecursiveDeleteOption.ALLOW_INSECURE);
    }

    private static void assertDiscoveryWorks(RosterProcess server) {
        try (RosterClient client = server.client().build()) {
            client.registerInstance("orders", "127.0.0.9", 1);
            assertThat(client.getAllInstances("orders")).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"BLOCKS, false", "BLOCKS, true", "INODES, false", "INODES, true"})
    void aStandaloneServerStarts(Shortage shortage, boolean wasKilled) throws Exception {
        int port = RosterProcess.freePorts();
        try (RosterProcess server =
                RosterProcess.startOn(port, DiskImage.ENVIRONMENT).openLog()) {
            publish(server, "first");
            shortage.cause(server);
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

            free(server);

            Wait.untilAsserted("a publish", () -> publish(server, "third"));
            assertThat(content(server)).isEqualTo("third");
            Files.delete(DiskImage.file(server));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClusterWhoseLeaderDiesWhileAllDisksAreFullRecoversWhenThereIsRoom(Shortage shortage) throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, false, DiskImage.ENVIRONMENT)) {
            publish(cluster.server(0).openLog(), "first");
            for (int i = 0; i < 3; i++) {
                RosterProcess member = cluster.server(i);
                Wait.untilAsserted(
                        "the content", () -> assertThat(content(member)).isEqualTo("first"));
                shortage.cause(member);
            }
            // Filling the disks can stall the leader until it steps down. Full disks elect no other, so any member will
            // do.
            int leader = IntStream.range(0, 3)
                    .filter(i -> durableLog(cluster.server(i))
                            .path("leader")
                            .asText()
                            .endsWith(":" + cluster.clusterPort(i)))
                    .findAny()
                    .orElse(0);
            // The members whose disks were filled last may have begun another term.
            long[] terms = IntStream.range(0, 3)
                    .mapToLong(i -> durableLog(cluster.server(i)).path("term").asLong())
                    .toArray();

            cluster.kill(leader);
            RosterProcess follower = cluster.server((leader + 1) % 3);
            Wait.untilAsserted(
                    "the problems",
                    () -> assertThat(Packages.get(follower.port(), "/health/ready"))
                            .contains("is full", "\"stale\"", "\"log-not-applied\""));
            cluster.restart(leader);

            assertThat(durableLog(follower).path("term").asLong()).isEqualTo(terms[(leader + 1) % 3]);
            for (int i = 0; i < 3; i++) {
                RosterProcess member = cluster.server(i);
                assertThat(content(member)).isEqualTo("first");
                assertDiscoveryWorks(member);
                assertThat(votes(member))
                        .singleElement(InstanceOfAssertFactories.FILE)
                        .content()
                        .contains("term=" + terms[i]);
            }

            for (int i = 0; i < 3; i++) {
                free(cluster.server(i));
            }
            for (int i = 0; i < 3; i++) {
                RosterProcess member = cluster.server(i);
                Wait.untilAsserted("a publish", () -> publish(member, "second"));
                assertThat(votes(member)).as("no log was set aside").hasSize(1);
                Files.delete(DiskImage.file(member));
            }
        }
    }

    @Test
    void aMemberThatStartsOnAFullDiskHasTheMembersOfItsLog() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, false, DiskImage.ENVIRONMENT)) {
            publish(cluster.server(0).openLog(), "first");
            Wait.untilAsserted(
                    "three voters",
                    () -> assertThat(durableLog(cluster.server(0)).path("voters"))
                            .hasSize(3));
            String removed = "127.0.0.1:" + cluster.clusterPort(2);
            cluster.kill(2);
            Wait.untilAsserted(
                    "the removal",
                    () -> new Api(cluster.server(0).port())
                            .call("Operator/RemoveMember", "{member: '" + removed + "'}"));
            Wait.untilAsserted("a publish", () -> publish(cluster.server(0), "second"));
            useUpInodes(cluster.server(0));
            cluster.kill(0);
            cluster.kill(1);

            cluster.restart(0);

            JsonNode members = new Api(cluster.server(0).port()).call("Operator/ListMembers", "{}");
            assertThat(members.path("members").findValuesAsText("name"))
                    .hasSize(2)
                    .doesNotContain(removed);
            for (int i = 0; i < 3; i++) {
                Files.delete(DiskImage.file(cluster.server(i)));
            }
        }
    }

    @Test
    void aMemberStartsWithTooLittleRoomForTheLeadersSnapshot() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, false, DiskImage.ENVIRONMENT)) {
            publish(cluster.server(2).openLog(), "first");
            try (FileChannel filler = FileChannel.open(cluster.server(2).fillDisk(), StandardOpenOption.WRITE)) {
                filler.truncate(filler.size() - (8 << 20));
            }
            cluster.kill(2);
            Wait.untilAsserted("a publish", () -> publish(cluster.server(0), "second"));
            for (int i = 0; i < 100; i++) {
                new Api(cluster.server(0).port())
                        .call("Config/Publish", "{key: {dataId: 'busy'}, content: '" + i + "x".repeat(400_000) + "'}");
            }

            cluster.restart(2);

            RosterProcess member = cluster.server(2);
            assertDiscoveryWorks(member);
            assertThat(content(member)).isEqualTo("first");
            assertThat(Packages.get(member.port(), "/health/ready")).contains("is full", "\"stale\"");

            Files.delete(member.data().resolve("filler"));

            Wait.untilAsserted("the content", () -> assertThat(content(member)).isEqualTo("second"));
            for (int i = 0; i < 3; i++) {
                Files.delete(DiskImage.file(cluster.server(i)));
            }
        }
    }

    private static Stream<File> votes(RosterProcess server) {
        return Streams.stream(com.google.common.io.Files.fileTraverser()
                        .breadthFirst(server.data().toFile()))
                .filter(file -> file.getName().equals("raft-meta"));
    }

    private static JsonNode durableLog(RosterProcess server) {
        return new Api(server.port()).call("Operator/ListMembers", "{}").path("durableLog");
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
