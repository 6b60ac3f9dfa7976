// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.roster.proto.v1.CodedText;
import java.util.List;

/** Keeps the fields for the console's translations out of the JSON that commands print. Stateless; thread: any. */
final class CodedFields {
    private CodedFields() {}

    /** A copy of a message without any {@link CodedText}. */
    static Message without(MessageOrBuilder message) {
        Message.Builder copy = message.getDefaultInstanceForType().newBuilderForType();
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                copy.setField(field, value);
            } else if (!field.getMessageType().equals(CodedText.getDescriptor())) {
                copy.setField(
                        field,
                        value instanceof List<?> all
                                ? all.stream()
                                        .map(each -> without((Message) each))
                                        .toList()
                                : without((Message) value));
            }
        });
        return copy.build();
    }
}
