// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.roster.server.storage.format.NewerVersionException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real log whose files are damaged in every possible place. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("storage")
class LogFilesTest {

    @TempDir
    private Path folder;

    private Path directory;
    private Path segment;
    private byte[] content;

    @BeforeEach
    void writeThreeCommands() throws Exception {
        directory = folder.resolve("durable");
        Commands commands = new Commands();
        try (RatisLog log = RatisLog.open(directory, commands)) {
            for (String command : List.of("one", "two", "three")) {
                log.append(command.getBytes(StandardCharsets.UTF_8)).get();
            }
            segment = segment();
            // As after a kill: closing the log writes a snapshot.
            content = Files.readAllBytes(segment);
        }
        assertThat(commands.all()).containsExactly("one", "two", "three");
        deleteSnapshots();
        Files.deleteIfExists(segment());
        Files.write(segment, content);
        removeEntriesOfRatis();
    }

    /** Ratis sometimes adds an entry of its own after the last command. */
    private void removeEntriesOfRatis() throws IOException {
        List<LogSegment.Entry> entries = LogSegment.read(segment).entries();
        while (entries.get(entries.size() - 1).content() == null) {
            Arrays.fill(content, lastEntry(), content.length, (byte) 0);
            Files.write(segment, content);
            entries = LogSegment.read(segment).entries();
        }
    }

