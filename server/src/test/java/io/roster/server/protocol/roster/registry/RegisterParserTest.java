// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Register;
import io.roster.server.fixture.Mutations;
import io.roster.server.property.Generator;
import io.roster.server.property.Property;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegisterParserTest {

    @Test
    void itReadsEveryFieldAsProtobufDoes() {
        Property.check(500, values -> {
            ClientMessage message = registration(values);

            assertThat(RegisterParser.parse(message.toByteArray())).isEqualTo(InboundMessage.of(message));
        });
    }

    @Test
    void itReadsChangedBytesAsProtobufDoesOrNotAtAll() {
        Property.check(5_000, values -> {
            byte[] bytes =
                    Mutations.any(values, 300, List.of(registration(values).toByteArray()));

            InboundMessage parsed = RegisterParser.parse(bytes);

            values.count("parsed", parsed != null, 2);
            if (parsed != null) {
                assertThat(parsed).isEqualTo(InboundMessage.of(ClientMessage.parseFrom(bytes)));
            }
        });
    }

    @Test
    void fieldsInAnotherOrderAreLeftToProtobuf() {
        Property.check(50, values -> {
            ClientMessage first = registration(values);
            ClientMessage second = registration(values);

            InboundMessage parsed = new InboundMarshaller(1 << 20)
                    .parse(first.toByteString().concat(second.toByteString()).newInput());

            assertThat(parsed)
                    .isEqualTo(InboundMessage.of(
                            first.toBuilder().mergeFrom(second).build()));
        });
    }

    private static ClientMessage registration(Generator values) {
        return ClientMessage.newBuilder()
                .setRequestId(values.nextLong())
                .setRegister((Register) filled(Register.newBuilder(), values))
                .build();
    }

    /** Walks the descriptor, so that a new field fails here until the parser knows it. */
    private static Message filled(Message.Builder message, Generator values) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated()) {
                message.setField(field, values.list(0, 3, () -> value(message, field, values)));
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE || values.nextBoolean()) {
                message.setField(field, value(message, field, values));
            }
        }
        return message.build();
    }

    private static Object value(Message.Builder message, FieldDescriptor field, Generator values) {
        return switch (field.getJavaType()) {
            case MESSAGE -> filled(message.newBuilderForField(field), values);
            case STRING -> values.text("ab.é订", 0, 5);
            case ENUM -> values.pick(field.getEnumType().getValues());
            case BOOLEAN -> values.nextBoolean();
            case INT -> values.nextInt();
            case LONG -> values.nextLong();
            case DOUBLE -> values.nextDouble();
            case FLOAT, BYTE_STRING -> throw new AssertionError("no value for " + field);
        };
    }
}
