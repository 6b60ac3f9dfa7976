// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.WireFormat;
import io.roster.proto.storage.v1.JournalCheckpoint;
import io.roster.proto.storage.v1.JournalEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The entries of a {@link SnapshotJournal} that continue its snapshot. They are read from the disk one at a time.
 *
 * @param positions of their frames, the oldest first
 * @param end the length of the intact part of the journal; 0 if it does not continue the snapshot
 * @param problem why changes may be missing, or empty
 */
public record JournalEntries(Path path, List<Long> positions, long end, String problem) {
    static JournalEntries find(Path path, ByteString snapshotHeader) {
        if (!Files.exists(path)) {
            return none(path, "is missing");
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return scan(path, file, snapshotHeader);
        } catch (IOException unreadable) {
            return none(path, "cannot be read (" + unreadable.getMessage() + ")");
        }
    }

    private static JournalEntries scan(Path path, RandomAccessFile file, ByteString snapshotHeader) throws IOException {
        List<Long> positions = new ArrayList<>();
        long start = -1;
        long end = 0;
        for (byte[] body = JournalFrames.read(file, 0); body != null; body = JournalFrames.read(file, end)) {
            if (body.length > 0 && WireFormat.getTagFieldNumber(body[0]) == JournalEntry.CHECKPOINT_FIELD_NUMBER) {
                JournalCheckpoint checkpoint = JournalEntry.parseFrom(body).getCheckpoint();
                if (checkpoint.getVersion() > SnapshotJournal.VERSION) {
                    return none(path, "was written by a newer release");
                }
                if (checkpoint.getSnapshotHeader().equals(snapshotHeader)) {
                    start = end - checkpoint.getBytesBefore();
                }
            } else {
                positions.add(end);
            }
            end += JournalFrames.HEADER + body.length;
        }
        if (start < 0) {
            return none(path, "is damaged or belongs to another snapshot");
        }
        long first = start;
        positions.removeIf(position -> position < first);
        return new JournalEntries(
                path, positions, end, end < file.length() ? path + " is incomplete or damaged after byte " + end : "");
    }

    private static JournalEntries none(Path path, String problem) {
        return new JournalEntries(path, List.of(), 0, path + " " + problem);
    }

    public boolean isEmpty() {
        return positions.isEmpty();
    }

    public void readOldestFirst(Consumer<JournalEntry> reader) throws IOException {
        read(positions, reader);
    }

    public void readNewestFirst(Consumer<JournalEntry> reader) throws IOException {
        read(Lists.reverse(positions), reader);
    }

    private void read(List<Long> ordered, Consumer<JournalEntry> reader) throws IOException {
        if (isEmpty()) {
            return;
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            for (long position : ordered) {
                byte[] body = JournalFrames.read(file, position);
                if (body == null) {
                    throw new UnusableRecordsException(path + " has changed while it was read");
                }
                reader.accept(JournalEntry.parseFrom(body));
            }
        }
    }
}
