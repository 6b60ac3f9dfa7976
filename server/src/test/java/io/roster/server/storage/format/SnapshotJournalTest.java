// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.proto.storage.v1.JournalCheckpoint;
import io.roster.proto.storage.v1.JournalEntry;
import io.roster.proto.storage.v1.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the files as a crash at each step would leave them. */
class SnapshotJournalTest {
    @TempDir
    private Path folder;

    private RecordFile snapshot;
    private SnapshotJournal journal;

    @BeforeEach
    void writeFirstSnapshot() throws IOException {
        snapshot = new RecordFile(folder.resolve("snapshot"));
        journal = reopened();
        journal.compact(() -> records("a"));
    }

    @Test
    void aTornEndLosesOnlyItsEntryAndIsOverwritten() throws IOException {
        append("b");
        int intact = bytes().length;
        append("a long entry");
        byte[] whole = bytes();

        for (int length = intact + 1; length < whole.length; length++) {
            Files.write(journal.path(), Arrays.copyOf(whole, length));
            journal = reopened();

            assertThat(journal.open().problem()).endsWith("after byte " + intact);
            assertThat(saved()).containsExactly("a", "b");

            append("c");

            assertThat(saved()).containsExactly("a", "b", "c");
            assertThat(reopened().open().problem()).isEmpty();
        }
    }

    @Test
    void aPowerFailureThatLeavesZerosBeforeALaterEntryEndsTheJournalThere() throws IOException {
        append("b");
        int synced = bytes().length;
        append("c");
        int hole = bytes().length;
        append("d");
        byte[] left = bytes();
        Arrays.fill(left, synced, hole, (byte) 0);
        Files.write(journal.path(), left);

        assertThat(saved()).containsExactly("a", "b");
        assertThat(reopened().open().problem()).isNotEmpty();
    }

    @Test
    void everyDamagedByteIsReported() throws IOException {
        append("b");
        append("c");
        byte[] whole = bytes();

        for (int at = 0; at < whole.length; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 0x10;
            Files.write(journal.path(), damaged);

            assertThat(saved()).isIn(List.of("a"), List.of("a", "b"));
            assertThat(reopened().open().problem()).isNotEmpty();
        }
    }

    @Test
    void aCrashAtAnyStepOfACompactionKeepsAllChanges() throws IOException {
        append("b");
        byte[] oldSnapshot = Files.readAllBytes(snapshot.path());
        Path untrimmed = Files.createLink(folder.resolve("untrimmed"), journal.path());

        journal.compact(() -> {
            append("c");
            assertThat(saved()).as("while the snapshot is written").containsExactly("a", "b", "c");
            return records("ab");
        });

        assertThat(saved()).as("after the last step").containsExactly("ab", "c");
        assertThat(Files.size(journal.path())).isLessThan(Files.size(untrimmed));
        Files.copy(untrimmed, journal.path(), StandardCopyOption.REPLACE_EXISTING);
        assertThat(saved()).as("before the journal is trimmed").containsExactly("ab", "c");
        Files.write(snapshot.path(), oldSnapshot);
        assertThat(saved()).as("before the snapshot is renamed").containsExactly("a", "b", "c");
    }

    @Test
    void aJournalIsNotAppliedToAnotherSnapshot() throws IOException {
        append("b");
        snapshot.write(records("x"));

        assertThat(saved()).containsExactly("x");
        assertThat(reopened().open().problem()).contains("another snapshot");
    }

    @Test
    void aJournalOfANewerReleaseIsNotApplied() throws IOException {
        JournalCheckpoint.Builder newer = JournalCheckpoint.newBuilder().setVersion(SnapshotJournal.VERSION + 1);
        journal.append(
                List.of(JournalEntry.newBuilder().setCheckpoint(newer).build()).iterator());
        append("b");

        assertThat(saved()).containsExactly("a");
        assertThat(reopened().open().problem()).contains("a newer release");
    }

    @Test
    void aCompactionIsNeededWhenTheJournalHasOutgrownTheSnapshot() throws IOException {
        journal.compact(() -> records("x".repeat(1_000_000)));
        append("x".repeat(990_000));
        assertThat(journal.needsCompaction()).isFalse();

        append("x".repeat(20_000));
        assertThat(journal.needsCompaction()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "journal"})
    void aDeletedFileIsWrittenAgain(String name) throws IOException {
        Files.delete(folder.resolve(name));
        append("b");
        assertThat(journal.needsCompaction()).isTrue();

        journal.compact(() -> records("ab"));

        assertThat(journal.needsCompaction()).isFalse();
        assertThat(saved()).containsExactly("ab");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOpenJournalThatIsDeletedOrTruncatedGetsTheNextEntry(boolean isDeleted) throws IOException {
        journal.appendKeepingOpen(entry("b"));
        if (isDeleted) {
            Files.delete(journal.path());
        } else {
            Files.write(journal.path(), new byte[0]);
        }

        journal.appendKeepingOpen(entry("c"));

        assertThat(saved()).containsExactly("a", "c");
        assertThat(journal.needsCompaction()).isTrue();
        journal.force();
    }

    @Test
    void anOpenJournalContinuesInTheFileThatACompactionLeaves() throws IOException {
        journal.appendKeepingOpen(entry("b"));
        journal.compact(() -> {
            journal.appendKeepingOpen(entry("c"));
            return records("ab");
        });
        journal.appendKeepingOpen(entry("d"));
        journal.appendKeepingOpen(entry("e"));

        assertThat(saved()).containsExactly("ab", "c", "d", "e");
        journal.force();
    }

    @Test
    void theJournalDoesNotFillTheDiskWhileSnapshotsFail() throws IOException {
        Path obstacle = Files.createDirectories(folder.resolve("snapshot.tmp/obstacle"));
        assertThatThrownBy(() -> journal.compact(() -> records("a"))).isInstanceOf(IOException.class);
        append("x".repeat(600_000));

        assertThatThrownBy(() -> append("b")).hasMessageContaining("full");

        Files.delete(obstacle);
        journal.compact(() -> records("axb"));
        append("c");
        assertThat(saved()).containsExactly("axb", "c");
    }

    private SnapshotJournal reopened() {
        return new SnapshotJournal(folder.resolve("journal"), snapshot);
    }

    private byte[] bytes() throws IOException {
        return Files.readAllBytes(journal.path());
    }

    private void append(String content) throws IOException {
        journal.append(entry(content));
    }

    private static Iterator<JournalEntry> entry(String content) {
        return List.of(JournalEntry.newBuilder()
                        .addRecords(records(content).next())
                        .build())
                .iterator();
    }

    private static Iterator<Record> records(String content) {
        return List.of(Record.newBuilder()
                        .setContent(ByteString.copyFromUtf8(content))
                        .build())
                .iterator();
    }

    private List<String> saved() throws IOException {
        List<Record> all = new ArrayList<>();
        snapshot.check();
        snapshot.read(all::add);
        reopened().open().readOldestFirst(entry -> all.addAll(entry.getRecordsList()));
        return all.stream().map(record -> record.getContent().toStringUtf8()).toList();
    }
}
