// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.roster.proto.nacos.Metadata;
import io.roster.proto.nacos.Payload;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a {@link Payload} that the server needs. Everything else is skipped without being stored: until the caller
 * is authenticated, a request must cost little. The array must not be changed.
 *
 * @param type the type of the body; empty if the payload is malformed
 * @param accessToken empty if there is none
 * @param clientIp what the client believes to be its address; it may be anything
 * @param body JSON in UTF-8, not parsed yet
 * @param isTooLong whether the payload exceeds the size limit; then the body is empty
 * @param refusal why the payload was not read, or null; then everything else is empty
 */
@SuppressWarnings("ArrayRecordComponent")
record InboundPayload(
        String type,
        String accessToken,
        String clientIp,
        byte[] body,
        boolean isTooLong,
        @Nullable RegistryException refusal) {

    private static final byte[] NONE = new byte[0];
    private static final String TOKEN = "accessToken";

    /** The field of {@code google.protobuf.Any} that holds the JSON. */
    private static final int VALUE = 2;

    private static final int ENTRY_KEY = 1;
    private static final int ENTRY_VALUE = 2;

    /** A payload that cannot be read. The server refuses it like any payload of an unknown type. */
    static final InboundPayload MALFORMED = new InboundPayload("", "", "", NONE, false, null);

    /** A payload for which there is no memory. */
    static InboundPayload refused(RegistryException refusal) {
        return new InboundPayload("", "", "", NONE, false, refusal);
    }

    /** Reads the beginning of an array, and keeps no reference to it. */
    static InboundPayload parse(byte[] bytes, int length) throws IOException {
        Parser parser = new Parser();
        parser.payload(CodedInputStream.newInstance(bytes, 0, length));
        return new InboundPayload(parser.type, parser.token, parser.clientIp, parser.body, false, null);
    }

    /** Reads the type of a payload from its beginning. */
    static InboundPayload tooLong(byte[] beginning) {
        Parser parser = new Parser();
        try {
            parser.payload(CodedInputStream.newInstance(beginning));
        } catch (IOException incomplete) {
            // The payload ends within its body; the type comes before.
        }
        return new InboundPayload(parser.type, "", "", NONE, true, null);
    }

    /** Reads one field; the tag was read. */
    @FunctionalInterface
    private interface Field {
        boolean read(int number, CodedInputStream input) throws IOException;
    }

    private static final class Parser {

        private String type = "";
        private String token = "";
        private String clientIp = "";
        private byte[] body = NONE;
        private String key = "";
        private String value = "";

        void payload(CodedInputStream input) throws IOException {
            fields(input, (number, payload) -> switch (number) {
                case Payload.METADATA_FIELD_NUMBER -> message(payload, this::metadata);
                case Payload.BODY_FIELD_NUMBER -> message(payload, this::any);
                default -> false;
            });
        }

        private boolean metadata(int number, CodedInputStream input) throws IOException {
            if (number == Metadata.TYPE_FIELD_NUMBER) {
                type = input.readStringRequireUtf8();
                return true;
            }
            if (number == Metadata.CLIENTIP_FIELD_NUMBER) {
                clientIp = input.readStringRequireUtf8();
                return true;
            }
            if (number == Metadata.HEADERS_FIELD_NUMBER && token.isEmpty()) {
                key = "";
                value = "";
                message(input, this::header);
                token = key.equals(TOKEN) ? value : "";
                return true;
            }
            return false;
        }

        private boolean header(int number, CodedInputStream input) throws IOException {
            if (number == ENTRY_KEY) {
                key = input.readStringRequireUtf8();
            } else if (number == ENTRY_VALUE && (key.isEmpty() || key.equals(TOKEN))) {
                value = input.readStringRequireUtf8();
            } else {
                return false;
            }
            return true;
        }

        private boolean any(int number, CodedInputStream input) throws IOException {
            if (number == VALUE) {
                body = input.readByteArray();
            }
            return number == VALUE;
        }

        private static boolean message(CodedInputStream input, Field field) throws IOException {
            int former = input.pushLimit(input.readRawVarint32());
            fields(input, field);
            input.popLimit(former);
            return true;
        }

        /** Reads fields until the message ends; skips those that {@code field} does not read. */
        private static void fields(CodedInputStream input, Field field) throws IOException {
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                boolean hasLength = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
                if ((!hasLength || !field.read(WireFormat.getTagFieldNumber(tag), input)) && !input.skipField(tag)) {
                    throw new InvalidProtocolBufferException("a group ends that has not begun");
                }
            }
        }
    }
}
