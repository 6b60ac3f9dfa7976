// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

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

    @Override
    public InboundPayload parse(InputStream stream) {
        try {
            byte[] bytes = RequestBytes.read(stream, maxBytes);
            return bytes.length > maxBytes ? InboundPayload.tooLong(bytes) : InboundPayload.parse(bytes);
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
