// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects an encoding on the heap, and stops its encoder at a limit. Used by one thread. */
public final class BoundedBytes extends OutputStream {

    private final List<byte[]> pieces = new ArrayList<>();
    private long room;

    private BoundedBytes(int maxBytes) {
        this.room = maxBytes;
    }

    /** The bytes that an encoder writes; null if they exceed the limit. */
    public static byte @Nullable [] encode(int maxBytes, BodyEncoder encoder) {
        BoundedBytes bytes = new BoundedBytes(maxBytes);
        try {
            encoder.writeTo(bytes);
        } catch (IOException failure) {
            if (bytes.room < 0) {
                return null;
            }
            throw new UncheckedIOException(failure);
        }
        return bytes.pieces.size() == 1 ? bytes.pieces.get(0) : Bytes.concat(bytes.pieces.toArray(byte[][]::new));
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        room -= length;
        if (room < 0) {
            throw new IOException("the encoding exceeds its limit");
        }
        pieces.add(Arrays.copyOfRange(bytes, offset, offset + length));
    }
}
