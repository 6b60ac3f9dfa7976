// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.FileSlices;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The content of one file of the log. After a header, each entry has its length as a varint, the entry and the CRC-32C of
 * both. The rest of the file is filled with zeros. Immutable.
 */
final class LogSegment {

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM = 4;
    private static final int MAX_VARINT = 5;
    private static final int TERM_TAG = 0x08;
    private static final int INDEX_TAG = 0x10;

    private final Path file;
    private final byte[] content;
    private final boolean keepsEntries;
    private final List<Entry> entries = new ArrayList<>();
    private final List<LogEntryProto> groups = new ArrayList<>();
    private long lastIndex = -1;
    private long lastTerm;
    private int end;
    private @Nullable String damage;
    private boolean isTorn;

    /** The right checksum of an entry that lacks only the end of it, or null. */
    private byte @Nullable [] completion;

    private long completionAt;

    /**
     * One entry.
     *
     * @param content null for an entry of Ratis itself
     */
    @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
    record Entry(long index, byte @Nullable [] content) {}

    private LogSegment(Path file, byte[] content, boolean keepsEntries) {
        this.keepsEntries = keepsEntries;
        this.file = file;
        this.content = content;
    }

    /** Reads a file with its entries. */
    static LogSegment read(Path file) throws IOException {
        return read(file, true);
    }

    /** Reads a file to find out whether it is damaged; {@link #entries} is empty. */
    static LogSegment check(Path file) throws IOException {
        return read(file, false);
    }

    private static LogSegment read(Path file, boolean keepsEntries) throws IOException {
        LogSegment segment = new LogSegment(file, FileSlices.readAll(file), keepsEntries);
        segment.scan();
        return segment;
    }

    Path file() {
        return file;
    }

    /** The entries before the damage, if there is any. */
    List<Entry> entries() {
        return entries;
    }

    /** The valid entries that name the members of the group. */
    List<LogEntryProto> groups() {
        return groups;
    }

    /** The index of the last valid entry, or -1. */
    long lastIndex() {
        return lastIndex;
    }

    /** The term of the last valid entry, or 0. */
    long lastTerm() {
        return lastTerm;
    }

    /** The offset after the last valid entry. */
    long end() {
        return end;
    }

    /** What is wrong at {@link #end}, or null. */
    @Nullable
    String damage() {
        return damage;
    }

    /** Whether the damage is an entry whose end is missing, with nothing behind it. */
    boolean isTorn() {
        return isTorn;
    }

