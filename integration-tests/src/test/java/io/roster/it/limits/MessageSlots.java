// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the fields of a request in its descriptor, nested ones included. */
final class MessageSlots {

    /** Parsers keep the fields that they do not know. */
    private static final Filler UNKNOWN_FIELDS =
            Filler.numbered("unknown fields", i -> field(1_000 + i, ByteString.EMPTY));

    private static final int GROUP = 999 << 3;

    private static final Filler UNKNOWN_GROUP = new Filler(
            "an unknown group",
            bytes -> varint(GROUP | WireFormat.WIRETYPE_START_GROUP)
                    .concat(UNKNOWN_FIELDS.of(bytes))
                    .concat(varint(GROUP | WireFormat.WIRETYPE_END_GROUP)));

    /** The entries of maps, by the numbers of their fields. */
    private static final Map<Integer, Filler> ENTRIES = new ConcurrentHashMap<>();

    private MessageSlots() {}

    /** All that a message has beside its fields. */
    static Slot unknownFields(ByteString valid) {
        return Slot.ROOT.child("(unknown)", valid::concat).filled(List.of(UNKNOWN_FIELDS, UNKNOWN_GROUP));
    }

    /** The slots in the binary format. */
    static List<Slot> binary(Descriptor type, Slot parent) {
        List<Slot> slots = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            int number = field.getNumber();
            Slot all = parent.child(field.getName(), ValidValues.around(field).toByteString()::concat);
            Slot one = all.child("", value -> field(number, value));
            if (field.isRepeated()) {
                slots.add(all.filled(List.of(elements(field))));
            }
            if (field.isMapField() && field.getName().equals("metadata")) {
                for (String key : StringConstants.METADATA_KEYS) {
                    slots.add(one.child(
                                    key, value -> field(1, copyFromUtf8(key)).concat(field(2, value)))
                            .sampled(List.of(Filler.COMMAS)));
                }
            }
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                slots.addAll(binary(field.getMessageType(), one));
            } else if (isString(field) || field.isPackable()) {
                slots.add(one.filled(Filler.STRINGS));
            }
        }
        return slots;
    }

    private static Filler elements(FieldDescriptor field) {
        if (field.isMapField()) {
            return ENTRIES.computeIfAbsent(
                    field.getNumber(),
                    number -> Filler.numbered(
                            "entries", i -> field(number, field(1, copyFromUtf8(Integer.toString(i))))));
        }
        return Filler.repeating("elements", field(field.getNumber(), copyFromUtf8(isString(field) ? "1" : "")));
    }

    /** The slots in JSON, where numbers can be large, too. */
    static List<Slot> json(Descriptor type, Slot parent) throws IOException {
        List<Slot> slots = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            Slot all = parent.member(json(ValidValues.around(field)), field.getJsonName());
            Slot one = field.isRepeated() ? all.element() : all;
            if (field.isRepeated()) {
                slots.add(all.filled(field.isMapField() ? List.of(Filler.JSON_OBJECT) : Filler.JSON_ARRAYS));
            }
            if (field.isMapField()) {
                slots.add(all.member("{}", "value").filled(Filler.JSON_STRINGS));
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                slots.addAll(json(field.getMessageType(), one));
            } else {
                slots.add(one.filled(isString(field) ? Filler.JSON_STRINGS : Filler.JSON_NUMBERS));
            }
        }
        return slots;
    }

    static String json(Message message) throws IOException {
        return JsonFormat.printer().omittingInsignificantWhitespace().print(message);
    }

    private static boolean isString(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.STRING || field.getType() == FieldDescriptor.Type.BYTES;
    }

    /** Encodes a field with a length, without copying its value. */
    static ByteString field(int number, ByteString value) {
        return varint(number << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)
                .concat(varint(value.size()))
                .concat(value);
    }

    private static ByteString varint(int value) {
        byte[] bytes = new byte[5];
        int length = 0;
        int rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            bytes[length++] = (byte) (rest | 0x80);
        }
        bytes[length] = (byte) rest;
        return ByteString.copyFrom(bytes, 0, length + 1);
    }
}
