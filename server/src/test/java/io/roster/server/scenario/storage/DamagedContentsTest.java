// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static io.roster.server.fixture.server.Site.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.config.ContentDigest;
import io.roster.server.files.Leftovers;
import io.roster.server.fixture.server.DataFiles;
import io.roster.server.fixture.server.FileDamage;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The files in {@code configs} are a cache of the Raft log. */
@Tag("storage")
class DamagedContentsTest extends Sites {

    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);

    /** Too large for a pack, so each has a file of its own. */
    private static final String FORMER = "former".repeat(4_000);

    private static final String HELLO = "hello".repeat(4_000);

    private Path data;

    @BeforeEach
    void publishAndStop() throws IOException {
        data = folder.resolve("data");
        try (Site site = site("data")) {
            site.publish("app", FORMER);
            site.publish("app", HELLO);
        }
    }

    private Path fileOf(String content) {
        String name = ContentDigest.of(content.getBytes(UTF_8)).sha256Text();
        return data.resolve("configs").resolve(name.substring(0, 2)).resolve(name);
    }

    @ParameterizedTest
    @EnumSource
    void oneReadRepairsAllFilesWhileTheServerRuns(FileDamage damage) throws IOException {
        Site site = site("data");
        site.publish("other", FORMER + HELLO);
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication("other", HELLO + FORMER))
                        .setSteps("5%:1h")
                        .build());
        List<String> contents = List.of(FORMER, HELLO, FORMER + HELLO, HELLO + FORMER);
        for (String content : contents) {
            eventually(() -> assertThat(fileOf(content)).exists());
            damage.applyTo(fileOf(content));
        }

        assertThat(site.content("app")).isEqualTo(HELLO);
        contents.forEach(content -> assertThat(fileOf(content)).hasContent(content));
    }

    @ParameterizedTest
    @EnumSource
    void aDamagedPackIsRepairedWhileTheServerRuns(FileDamage damage) throws IOException {
        try (Site site = site("data")) {
            site.publish("small", "tiny");
        }
        Site site = site("data");
        damage.applyTo(data.resolve("configs/packs/0.pack"));

        assertThat(site.content("small")).isEqualTo("tiny");
    }

    @Test
    void aSnapshotRecoverAndRestoreRepairWhatTheyRead() throws IOException {
        FileDamage.FLIPPED.applyTo(fileOf(FORMER));
        site("data").close();
        assertThat(fileOf(FORMER)).hasContent(FORMER);

        FileDamage.FLIPPED.applyTo(fileOf(FORMER));
        FILES.recover(data);
        assertThat(fileOf(FORMER)).hasContent(FORMER);

        FILES.backUp(data, folder.resolve("backup"));
        Leftovers.delete(data.resolve("durable"));
        FileDamage.FLIPPED.applyTo(fileOf(FORMER));
        FILES.restore(folder.resolve("backup"), data);
        assertThat(site("data").contents("app")).containsExactly(FORMER, HELLO);
    }

    @ParameterizedTest
    @EnumSource(names = {"FLIPPED", "DELETED"})
    void aBackupIsCompleteAndOnlyReadsTheDataDirectory(FileDamage damage) throws IOException {
        damage.applyTo(fileOf(HELLO));
        Map<Path, Object> before = modificationTimes();

        FILES.backUp(data, folder.resolve("backup"));

        assertThat(modificationTimes()).isEqualTo(before);
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("data", "backup");
        FILES.restore(folder.resolve("backup"), folder.resolve("restored"));
        assertThat(site("restored").contents("app")).containsExactly(FORMER, HELLO);
    }

    private Map<Path, Object> modificationTimes() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.collect(
                    Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
        }
    }

    @Test
    void aContentThatTheLogHasLostTooCanBePublishedAgain() throws IOException {
        Site site = site("data");
        FileDamage.FLIPPED.applyTo(fileOf(HELLO));
        for (Path file : DataFiles.in(data)) {
            if (DataFiles.kind(file).matches("snapshot.N_N|log_N-N")) {
                FileDamage.EMPTIED.applyTo(data.resolve(file));
            }
        }
        assertThatThrownBy(() -> site.configs()
                        .get(GetConfigRequest.newBuilder()
                                .setKey(Site.config("app"))
                                .build()))
                .hasMessageContainingAll(
                        fileOf(HELLO).toString(), "restart this member", "publish the same content again");

        site.publish("app", HELLO);
        assertThat(site.content("app")).isEqualTo(HELLO);
        site.close();
        assertThat(site("data").content("app")).isEqualTo(HELLO);
    }

    /** The command line prints an IOException as one line. */
    @Test
    void aFailedRecoverNamesTheCauseAndLeavesNothingBehind() throws IOException {
        Leftovers.delete(data.resolve("configs"));
        Files.writeString(data.resolve("configs"), "not a directory");
        Files.createDirectory(data.resolve("durable.new-1"));

        assertThatThrownBy(() -> FILES.recover(data))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(data.resolve("configs").toString());
        assertThat(data.toFile().list())
                .containsExactlyInAnyOrder(
                        "audit", "configs", "durable", "registry.clock", "registry.lock", "registry.log-id");
    }
}
