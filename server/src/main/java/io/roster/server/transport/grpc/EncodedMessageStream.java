// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.common.collect.Iterators;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import org.jspecify.annotations.Nullable;

/**
 * An encoded message as gRPC reads it: with a known length, and with only one copy of the bytes. Used by one thread.
 */
final class EncodedMessageStream extends InputStream implements KnownLength, Drainable {

    private final EncodedMessage message;
    private int position;

    /** Null until the first read; gRPC drains the message instead. */
    private @Nullable InputStream pieces;

    EncodedMessageStream(EncodedMessage message) {
        this.message = message;
    }

    @Override
    public int available() {
        return message.length() - position;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
        if (position > 0) {
            throw new IOException("drain: " + position + " bytes are already read (expected: 0)");
        }
        message.writeTo(target);
        position = message.length();
        return position;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (pieces == null) {
            pieces = new SequenceInputStream(Iterators.asEnumeration(
                    Iterators.transform(message.pieces().iterator(), ByteArrayInputStream::new)));
        }
        if (available() == 0) {
            return length == 0 ? 0 : -1;
        }
        int count = pieces.read(buffer, offset, length);
        position += count;
        return count;
    }
}
