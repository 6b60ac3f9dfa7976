// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.common.io.ByteStreams;
import com.google.common.io.CountingOutputStream;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.roster.proto.storage.v1.Record;
import io.roster.server.files.AtomicFiles;
import io.roster.server.files.FileSlices;
import io.roster.server.files.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * A file of records with a checksum; snapshot.proto describes the format. It is replaced atomically: a new file is written
 * next to it, forced to the disk and then renamed. Only its owner can read it, because it contains the metadata of
 * instances. Used by one thread at a time.
 */
public class RecordFile {

    /** Contains a line end, as in PNG, to detect a transfer that has converted line ends. */
    private static final byte[] MAGIC = "ROSTER\r\n".getBytes(StandardCharsets.US_ASCII);

    private static final int CRC_AT = 20;
    private static final int HEADER = 24;
    private static final int BUFFER = 1 << 16;

    /** If all were forced at the end, other files could not be forced to the disk for long. */
    private static final int FORCED_BYTES = 4 << 20;

    private final Path path;

    public RecordFile(Path path) {
        this.path = path;
    }

    public Path path() {
        return path;
    }

    /** Replaces the content of the file. A failed write leaves no incomplete file, so it does not fill the disk. */
    public void write(Iterator<Record> records) throws IOException {
        write(records, header -> {});
    }

    /** Receives the header of a complete draft before that replaces the file. If it throws, the file stays. */
    @FunctionalInterface
    interface DraftListener {
        void onComplete(ByteString header) throws IOException;
    }

    void write(Iterator<Record> records, DraftListener listener) throws IOException {
        AtomicFiles.replace(path, path.resolveSibling(path.getFileName() + ".tmp"), draft -> {
            writeDraft(records, draft);
            listener.onComplete(new RecordFile(draft).header());
        });
        PrivateFiles.forceDirectoryOf(path);
    }

    /** The header, whose length and checksum identify the content. */
    ByteString header() throws IOException {
        try (InputStream input = Files.newInputStream(path)) {
            return ByteString.copyFrom(input.readNBytes(HEADER));
        }
    }

    private static void writeDraft(Iterator<Record> records, Path draft) throws IOException {
        try (FileChannel channel = PrivateFiles.open(draft, StandardOpenOption.CREATE_NEW)) {
            channel.position(HEADER);
            ByteBuffer header = ByteBuffer.wrap(writeBody(records, forcedInSteps(channel)));
            while (header.hasRemaining()) {
                channel.write(header, header.position());
            }
            channel.force(true);
        }
    }

