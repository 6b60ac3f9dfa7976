// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.storage.warmstart.UpgradeSnapshot;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backup that a server writes when another version has written the data. */
@Tag("upgrade")
@Tag("gate")
class UpgradeBackupTest {

    @TempDir
    private Path data;

    @Test
    void onlyAnotherVersionCausesABackup() throws Exception {
        Path backup = data.resolve("before-upgrade.backup");
        register(1);
        assertThat(backup).doesNotExist();
        Files.writeString(data.resolve("durable/opened-by"), "0.0.1");
        register(2);
        byte[] ofOne = Files.readAllBytes(backup);
        register(3);
        assertThat(backup).hasBinaryContent(ofOne);

        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        files.recover(data);
        register(4);
        assertThat(backup).as("after recover").hasBinaryContent(ofOne);

        files.backUp(data, data.resolve("nightly"));
        Files.move(data.resolve("durable"), data.resolve("aside"));
        files.restore(data.resolve("nightly"), data);
        register(5);
        assertThat(backup).as("after restore").hasBinaryContent(ofOne);

        Files.writeString(data.resolve("durable/opened-by"), "");
        register(6);
        assertThat(backup).as("after damage to the marker").hasBinaryContent(ofOne);

        Files.writeString(data.resolve("durable/opened-by"), "0.0.2");
        register(7);
        assertThat(data.resolve("before-upgrade.backup.previous")).hasBinaryContent(ofOne);
    }

    @Test
    void onlyAnotherVersionReplacesTheCopyOfTheRegistrySnapshot() throws IOException {
        Path copy = data.resolve("registry.before-upgrade");
        Path snapshot = Files.writeString(data.resolve("registry.snapshot"), "released");
        UpgradeSnapshot.keep(data, "0.2.0");
        Files.writeString(snapshot, "of 0.2.0");
        UpgradeSnapshot.keep(data, "0.2.0");
        Files.delete(data.resolve("registry.opened-by"));
        UpgradeSnapshot.keep(data, "0.2.0");
        assertThat(copy).hasContent("released");

        UpgradeSnapshot.keep(data, "0.3.0");
        assertThat(copy).hasContent("of 0.2.0");
    }

    @Test
    void anUpgradeThatCannotSaveItsBackupChangesNothing() throws Exception {
        register(1);
        Files.writeString(data.resolve("before-upgrade.backup"), "of the upgrade before");
        Files.writeString(data.resolve("durable/opened-by"), "0.0.1");
        // No file can replace a directory that has an entry.
        Path obstacle = Files.createDirectories(data.resolve("before-upgrade.backup.new/entry"));
        Map<Path, String> before = files();

        assertThatThrownBy(() -> register(2))
                .hasMessageContainingAll("before it changed the data", "Make room", "the former version");
        assertThat(files()).isEqualTo(before);

        Files.delete(obstacle);
        Files.delete(data.resolve("before-upgrade.backup.new"));
        register(2);
        assertThat(data.resolve("before-upgrade.backup")).isNotEmptyFile();
        assertThat(data.resolve("before-upgrade.backup.previous")).hasContent("of the upgrade before");
    }

    @Test
    void anOperatorCanWaiveTheBackupForOneUpgrade() throws Exception {
        register(1);
        Files.writeString(data.resolve("before-upgrade.backup"), "of the upgrade before");
        Files.writeString(data.resolve("durable/opened-by"), "0.0.1");
        Files.createDirectories(data.resolve("before-upgrade.backup.new/entry"));
        Files.createFile(data.resolve("before-upgrade.skip"));

        register(2);

        assertThat(data.resolve("before-upgrade.backup")).doesNotExist();
        Files.writeString(data.resolve("durable/opened-by"), "0.0.2");
        assertThatThrownBy(() -> register(3)).hasMessageContainingAll("touch", "before-upgrade.skip");
    }

    @Test
    void anUpgradeThatCannotCopyTheRegistrySnapshotDoesNotStart() throws IOException {
        Files.writeString(data.resolve("registry.snapshot"), "released");
        Files.writeString(data.resolve("registry.opened-by"), "0.0.1");
        Files.createDirectories(data.resolve("registry.before-upgrade/entry"));
        RosterServer.Builder server =
                RosterServer.builder().port(0).set(Setting.DATA_DIR, data).set(Setting.WARM_START, true);

        assertThatThrownBy(server::start)
                .hasMessageContainingAll("before it changed the data", "registry.before-upgrade");

        assertThat(data.resolve("registry.snapshot")).hasContent("released");
        assertThat(data.resolve("registry.opened-by")).hasContent("0.0.1");
    }

    @Test
    void aWaivedUpgradeLeavesNoCopyOfAnEarlierRegistrySnapshot() throws IOException {
        Files.writeString(data.resolve("registry.snapshot"), "released");
        Files.writeString(data.resolve("registry.opened-by"), "0.0.2");
        Path copy = Files.writeString(data.resolve("registry.before-upgrade"), "of 0.0.1");
        Files.createDirectories(data.resolve("registry.before-upgrade.tmp/entry"));
        Files.createFile(data.resolve("before-upgrade.skip"));

        UpgradeSnapshot.keep(data, "0.0.3");

        assertThat(copy).doesNotExist();
        assertThat(data.resolve("registry.snapshot")).hasContent("released");
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> contents = new HashMap<>();
        try (Stream<Path> all = Files.walk(data)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    /** Starts a server, registers a persistent instance and stops the server. */
    private void register(int port) throws IOException, InterruptedException {
        try (RosterServer server = RosterServer.builder()
                .port(0)
                .set(Setting.DATA_DIR, data)
                .set(Setting.DURABLE, true)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .start()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port()
                            + "/nacos/v1/ns/instance?serviceName=db&ip=127.0.0.1&ephemeral=false&port=" + port))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(request, HttpResponse.BodyHandlers.ofString())
                            .body())
                    .isEqualTo("ok");
        }
    }
}
