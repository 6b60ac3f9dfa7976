// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The fields of one protobuf message that have the name of a {@link ConfigAttribute}. Immutable. */
public final class AttributeFields {

    private final Map<ConfigAttribute, FieldDescriptor> fields = new EnumMap<>(ConfigAttribute.class);

    /** For a message of the API, which may lack attributes that only Nacos has. */
    public AttributeFields(Descriptor message) {
        for (ConfigAttribute attribute : ConfigAttribute.ALL) {
            FieldDescriptor field = message.findFieldByName(attribute.field());
            if (field != null) {
                fields.put(attribute, field);
            }
        }
    }

    /** For a stored message, which must lose no attribute. */
    static AttributeFields all(Descriptor message) {
        AttributeFields found = new AttributeFields(message);
        if (found.fields.size() < ConfigAttribute.ALL.size()) {
            throw new IllegalStateException(message.getName() + " has fields only for " + found.fields.keySet());
        }
        return found;
    }

    /** The values in a message that describes a version. */
    public ConfigAttributes values(Message message) {
        return ConfigAttributes.of(attribute -> Objects.requireNonNullElse(value(message, attribute), ""));
    }

    /** The values in a message that asks for a change. */
    public ConfigAttributes.Patch patch(Message message) {
        return ConfigAttributes.Patch.of(attribute -> value(message, attribute));
    }

    /** Sets the fields of a new message. */
    public void write(Message.Builder message, Function<ConfigAttribute, @Nullable String> values) {
        fields.forEach((attribute, field) -> {
            String value = values.apply(attribute);
            if (value != null && (!value.isEmpty() || field.hasPresence())) {
                message.setField(field, value);
            }
        });
    }

    private @Nullable String value(Message message, ConfigAttribute attribute) {
        FieldDescriptor field = fields.get(attribute);
        return field == null || (field.hasPresence() && !message.hasField(field))
                ? null
                : (String) message.getField(field);
    }
}
