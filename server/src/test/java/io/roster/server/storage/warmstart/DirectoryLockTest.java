// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.DataDirectory;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {

    private final Path folder;

    DirectoryLockTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private RosterServer start() throws IOException {
        return RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.DATA_DIR, folder)
                .set(Setting.WARM_START, true)
                .start();
    }

    @Test
    void twoServersCannotUseOneDataDirectory() throws IOException {
        try (RosterServer first = start()) {
            assertThatThrownBy(this::start)
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith("data-dir: " + folder + " is in use by another server");
            assertThat(first.port()).isPositive();
        }
        assertThatCode(() -> start().close()).doesNotThrowAnyException();
    }

    @Test
    void theDefaultDirectoryIsNotSharedEither() throws IOException {
        try (DataDirectory first = DataDirectory.open(folder, DataDirectory.Use.SERVE_BY_DEFAULT)) {
            assertThatThrownBy(() -> DataDirectory.open(first.path(), DataDirectory.Use.SERVE_BY_DEFAULT))
                    .hasMessageContaining("is in use by another server");
        }
    }

    @Test
    void aDefaultDirectoryThatCannotBeCreatedIsAnError() throws IOException {
        Path belowAFile = Files.createFile(folder.resolve("roster-data")).resolve("member-7848");

        assertThatThrownBy(() -> DataDirectory.open(belowAFile, DataDirectory.Use.SERVE_BY_DEFAULT))
                .hasMessageContainingAll("data-dir: ", "roster-data");
    }

    @Test
    void aServerThatFailsToStartReleasesItsDataDirectory() throws IOException {
        try (RosterServer other =
                RosterServer.builder().port(0).set(Setting.SHUTDOWN_GRACE, 0).start()) {
            assertThatThrownBy(() -> RosterServer.builder()
                            .set(Setting.PORT, other.port())
                            .set(Setting.DATA_DIR, folder)
                            .set(Setting.WARM_START, true)
                            .start())
                    .isInstanceOf(IOException.class);
        }
        assertThatCode(() -> start().close()).doesNotThrowAnyException();
    }
}
