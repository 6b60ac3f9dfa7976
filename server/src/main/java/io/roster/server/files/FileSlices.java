// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.files;

import com.google.common.io.ByteStreams;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads and writes large arrays in slices. The JDK copies each array through direct memory of the same size, which its
 * thread then keeps. Stateless; thread: any.
 */
public final class FileSlices {

    private static final int SLICE_BYTES = 128 << 10;

    private FileSlices() {}

    /** Opens a file for reading. */
    public static InputStream open(Path file) throws IOException {
        return new FilterInputStream(Files.newInputStream(file)) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return in.read(bytes, offset, Math.min(length, SLICE_BYTES));
            }
        };
    }

    /** Reads a file that does not grow meanwhile. */
    public static byte[] readAll(Path file) throws IOException {
        try (InputStream input = open(file)) {
            byte[] bytes = new byte[Math.toIntExact(Files.size(file))];
            ByteStreams.readFully(input, bytes);
            return bytes;
        }
    }

    /** Writes a part of an array at the position of a channel. */
    public static void write(FileChannel channel, byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            done += channel.write(ByteBuffer.wrap(bytes, offset + done, Math.min(length - done, SLICE_BYTES)));
        }
    }
}
