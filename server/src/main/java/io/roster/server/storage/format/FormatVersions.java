// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.roster.proto.storage.v1.Durable;
import io.roster.proto.storage.v1.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * The versions of what the server stores. Each command and each file carries the lowest version that has all of its fields, so
 * an earlier server refuses only what it cannot apply. A field declares its version with the option {@code since}
 * of snapshot.proto. Immutable.
 */
public final class FormatVersions {

    /** The version of the previous release. Members of older ones are rejected, so a cluster can always apply it. */
    public static final int OLDEST_MEMBER = 8;

    /** The version of this release, and of each field that it adds. Members tell each other's release by it. */
    private static final int NEWEST = 9;

    private static final int FIRST = 1;

    /** The versions that this server knows. */
    public static final FormatVersions KNOWN =
            new FormatVersions(field -> field.getOptions().getExtension(Snapshot.since));

    /** The fields that are newer than the first version. Reading their options for each command would be slower. */
    private final Map<FieldDescriptor, Integer> versions = new HashMap<>();

    /**
     * By type, the fields that are newer or can contain a newer one. Each command is searched for them. Types without such
     * fields are left out.
     */
    private final Map<Descriptor, List<FieldDescriptor>> newerFields = new HashMap<>();

    /** The start of the server waits for this, and streams are slow in their first run. */
    FormatVersions(ToIntFunction<FieldDescriptor> since) {
        Set<FieldDescriptor> others = new LinkedHashSet<>();
        addFields(Snapshot.getDescriptor().getMessageTypes(), others);
        addFields(Durable.getDescriptor().getMessageTypes(), others);
        for (FieldDescriptor field : others) {
            int version = since.applyAsInt(field);
            if (version > FIRST) {
                versions.put(field, version);
            }
        }
        // Each round finds the fields that contain those of the round before.
        int before;
        do {
            before = others.size();
            for (FieldDescriptor field : List.copyOf(others)) {
                if (versions.containsKey(field) || canContainNewer(field)) {
                    newerFields
                            .computeIfAbsent(field.getContainingType(), type -> new ArrayList<>())
                            .add(field);
                    others.remove(field);
                }
            }
        } while (others.size() < before);
    }

    private static void addFields(List<Descriptor> types, Set<FieldDescriptor> fields) {
        for (Descriptor type : types) {
            fields.addAll(type.getFields());
            addFields(type.getNestedTypes(), fields);
        }
    }

    private boolean canContainNewer(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && newerFields.containsKey(field.getMessageType());
    }

    /**
     * The newest version. A feature must not compare the cluster version with it, because the next release raises it.
     * It asks for the fixed version that brought its field: {@link #of(FieldDescriptor)}.
     */
    public int newest() {
        return NEWEST;
    }

    /** The version that brought a field. */
    public int of(FieldDescriptor field) {
        return versions.getOrDefault(field, FIRST);
    }

    /** The lowest version that has all fields of a message. */
    public int of(MessageOrBuilder message) {
        int version = FIRST;
        for (FieldDescriptor field : newerFields.getOrDefault(message.getDescriptorForType(), List.of())) {
            if (field.isRepeated() ? message.getRepeatedFieldCount(field) == 0 : !message.hasField(field)) {
                continue;
            }
            version = Math.max(version, of(field));
            if (canContainNewer(field)) {
                for (Object part : values(Map.entry(field, message.getField(field)))) {
                    version = Math.max(version, of((Message) part));
                }
            }
        }
        return version;
    }

    private static List<?> values(Map.Entry<FieldDescriptor, Object> field) {
        return field.getValue() instanceof List<?> all ? all : List.of(field.getValue());
    }

    /** Whether this server knows all fields of a message. Takes longer than reading it. */
    public static boolean isKnown(Message message) {
        return message.getUnknownFields().asMap().isEmpty()
                && message.getAllFields().entrySet().stream()
                        .flatMap(field -> values(field).stream())
                        .allMatch(value -> !(value instanceof Message part) || isKnown(part));
    }
}
