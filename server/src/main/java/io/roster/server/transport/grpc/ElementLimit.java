// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.PartialMessageBudget;
import java.io.IOException;

/**
 * Limits the number of elements in a message before it is parsed. An empty element takes two bytes in a message but a
 * hundred in memory, so a message within its size limit could still fill the memory and block an event loop. Used by one
 * thread.
 */
public final class ElementLimit {

    /** A shorter message cannot contain enough elements to matter. */
    private static final int CHECKED_FROM_BYTES = PartialMessageBudget.SMALL_BYTES;

    /** The memory of an element besides its strings. */
    public static final int ELEMENT_BYTES = 100;

    /** More than ten thousand instances with ten entries of metadata each. */
    public static final int MAX_ELEMENTS = 150_000;

    /** The parser keeps each unknown field in several objects, so it counts as this many elements. */
    private static final int UNKNOWN_WEIGHT = 3;

    private long count;

    private ElementLimit() {}

    /**
     * Checks a message. A malformed one is not refused here, but by its parser.
     *
     * @return the memory that its elements need when it is parsed
     * @throws RegistryException RESOURCE_EXHAUSTED if there are too many elements
     */
    public static long check(byte[] message, Descriptor type) {
        if (message.length < CHECKED_FROM_BYTES) {
            return 0;
        }
        ElementLimit elements = new ElementLimit();
        try {
            elements.count(CodedInputStream.newInstance(message), type);
        } catch (IOException malformed) {
            // The parser reports it.
        }
        return elements.count * ELEMENT_BYTES;
    }

    /** The error for more than {@link #MAX_ELEMENTS}. */
    public static RegistryException tooMany() {
        return RegistryException.exhausted("elements of a message", MAX_ELEMENTS, "send smaller batches");
    }

    private void count(CodedInputStream input, Descriptor type) throws IOException {
        // No request has groups, so all fields within one are unknown.
        int groups = 0;
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field = groups > 0 ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
                groups += wireType == WireFormat.WIRETYPE_START_GROUP ? 1 : -1;
                add(UNKNOWN_WEIGHT);
            } else if (field != null && field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                // Each byte can be an element.
                int length = input.readRawVarint32();
                input.skipRawBytes(length);
                add(length);
            } else if (field == null || wireType != field.getLiteType().getWireType()) {
                add(UNKNOWN_WEIGHT);
                input.skipField(tag);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                add(1);
                int former = input.pushLimit(input.readRawVarint32());
                count(input, field.getMessageType());
                input.popLimit(former);
            } else {
                add(field.isRepeated() ? 1 : 0);
                input.skipField(tag);
            }
        }
    }

    private void add(int elements) {
        count += elements;
        if (count > MAX_ELEMENTS) {
            throw tooMany();
        }
    }
}