    /**
     * Removes a torn entry. If only the end of its checksum is missing, the entry itself is complete and may have been
     * acknowledged: then the checksum is completed.
     */
    void repair() throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (completion != null) {
                channel.write(ByteBuffer.wrap(completion), completionAt);
            } else {
                channel.truncate(end);
            }
            channel.force(true);
        }
    }

    private void scan() {
        for (int i = 0; i < HEADER.length; i++) {
            if (at(i) != HEADER[i]) {
                damage = "not a file of the log";
                isTorn = isZeroFrom(i);
                return;
            }
        }
        end = HEADER.length;
        while (end < content.length && content[end] != 0) {
            if (!scanEntry()) {
                return;
            }
        }
        if (!isZeroFrom(end)) {
            damage = "there is data after the last entry";
        }
    }

    /** Bytes after the end of the file count as zeros: the file may have been cut. */
    private byte at(int offset) {
        return offset < content.length ? content[offset] : 0;
    }

    private boolean isZeroFrom(int offset) {
        for (int i = offset; i < content.length; i++) {
            if (content[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Reads the entry at {@link #end}; returns false if it is damaged. */
    private boolean scanEntry() {
        int length = 0;
        int start = end;
        int shift = 0;
        byte next;
        do {
            next = at(start++);
            length |= (next & 0x7f) << shift;
            shift += 7;
        } while (next < 0 && shift < 7 * MAX_VARINT);
        if (length <= 0 || length > LogSettings.MAX_ENTRY_BYTES) {
            return damaged(
                    "an entry of " + length + " bytes (expected: 1 to " + LogSettings.MAX_ENTRY_BYTES + ")", start);
        }
        int checksumAt = start + length;
        int same = sameChecksumBytes(end, checksumAt);
        if (same < CHECKSUM || checksumAt + CHECKSUM > content.length) {
            if (same >= CHECKSUM / 2 && !isZeroFrom(checksumAt) && isZeroFrom(checksumAt + same)) {
                completion = checksum(end, checksumAt);
                completionAt = checksumAt;
            }
            boolean isValid = damaged("the checksum of an entry is wrong", checksumAt + same);
            // The file is too short by zeros at the end of the checksum.
            isTorn |= same == CHECKSUM;
            return isValid;
        }
        try {
            LogEntryProto entry = LogEntryProto.parser().parseFrom(content, start, length);
            lastIndex = entry.getIndex();
            lastTerm = entry.getTerm();
            if (entry.hasConfigurationEntry()) {
                groups.add(entry);
            }
            if (keepsEntries) {
                entries.add(new Entry(
                        entry.getIndex(),
                        entry.hasStateMachineLogEntry()
                                ? entry.getStateMachineLogEntry().getLogData().toByteArray()
                                : null));
            }
        } catch (InvalidProtocolBufferException unreadable) {
            return damaged("an entry cannot be read", content.length);
        }
        end = checksumAt + CHECKSUM;
        return true;
    }

    /**
     * The entry at {@link #end} is damaged.
     *
     * @param missingFrom if everything from here on is zero, the end of the entry was never written
     */
    private boolean damaged(String problem, int missingFrom) {
        damage = problem;
        isTorn = isZeroFrom(missingFrom) && !isComplete() && !isFollowedByEntry();
        return false;
    }

    /** Whether there is a valid entry behind the damaged one: then the length of the damaged one is wrong. */
    private boolean isFollowedByEntry() {
        for (int start = end + 1; start < content.length - CHECKSUM; start++) {
            for (int varint = 1; varint <= MAX_VARINT; varint++) {
                if (beginsEntry(start + varint) && isEntryAt(start, varint)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a message may begin here: the first two fields of an entry are its term and its index. */
    private boolean beginsEntry(int offset) {
        if (at(offset) != TERM_TAG) {
            return false;
        }
        int next = offset + 1;
        while (at(next) < 0) {
            next++;
        }
        return at(next + 1) == INDEX_TAG;
    }

    private boolean isEntryAt(int start, int varint) {
        int length = 0;
        for (int i = 0; i < varint; i++) {
            length |= (at(start + i) & 0x7f) << (7 * i);
        }
        int checksumAt = start + varint + length;
        return length > 0
                && length <= LogSettings.MAX_ENTRY_BYTES
                && checksumAt <= content.length - CHECKSUM
                && sameChecksumBytes(start, checksumAt) == CHECKSUM;
    }

    /**
     * Whether what is there ends with a right checksum: then only the length of the entry is wrong, and the entry may have been
     * acknowledged.
     */
    private boolean isComplete() {
        int last = content.length;
        while (last > end && content[last - 1] == 0) {
            last--;
        }
        // The checksum itself may end with zeros.
        for (int checksumAt = last - CHECKSUM; checksumAt < last; checksumAt++) {
            for (int varint = 1; varint <= MAX_VARINT; varint++) {
                int length = checksumAt - end - varint;
                if (length > 0
                        && CodedOutputStream.computeUInt32SizeNoTag(length) == varint
                        && isEntry(length, varint)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the checksum is right if the entry has this length. */
    private boolean isEntry(int length, int varint) {
        CRC32C crc = new CRC32C();
        for (int left = length, i = 0; i < varint; left >>>= 7, i++) {
            crc.update(left > 0x7f ? (left & 0x7f) | 0x80 : left);
        }
        crc.update(content, end + varint, length);
        return sameBytes(bytes(crc), end + varint + length) == CHECKSUM;
    }

    /** How many bytes of the checksum of an entry are right. */
    private int sameChecksumBytes(int from, int checksumAt) {
        return sameBytes(checksum(from, checksumAt), checksumAt);
    }

    private byte[] checksum(int from, int checksumAt) {
        CRC32C crc = new CRC32C();
        int present = Math.min(checksumAt, content.length);
        crc.update(content, from, present - from);
        for (int i = present; i < checksumAt; i++) {
            crc.update(0);
        }
        return bytes(crc);
    }

    private static byte[] bytes(CRC32C crc) {
        return ByteBuffer.allocate(CHECKSUM).putInt((int) crc.getValue()).array();
    }

    private int sameBytes(byte[] computed, int checksumAt) {
        int same = 0;
        while (same < CHECKSUM && at(checksumAt + same) == computed[same]) {
            same++;
        }
        return same;
    }
}
