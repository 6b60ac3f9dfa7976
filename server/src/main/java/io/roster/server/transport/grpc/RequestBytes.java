// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.KnownLength;
import java.io.IOException;
import java.io.InputStream;

/** Reads the bytes of an incoming message up to a limit, compressed or not. Thread: any. */
public final class RequestBytes {

    private RequestBytes() {}

    /**
     * Reads a message. Parsing from bytes is cheaper than from a stream, which would take a buffer of 4 KiB for each
     * message.
     *
     * @param limit the longest message, after decompression
     * @return the message; if it is longer than the limit, its first {@code limit + 1} bytes
     */
    public static byte[] read(InputStream message, int limit) throws IOException {
        // Only an uncompressed message knows its length.
        if (!(message instanceof KnownLength)) {
            return message.readNBytes(limit + 1);
        }
        byte[] bytes = new byte[Math.min(message.available(), limit + 1)];
        message.readNBytes(bytes, 0, bytes.length);
        return bytes;
    }
}
