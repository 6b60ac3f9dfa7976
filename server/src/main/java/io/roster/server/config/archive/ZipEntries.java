// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import com.google.common.base.Throwables;
import com.google.common.base.Utf8;
import io.roster.server.budget.Work;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.commons.compress.utils.SeekableInMemoryByteChannel;

/**
 * Reads the entries of a zip file in memory, in order. It uses the central directory, because a stream cannot tell where a
 * stored entry ends if its size follows it. The JDK's ZipFile would need a file. Used once, within a {@link Work}.
 */
final class ZipEntries implements Closeable {
    private static final int END = 0x06054b50;
    private static final int END_BYTES = 22;
    private static final int HEADER_BYTES = 30;

    /** The id of the extended timestamp, and the length that it has with one time. */
    private static final int MODIFICATION_TIME_FIELD = 0x0005_5455;

    private final ZipFile zip;
    private final Iterator<ZipArchiveEntry> entries;

    /** @param isLink whether it is a symbolic link, whose content is the name of its target */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Entry(String name, byte[] content, boolean isLink) {}

    /** A finalizer would keep the file and its directory through a collection, so many imports could fill the heap. */
    @SuppressWarnings({"deprecation", "removal", "Finalize"}) // The builder makes no subclass.
    private static final class UnfinalizedZipFile extends ZipFile {

        UnfinalizedZipFile(SeekableByteChannel file) throws IOException {
            super(file, "archive", "UTF-8", /* useUnicodeExtraFields= */ false, /* ignoreLocalFileHeader= */ true);
        }

        /** The JVM registers no object whose finalizer is empty. */
        @Override
        protected void finalize() {}
    }

    ZipEntries(byte[] file) throws ZipException {
        // The library reads the whole directory at once, however many entries it has.
        var withinBudget = new SeekableInMemoryByteChannel(file) {
            @Override
            public int read(ByteBuffer buffer) throws IOException {
                Work.check();
                return super.read(buffer);
            }
        };
        try {
            zip = new UnfinalizedZipFile(withinBudget);
        } catch (IOException | RuntimeException failure) {
            throw damaged("the file", failure);
        }
        entries = zip.getEntries().asIterator();
    }

    static boolean isZip(byte[] file) {
        return file.length > 1 && file[0] == 'P' && file[1] == 'K';
    }

    /**
     * Whether git archive has written the file. It puts the id of a commit into the comment. A tree has none, but the
     * entries need version 1.0 and have the time of modification as their only extra field (Git's archive-zip.c).
     */
    static boolean isFromGit(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
        boolean hasCommit = IntStream.of(40, 64).anyMatch(length -> has(bytes, file.length - length - END_BYTES, END));
        return hasCommit
                || (file.length > HEADER_BYTES
                        && bytes.getChar(4) == 10
                        && bytes.getChar(28) == 9
                        && has(bytes, HEADER_BYTES + bytes.getChar(26), MODIFICATION_TIME_FIELD));
    }

    boolean hasNext() {
        return entries.hasNext();
    }

    /** The next entry. If its content has more than {@code maxBytes}, it may be incomplete, and reading must stop. */
    Entry next(int maxBytes) throws ZipException {
        ZipArchiveEntry entry = entries.next();
        // Packers do not say which charset a name has. Those of configurations are ASCII, and the others must stay
        // distinct.
        byte[] rawName = entry.getRawName();
        String name =
                new String(rawName, Utf8.isWellFormed(rawName) ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
        if (entry.getGeneralPurposeBit().usesEncryption()) {
            throw new ZipException(name + " is encrypted");
        } else if (entry.getMethod() != ZipEntry.STORED && entry.getMethod() != ZipEntry.DEFLATED) {
            // The other methods need more libraries, or memory that the file chooses.
            throw new ZipException(name + " has the unsupported compression method " + entry.getMethod());
        }
        byte[] content;
        try (InputStream in = zip.getInputStream(entry)) {
            content = in.readNBytes(maxBytes + 1);
        } catch (IOException | RuntimeException failure) {
            throw damaged(name, failure);
        }
        // The library does not compare checksums.
        CRC32 crc = new CRC32();
        crc.update(content);
        if (content.length <= maxBytes && crc.getValue() != entry.getCrc()) {
            throw new ZipException(name + " is damaged");
        }
        return new Entry(name, content, entry.isUnixSymlink());
    }

    @Override
    public void close() throws IOException {
        zip.close();
    }

    private static boolean has(ByteBuffer bytes, int offset, int value) {
        return offset >= 0 && offset + Integer.BYTES <= bytes.limit() && bytes.getInt(offset) == value;
    }

    /** The library reports some invalid numbers with unchecked exceptions. */
    private static ZipException damaged(String what, Exception failure) {
        if (Throwables.getRootCause(failure) instanceof RuntimeException unchecked) {
            Work.rethrowIfTooCostly(unchecked);
        }
        ZipException damaged = new ZipException(what + " is damaged or truncated");
        damaged.initCause(failure);
        return damaged;
    }
}
