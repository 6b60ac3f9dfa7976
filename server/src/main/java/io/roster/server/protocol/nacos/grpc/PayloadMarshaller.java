// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.grpc.RequestBytes;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses the messages of clients. gRPC itself would end the stream if a message is malformed. This marshaller returns
 * {@link InboundPayload#MALFORMED} instead. Thread: any.
 *
 * @param maxBytes the longest message, after decompression
 */
record PayloadMarshaller(int maxBytes) implements MethodDescriptor.Marshaller<InboundPayload> {

    /** Enough for a registration with a token. */
    private static final int SMALL_BYTES = 4 << 10;

    /** A payload copies its body, so a small message needs no array of its own. */
    private static final ThreadLocal<byte[]> BUFFER = ThreadLocal.withInitial(() -> new byte[SMALL_BYTES]);

    @Override
    public InboundPayload parse(InputStream stream) {
        try {
            if (stream instanceof KnownLength && stream.available() <= Math.min(maxBytes, SMALL_BYTES)) {
                byte[] buffer = BUFFER.get();
                return InboundPayload.parse(buffer, stream.readNBytes(buffer, 0, stream.available()));
            }
            byte[] bytes = RequestBytes.read(stream, maxBytes);
            return bytes.length > maxBytes ? InboundPayload.tooLong(bytes) : InboundPayload.parse(bytes, bytes.length);
        } catch (RegistryException refusal) {
            return InboundPayload.refused(refusal);
        } catch (IOException unreadable) {
            return InboundPayload.MALFORMED;
        }
    }

    @Override
    public InputStream stream(InboundPayload message) {
        throw new UnsupportedOperationException("a server does not write messages of clients");
    }
}
