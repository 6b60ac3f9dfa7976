// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.common.primitives.Ints;
import io.roster.proto.storage.v1.JournalEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Writes and reads the frames of a journal; journal.proto describes them. Stateless; thread: any. */
final class JournalFrames {
    static final int HEADER = 2 * Integer.BYTES;

    private JournalFrames() {}

    static byte[] frame(JournalEntry entry) {
        byte[] body = entry.toByteArray();
        return ByteBuffer.allocate(HEADER + body.length)
                .putInt(body.length)
                .putInt(checksum(body))
                .put(body)
                .array();
    }

    /** The body of the frame at a position; null if no intact frame begins there. */
    static byte @Nullable [] read(RandomAccessFile file, long position) throws IOException {
        long room = file.length() - position - HEADER;
        if (room < 0) {
            return null;
        }
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        file.seek(position);
        file.readFully(header.array());
        int length = header.getInt();
        if (length < 0 || length > room) {
            return null;
        }
        byte[] body = new byte[length];
        file.readFully(body);
        return checksum(body) == header.getInt() ? body : null;
    }

    /** Includes the length, so that the zeros that a power failure can leave are no valid frame. */
    private static int checksum(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(Ints.toByteArray(body.length));
        crc.update(body);
        return (int) crc.getValue();
    }
}
