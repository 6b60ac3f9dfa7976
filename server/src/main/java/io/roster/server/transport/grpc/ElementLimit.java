// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;

/**
 * Limits the number of elements in a message before it is parsed. An empty element takes two bytes in a message but a
 * hundred in memory, so a message within its size limit could still fill the memory and block an event loop. Used by one
 * thread.
 */
public final class ElementLimit {

    /** A shorter message cannot contain enough elements to matter. */
    private static final int CHECKED_FROM_BYTES = 64 << 10;

    /** More than ten thousand instances with ten entries of metadata each. */
    private static final int MAX_ELEMENTS = 150_000;

    private int count;

    private ElementLimit() {}

    /**
     * Checks a message. A malformed one is not refused here, but by its parser.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there are too many elements
     */
    public static void check(byte[] message, Descriptor type) {
        if (message.length < CHECKED_FROM_BYTES) {
            return;
        }
        try {
            new ElementLimit().count(CodedInputStream.newInstance(message), type);
        } catch (IOException malformed) {
            // The parser reports it.
        }
    }

    /**
     * Checks a message in JSON.
     *
     * @param json in UTF-8
     * @throws RegistryException as {@link #check}; INVALID_ARGUMENT if it contains comments or other quotes, which the parser would
     *     accept and which could hide elements
     */
    public static void checkJson(byte[] json) {
        if (json.length < CHECKED_FROM_BYTES) {
            return;
        }
        int elements = 0;
        boolean isText = false;
        for (int i = 0; i < json.length; i++) {
            byte next = json[i];
            if (next == '"') {
                isText = !isText;
            } else if (isText && next == '\\') {
                i++;
            } else if (!isText && "'#/;=".indexOf(next) >= 0) {
                throw RegistryException.invalid("message", String.valueOf((char) next), "only JSON");
            } else if (!isText && "[{,".indexOf(next) >= 0 && ++elements > MAX_ELEMENTS) {
                throw tooMany();
            }
        }
    }

    private static RegistryException tooMany() {
        return RegistryException.exhausted("elements of a message", MAX_ELEMENTS, "send smaller batches");
    }

    private void count(CodedInputStream input, Descriptor type) throws IOException {
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean isMessage = field != null
                    && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (!isMessage) {
                input.skipField(tag);
                continue;
            }
            if (++count > MAX_ELEMENTS) {
                throw tooMany();
            }
            int former = input.pushLimit(input.readRawVarint32());
            count(input, field.getMessageType());
            input.popLimit(former);
        }
    }
}