    private Path segment() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private void deleteSnapshots() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> each.getFileName().toString().startsWith("snapshot."))
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    private int end() throws IOException {
        LogSegment whole = LogSegment.read(segment);
        assertThat(whole.damage()).isNull();
        return (int) whole.end();
    }

    private List<String> read() throws IOException {
        Commands commands = new Commands();
        new LogFiles(directory).read(commands, false);
        return commands.all();
    }

    /**
     * Cuts the last entry at each of its bytes.
     *
     * @param checksum the bytes with which its checksum ends: an end of zeros looks like the empty rest of the file
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "00", "0000"})
    void anIncompleteEntryIsRemovedWhereverItWasCut(String checksum) throws IOException {
        endWithChecksum(checksum);
        int end = end();
        int start = lastEntry();
        List<String> all = read();
        for (int cut = start + 1; cut < end; cut++) {
            // The file ends there, or the rest of the preallocated space is zero.
            List<String> expected = isWhole(cut, end) ? all : List.of("one", "two");
            Files.write(segment, Arrays.copyOf(content, cut));
            new LogFiles(directory).prepare();
            assertThat(read()).as("cut at %d", cut).isEqualTo(expected);
            byte[] zeroed = content.clone();
            Arrays.fill(zeroed, cut, zeroed.length, (byte) 0);
            if (!Arrays.equals(zeroed, content)) {
                Files.write(segment, zeroed);
                new LogFiles(directory).prepare();
                assertThat(read()).as("zero from %d", cut).isEqualTo(expected);
            }
        }
    }

    /** If only the end of the checksum is missing, at most two bytes that are not zero, the entry is kept. */
    private boolean isWhole(int cut, int end) {
        for (int i = cut; i < end - 2; i++) {
            if (content[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Changes the command of the last entry until its checksum ends with these bytes. */
    private void endWithChecksum(String hex) throws IOException {
        byte[] wanted = HexFormat.of().parseHex(hex);
        int start = lastEntry();
        LogEntryProto.Builder entry =
                LogEntryProto.parseDelimitedFrom(new ByteArrayInputStream(content, start, content.length - start))
                        .toBuilder();
        for (int number = 0; ; number++) {
            byte[] command = LogEntries.entry(List.of(("three" + number).getBytes(StandardCharsets.UTF_8)));
            entry.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFrom(command));
            ByteArrayOutputStream written = new ByteArrayOutputStream();
            entry.build().writeDelimitedTo(written);
            CRC32C crc = new CRC32C();
            crc.update(written.toByteArray());
            byte[] checksum =
                    ByteBuffer.allocate(4).putInt((int) crc.getValue()).array();
            if (Arrays.equals(checksum, 4 - wanted.length, 4, wanted, 0, wanted.length)) {
                written.write(checksum);
                Arrays.fill(content, start, content.length, (byte) 0);
                System.arraycopy(written.toByteArray(), 0, content, start, written.size());
                Files.write(segment, content);
                return;
            }
        }
    }

    /** The offset of the last entry. */
    private int lastEntry() throws IOException {
        int end = end();
        // Cutting one byte off damages the last entry, and the scan stops at its start.
        Files.write(segment, Arrays.copyOf(content, end - 1));
        int start = (int) LogSegment.read(segment).end();
        Files.write(segment, content);
        return start;
    }

    @Test
    void oneDamagedByteIsFoundAnywhere() throws IOException {
        int end = end();
        for (int mask : new int[] {0x01, 0x08, 0x80, 0xff}) {
            for (int i = 0; i < end + 100; i++) {
                byte[] damaged = content.clone();
                damaged[i] ^= (byte) mask;
                Files.write(segment, damaged);
                Throwable refusal = catchThrowable(() -> new LogFiles(directory).prepare());
                if (refusal == null) {
                    // The damage was in the checksum and could be repaired.
                    assertThat(read()).as("byte %d with mask %02x", i, mask).containsExactly("one", "two", "three");
                    continue;
                }
                assertThat(refusal)
                        .as("byte %d with mask %02x", i, mask)
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining(segment.toString())
                        .hasMessageContaining("offset")
                        .hasMessageContaining("recover --data-dir " + folder);
            }
        }
    }

    private Path snapshot() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("snapshot[.][0-9_]+"))
                    .findAny()
                    .orElseThrow();
        }
    }

    @Test
    void aSnapshotOfANewerServerIsNeitherDamagedNorReplaced() throws Exception {
        RatisLog.open(directory, new Commands()).close();
        ByteBuffer newer = ByteBuffer.wrap(Files.readAllBytes(snapshot())).putInt(8, 10);
        CRC32C crc = new CRC32C();
        crc.update(newer.array(), 24, newer.capacity() - 24);
        crc.update(newer.array(), 0, 20);
        Files.write(snapshot(), newer.putInt(20, (int) crc.getValue()).array());

        assertThatThrownBy(() -> RatisLog.open(directory, new Commands()))
                .isInstanceOf(NewerVersionException.class)
                .hasMessage(snapshot() + " has version 10 (expected: at most 9): a newer release of Roster wrote it,"
                        + " so upgrade this server");
        assertThatThrownBy(() -> new LogFiles(directory).read(new Commands(), true))
                .as("recover")
                .isInstanceOf(NewerVersionException.class);
    }

    @Test
    void oneDamagedByteOfASnapshotIsFoundAnywhere() throws Exception {
        RatisLog.open(directory, new Commands()).close();
        Path snapshot = snapshot();
        byte[] whole = Files.readAllBytes(snapshot);
        // The log would replace the snapshot.
        deleteClosedSegments();
        for (int i = 0; i < whole.length; i++) {
            byte[] damaged = whole.clone();
            damaged[i] ^= 0x08;
            Files.write(snapshot, damaged);
            assertThatThrownBy(() -> new LogFiles(directory).prepare())
                    .as("byte %d", i)
                    .hasMessageContaining(snapshot + " is damaged")
                    .hasMessageContaining("recover --data-dir " + folder);
        }
        Files.write(snapshot, whole);
        new LogFiles(directory).prepare();
    }

    private void deleteClosedSegments() throws IOException {
        for (Path file : files().keySet()) {
            if (file.getFileName().toString().matches("log_[0-9-]+")) {
                Files.delete(file);
            }
        }
    }

    /** The files of the log by name, with their content. */
    private Map<Path, byte[]> files() throws IOException {
        Map<Path, byte[]> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readAllBytes(file));
            }
        }
        return contents;
    }

    private void write(Map<Path, byte[]> files) throws IOException {
        for (Path old : files().keySet()) {
            Files.delete(old);
        }
        for (Map.Entry<Path, byte[]> file : files.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
    }

    private List<String> open() throws IOException {
        Commands commands = new Commands();
        RatisLog.open(directory, commands).close();
        return commands.all();
    }

    /**
     * Writing a snapshot has these steps: a temporary file, its new name, a checksum file, and the removal of the part of the log
     * that the snapshot replaces.
     */
    @Test
    void aSnapshotThatWasInterruptedAtAnyStepLosesNothing() throws IOException {
        Map<Path, byte[]> before;
        try (RatisLog log = RatisLog.open(directory, new Commands())) {
            assertThat(log.isUsable()).isTrue();
            before = files();
        }
        // Closing the log writes a snapshot.
        Map<Path, byte[]> after = files();
        Map.Entry<Path, byte[]> snapshot = after.entrySet().stream()
                .filter(file -> file.getKey().getFileName().toString().matches("snapshot[.][0-9_]+"))
                .findAny()
                .orElseThrow();
        Path checksum = Path.of(snapshot.getKey() + ".md5");
        byte[] checksumContent = after.getOrDefault(checksum, new byte[0]);
        assertThat(checksumContent).isNotEmpty();

        for (int length : new int[] {0, 1, 30, snapshot.getValue().length}) {
            Map<Path, byte[]> temporary = new TreeMap<>(before);
            temporary.put(Path.of(snapshot.getKey() + ".tmp"), Arrays.copyOf(snapshot.getValue(), length));
            write(temporary);
            assertThat(open()).as("%d bytes of the temporary file", length).containsExactly("one", "two", "three");
            assertThat(files().keySet()).noneMatch(file -> file.toString().endsWith(".tmp"));
        }
        Map<Path, byte[]> renamed = new TreeMap<>(before);
        renamed.put(snapshot.getKey(), snapshot.getValue());
        write(renamed);
        assertThat(open()).as("without a checksum file").containsExactly("one", "two", "three");
        for (int length : new int[] {0, 10, checksumContent.length}) {
            renamed.put(checksum, Arrays.copyOf(checksumContent, length));
            write(renamed);
            assertThat(open()).as("%d bytes of the checksum file", length).containsExactly("one", "two", "three");
        }
        Map<Path, byte[]> withoutLog = new TreeMap<>(after);
        withoutLog.remove(checksum);
        write(withoutLog);
        deleteClosedSegments();
        assertThat(open()).as("without the log").containsExactly("one", "two", "three");
    }

    @Test
    void aDamagedLogIsNotOpened() throws IOException {
        byte[] damaged = content.clone();
        damaged[end() / 2] ^= 1;
        Files.write(segment, damaged);
        assertThatThrownBy(() -> RatisLog.open(directory, new Commands())).hasMessageContaining("is damaged at offset");
    }

    @Test
    void aLogOpensAgainAfterATornEntryWasRemoved() throws Exception {
        Files.write(segment, Arrays.copyOf(content, end() - 5));
        Commands commands = new Commands();
        try (RatisLog log = RatisLog.open(directory, commands)) {
            assertThat(commands.all()).containsExactly("one", "two");
            log.append("four".getBytes(StandardCharsets.UTF_8)).get();
        }
        assertThat(commands.all()).containsExactly("one", "two", "four");
    }

    @Test
    void onlyOneServerUsesADirectory() throws Exception {
        try (RatisLog log = RatisLog.open(directory, new Commands())) {
            assertThat(log.isUsable()).isTrue();
            assertThatThrownBy(() -> RatisLog.open(directory, new Commands()))
                    .hasMessageContaining("is in use by another server");
        }
    }

    @Test
    void aDirectoryOfANewerVersionIsRefused() throws IOException {
        Files.writeString(directory.resolve("version"), "3");
        assertThatThrownBy(() -> RatisLog.open(directory, new Commands()))
                .hasMessageContaining("has version 3 (expected: 2)");
    }
}