    private static OutputStream forcedInSteps(FileChannel channel) {
        return new FilterOutputStream(Channels.newOutputStream(channel)) {
            private long unforced;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                FileSlices.write(channel, bytes, offset, length);
                unforced += length;
                if (unforced > FORCED_BYTES) {
                    channel.force(false);
                    unforced = 0;
                }
            }
        };
    }

    /**
     * Writes what follows the header of a file to a stream.
     *
     * @return the header that belongs before it
     */
    public static byte[] writeBody(Iterator<Record> records, OutputStream target) throws IOException {
        CRC32C crc = new CRC32C();
        CountingOutputStream counted = new CountingOutputStream(new CheckedOutputStream(target, crc));
        OutputStream body = new BufferedOutputStream(counted, BUFFER);
        int version = FormatVersions.KNOWN.of(Record.getDefaultInstance());
        while (records.hasNext()) {
            Record next = records.next();
            version = Math.max(version, FormatVersions.KNOWN.of(next));
            next.writeDelimitedTo(body);
        }
        body.flush();
        return header(version, counted.getCount(), crc).array();
    }

    /** The size of the file that begins with a header. */
    public static long sizeOf(byte[] header) {
        return HEADER + ByteBuffer.wrap(header).getLong(CRC_AT - Long.BYTES);
    }

    /** Copies a stream that should be such a file, but no more of it than {@link #check} needs to reject it. */
    public static void copy(InputStream from, OutputStream to) throws IOException {
        byte[] header = from.readNBytes(HEADER);
        to.write(header);
        if (header.length == HEADER && Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            ByteStreams.limit(from, Math.max(0, sizeOf(header) - HEADER + 1)).transferTo(to);
        }
    }

    private static ByteBuffer header(int version, long length, CRC32C crcOfBody) {
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        header.put(MAGIC).putInt(version).putLong(length);
        crcOfBody.update(header.array(), 0, CRC_AT);
        return header.putInt((int) crcOfBody.getValue()).flip();
    }

    /**
     * Reads all records. Call {@link #check} before.
     *
     * @param reader receives each record
     * @throws UnusableRecordsException if a record is invalid; the reader has received the ones before it
     */
    public void read(Consumer<Record> reader) throws IOException {
        read(kind -> true, reader);
    }

    /**
     * Reads some records; see {@link #read(Consumer)}.
     *
     * @param isWanted receives the kind of each record: the number of the field in {@code Record.kind}
     */
    public void read(IntPredicate isWanted, Consumer<Record> reader) throws IOException {
        long size = Files.size(path);
        try (InputStream input = open()) {
            input.skipNBytes(HEADER);
            for (int first = input.read(); first >= 0; first = input.read()) {
                int length = CodedInputStream.readRawVarint32(first, input);
                if (length < 0 || length > size) {
                    throw new InvalidProtocolBufferException("its length is " + length);
                }
                // A record begins with its kind, which takes one byte.
                int tag = length == 0 ? 0 : input.read();
                if (tag != 0 && !isWanted.test(WireFormat.getTagFieldNumber(tag))) {
                    input.skipNBytes(length - 1);
                } else {
                    reader.accept(parse(input, length, tag));
                }
            }
        } catch (InvalidProtocolBufferException broken) {
            throw new UnusableRecordsException("a record that cannot be read: " + broken.getMessage());
        }
    }

    private static Record parse(InputStream input, int length, int tag) throws IOException {
        byte[] bytes = new byte[length];
        if (length > 0) {
            bytes[0] = (byte) tag;
            if (input.readNBytes(bytes, 1, length - 1) < length - 1) {
                throw new InvalidProtocolBufferException("it is truncated");
            }
        }
        return Record.parseFrom(bytes);
    }

    /**
     * Verifies the header, length and checksum of the file.
     *
     * @throws java.nio.file.NoSuchFileException if the file does not exist
     * @throws UnusableRecordsException if the file is damaged or has another format
     * @throws NewerVersionException if a newer server has written it
     */
    public void check() throws IOException {
        try (InputStream input = open()) {
            byte[] head = input.readNBytes(HEADER);
            if (head.length < HEADER) {
                throw new UnusableRecordsException(head.length + " bytes (expected: at least " + HEADER + ")");
            }
            ByteBuffer header = ByteBuffer.wrap(head);
            byte[] magic = new byte[MAGIC.length];
            header.get(magic);
            if (!Arrays.equals(magic, MAGIC)) {
                throw new UnusableRecordsException("not a snapshot or backup of Roster");
            }
            int version = header.getInt();
            long length = header.getLong();
            CRC32C crc = new CRC32C();
            long read = new CheckedInputStream(input, crc).transferTo(OutputStream.nullOutputStream());
            if (read != length) {
                throw new UnusableRecordsException(read + " bytes after its header (expected: " + length + ")");
            }
            crc.update(head, 0, CRC_AT);
            if ((int) crc.getValue() != header.getInt()) {
                throw new UnusableRecordsException("its checksum is wrong");
            }
            if (version > FormatVersions.KNOWN.newest()) {
                throw new NewerVersionException(path.toString(), version);
            }
        }
    }

    private InputStream open() throws IOException {
        return new BufferedInputStream(FileSlices.open(path), BUFFER);
    }
}
