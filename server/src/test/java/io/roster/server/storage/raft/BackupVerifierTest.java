// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.storage.v1.Record;
import io.roster.server.config.ContentStore;
import io.roster.server.storage.format.RecordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies the backups of earlier releases, whole and damaged. */
class BackupVerifierTest {

    private static final Path RELEASED = Path.of("../integration-tests/released");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"0.2", "0.3", "0.4", "0.5", "0.6", "0.7", "0.8", "0.9"})
    void itFindsWhatARestoreLoadsAndWritesNothing(String release) throws IOException {
        Path file = Files.copy(RELEASED.resolve(release).resolve("backup"), folder.resolve("backup"));

        String found = BackupVerifier.verify(file);

        assertThat(folder.toFile().list()).containsOnly("backup");
        try (ContentStore contents = DurableStore.contentsIn(folder)) {
            DurableState state = new DurableState(contents);
            state.load(file);
            assertThat(found).isEqualTo(state.describe()).doesNotContain(" 0 configurations");
        }
    }

    @Test
    void aTruncatedOrChangedFileIsRejected() throws IOException {
        byte[] whole = Files.readAllBytes(RELEASED.resolve("0.3/backup"));
        for (int at : List.of(0, 8, 19, 23, 24, whole.length / 2, whole.length - 1)) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(whole, at))) {
                Path file = Files.write(folder.resolve("backup"), damaged);
                assertThatThrownBy(() -> BackupVerifier.verify(file))
                        .isInstanceOf(IOException.class)
                        .hasMessageStartingWith(file + ": ");
            }
        }
    }

    @Test
    void aRightChecksumDoesNotHideAMissingContent() throws IOException {
        List<Record> records = new ArrayList<>();
        new RecordFile(RELEASED.resolve("0.3/backup")).read(records::add);
        records.remove(records.stream().filter(Record::hasContent).findFirst().orElseThrow());
        Path file = folder.resolve("backup");
        new RecordFile(file).write(records.iterator());

        assertThatThrownBy(() -> BackupVerifier.verify(file)).hasMessageEndingWith("is missing");
    }
}
