// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;

/**
 * The clients announce gzip, as real ones do, but unpack only as much of a message as they read: one thread plays thousands of
 * machines. No protobuf message begins with the first byte of gzip. Thread: any.
 */
final class Gzip implements Decompressor {

    /** Passes compressed messages on as they are. */
    static final DecompressorRegistry REGISTRY =
            DecompressorRegistry.getDefaultInstance().with(new Gzip(), true);

    private static final byte FIRST_BYTE = 0x1f;
    private static final int HEADER_BYTES = 10;

    /** The type of a message and its id stand in these bytes. */
    private static final int HEAD_BYTES = 128;

    private static final ThreadLocal<Inflater> INFLATER = ThreadLocal.withInitial(() -> new Inflater(true));

    private Gzip() {}

    @Override
    public String getMessageEncoding() {
        return "gzip";
    }

    @Override
    public InputStream decompress(InputStream compressed) {
        return compressed;
    }

    private static boolean isCompressed(byte[] message) {
        return message.length > 0 && message[0] == FIRST_BYTE;
    }

    /** The whole message. */
    static byte[] unpack(byte[] message) {
        if (!isCompressed(message)) {
            return message;
        }
        try (InputStream plain = new GZIPInputStream(new ByteArrayInputStream(message))) {
            return plain.readAllBytes();
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    /** At least the beginning of the message. */
    static byte[] head(byte[] message) {
        if (!isCompressed(message)) {
            return message;
        }
        Inflater inflater = INFLATER.get();
        inflater.reset();
        inflater.setInput(message, HEADER_BYTES, message.length - HEADER_BYTES);
        byte[] head = new byte[HEAD_BYTES];
        try {
            return Arrays.copyOf(head, inflater.inflate(head));
        } catch (DataFormatException damaged) {
            throw new IllegalArgumentException(damaged);
        }
    }
}
