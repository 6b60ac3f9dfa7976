// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.roster.proto.v1.ClientMessage;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.grpc.ElementLimit;
import io.roster.server.transport.grpc.RequestBytes;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses the messages that clients send on their Connect stream. gRPC itself would end the stream if a message is
 * malformed or too long. This marshaller returns an {@link InboundMessage.Malformed} instead, so that the server
 * refuses only that message. Thread: any.
 */
public record InboundMarshaller(int maxBytes) implements MethodDescriptor.Marshaller<InboundMessage> {

    @Override
    public InboundMessage parse(InputStream stream) {
        try {
            byte[] bytes = RequestBytes.read(stream, maxBytes);
            if (bytes.length > maxBytes) {
                return new InboundMessage.Malformed(
                        requestIdIn(bytes),
                        RegistryException.exhausted("max-message-bytes", maxBytes, "send smaller batches"));
            }
            try {
                // A stream handles its messages at once, so their elements need no reservation.
                long unused = ElementLimit.check(bytes, ClientMessage.getDescriptor());
            } catch (RegistryException refusal) {
                return new InboundMessage.Malformed(requestIdIn(bytes), refusal);
            }
            InboundMessage register = RegisterParser.parse(bytes);
            return register != null ? register : InboundMessage.of(ClientMessage.parseFrom(bytes));
        } catch (RegistryException refusal) {
            return new InboundMessage.Malformed(0, refusal);
        } catch (InvalidProtocolBufferException failure) {
            long requestId = failure.getUnfinishedMessage() instanceof ClientMessage read ? read.getRequestId() : 0;
            return new InboundMessage.Malformed(
                    requestId,
                    RegistryException.invalid("message", String.valueOf(failure.getMessage()), "a ClientMessage"));
        } catch (IOException failure) {
            return new InboundMessage.Malformed(
                    0,
                    RegistryException.invalid("message", String.valueOf(failure.getMessage()), "a readable message"));
        }
    }

    /** The request id of a message that is too long: its first field, because clients write fields in order. Else 0. */
    private static long requestIdIn(byte[] message) throws IOException {
        CodedInputStream input = CodedInputStream.newInstance(message);
        return input.readTag() >>> 3 == ClientMessage.REQUEST_ID_FIELD_NUMBER ? input.readUInt64() : 0;
    }

    @Override
    public InputStream stream(InboundMessage message) {
        throw new UnsupportedOperationException("a server does not write client messages");
    }
}
