// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import com.google.common.base.Utf8;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;

/**
 * Reads the entries of a zip file in memory, in order (PKWARE's APPNOTE, section 4.3). The JDK's ZipInputStream rejects
 * a stored entry whose size follows it in a data descriptor, and its ZipFile needs a file. Used once, by one thread.
 */
final class ZipEntries {
    private static final int HEADER = 0x04034b50;
    private static final int DESCRIPTOR = 0x08074b50;
    private static final int DIRECTORY = 0x02014b50;
    private static final int END = 0x06054b50;
    private static final int END_BYTES = 22;
    private static final int HEADER_BYTES = 30;
    private static final int IS_ENCRYPTED = 1;
    private static final int HAS_DESCRIPTOR = 1 << 3;
    private static final int HAS_UTF8_NAME = 1 << 11;
    private static final int ZIP64_FIELD = 1;

    /** The id of the extended timestamp, and the length that it has with one time. */
    private static final int MODIFICATION_TIME_FIELD = 0x0005_5455;

    private final byte[] bytes;
    private final ByteBuffer numbers;
    private int position;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Entry(String name, byte[] content) {}

    ZipEntries(byte[] bytes) {
        this.bytes = bytes;
        this.numbers = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    static boolean isZip(byte[] file) {
        return file.length > 1 && file[0] == 'P' && file[1] == 'K';
    }

    /**
     * Whether git archive has written the file. It puts the id of a commit into the comment. A tree has none, but the
     * entries need version 1.0 and have the time of modification as their only extra field (Git's archive-zip.c).
     */
    boolean isFromGit() {
        return hasCommitAsComment()
                || (bytes.length > HEADER_BYTES
                        && numbers.getChar(4) == 10
                        && numbers.getChar(28) == 9
                        && has(HEADER_BYTES + numbers.getChar(26), MODIFICATION_TIME_FIELD));
    }

    private boolean hasCommitAsComment() {
        return IntStream.of(40, 64)
                .anyMatch(length -> bytes.length >= END_BYTES + length && has(bytes.length - length - END_BYTES, END));
    }

    boolean hasNext() {
        return has(position, HEADER);
    }

    /** The next entry. If its content has more than {@code maxBytes}, it may be incomplete, and reading must stop. */
    Entry next(int maxBytes) throws IOException {
        int header = advance(HEADER_BYTES);
        int flags = numbers.getChar(header + 6);
        int method = numbers.getChar(header + 8);
        int nameBytes = numbers.getChar(header + 26);
        // Names that are not marked as UTF-8 may be in any charset. Those of configurations are ASCII, and errors show
        // the others.
        int nameStart = advance(nameBytes);
        boolean isUtf8 = (flags & HAS_UTF8_NAME) != 0 || Utf8.isWellFormed(bytes, nameStart, nameBytes);
        String name =
                new String(bytes, nameStart, nameBytes, isUtf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
        int extraFields = advance(numbers.getChar(header + 28));
        if ((flags & IS_ENCRYPTED) != 0) {
            throw new ZipException(name + " is encrypted");
        }
        boolean hasDescriptor = (flags & HAS_DESCRIPTOR) != 0;
        int start = position;
        byte[] content = switch (method) {
            case ZipEntry.STORED -> stored(hasDescriptor ? sizeBeforeDescriptor(name) : size(header, extraFields));
            case ZipEntry.DEFLATED -> inflated(maxBytes);
            default -> throw new ZipException(name + " has the unsupported compression method " + method);
        };
        if (content.length <= maxBytes) {
            CRC32 crc = new CRC32();
            crc.update(content);
            int descriptor = hasDescriptor ? descriptorBytes(position, crc, position - start) : 0;
            if (hasDescriptor ? descriptor == 0 : !has(header + 14, (int) crc.getValue())) {
                throw new ZipException(name + " is damaged");
            }
            advance(descriptor);
            if (!isEndOfEntry(position)) {
                throw new ZipException("the file is damaged after " + name);
            }
        }
        return new Entry(name, content);
    }

    private boolean has(int offset, int value) {
        return offset + Integer.BYTES <= bytes.length && numbers.getInt(offset) == value;
    }

    /** Returns the position before. */
    private int advance(long count) throws ZipException {
        if (count < 0 || count > bytes.length - position) {
            throw new ZipException("the file is truncated");
        }
        int before = position;
        position += (int) count;
        return before;
    }

    private byte[] stored(long size) throws ZipException {
        int start = advance(size);
        return Arrays.copyOfRange(bytes, start, position);
    }

    /** The content can contain any signature, so it ends only where its own checksum and size follow. */
    private int sizeBeforeDescriptor(String name) throws ZipException {
        CRC32 crc = new CRC32();
        for (int end = position; end < bytes.length; end++) {
            if (descriptorBytes(end, crc, end - position) > 0) {
                return end - position;
            }
            crc.update(bytes[end]);
        }
        throw new ZipException(name + " is damaged or truncated");
    }

    private long size(int header, int extraFields) {
        int size = numbers.getInt(header + 22);
        for (int field = extraFields; size == -1 && field + 12 <= position; field += 4 + numbers.getChar(field + 2)) {
            if (numbers.getChar(field) == ZIP64_FIELD) {
                return numbers.getLong(field + 4);
            }
        }
        return size;
    }

    private byte[] inflated(int maxBytes) throws IOException {
        Inflater inflater = new Inflater(true);
        try (var in =
                new InflaterInputStream(new ByteArrayInputStream(bytes, position, bytes.length - position), inflater)) {
            byte[] content = in.readNBytes(maxBytes + 1);
            advance(inflater.getBytesRead());
            return content;
        } finally {
            inflater.end();
        }
    }

    /** The length of a matching descriptor, or 0. Its signature is optional, and its two sizes have 4 or 8 bytes. */
    private int descriptorBytes(int offset, CRC32 crc, int compressedSize) {
        int fields = has(offset, DESCRIPTOR) ? offset + 4 : offset;
        if (!has(fields, (int) crc.getValue()) || !has(fields + 4, compressedSize)) {
            return 0;
        }
        int end = isEndOfEntry(fields + 12) ? fields + 12 : fields + 20;
        return isEndOfEntry(end) ? end - offset : 0;
    }

    /** Like Nacos, this accepts a file without the central directory. */
    private boolean isEndOfEntry(int offset) {
        return has(offset, HEADER) || has(offset, DIRECTORY) || offset == bytes.length;
    }
}
