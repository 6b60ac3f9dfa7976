// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import io.roster.server.transport.http.BoundedBytes;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Parses and writes the JSON of all Nacos protocols. The size and depth of parsed JSON are limited. Thread: any. */
public final class NacosJson {

    /** Requests nest four levels deep; texts are names and metadata, whose keys are field names. */
    private static final StreamReadConstraints LIMITS = StreamReadConstraints.builder()
            .maxNestingDepth(16)
            .maxStringLength(64 << 10)
            .maxNameLength(8 << 10)
            .maxNumberLength(40)
            .build();

    /** The same for requests that contain a configuration. */
    private static final StreamReadConstraints LIMITS_OF_CONTENTS =
            LIMITS.rebuild().maxStringLength(11 << 20).build();

    /** Field names come from clients, so they are not interned: interned strings are never freed. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(LIMITS)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    static final JsonFactory CONTENTS = JsonFactory.builder()
            .streamReadConstraints(LIMITS_OF_CONTENTS)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private NacosJson() {}

    /** Writes the fields of one object. */
    @FunctionalInterface
    public interface Fields extends JsonSerializable {
        void write(JsonGenerator json) throws IOException;

        @Override
        default void serialize(JsonGenerator json, @Nullable SerializerProvider unused) throws IOException {
            json.writeStartObject();
            write(json);
            json.writeEndObject();
        }

        @Override
        default void serializeWithType(JsonGenerator json, SerializerProvider unused, TypeSerializer type)
                throws IOException {
            serialize(json, unused);
        }
    }

    /** An object, encoded in UTF-8. */
    public static byte[] object(Fields fields) {
        try (ByteArrayBuilder bytes = new ByteArrayBuilder();
                JsonGenerator json = FACTORY.createGenerator(bytes)) {
            fields.serialize(json, null);
            json.flush();
            return bytes.toByteArray();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The same for an object that grows with stored data; null if it exceeds the limit. */
    public static byte @Nullable [] objectUpTo(int maxBytes, Fields fields) {
        return BoundedBytes.encode(maxBytes, bytes -> {
            try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
                fields.serialize(json, null);
            }
        });
    }

    /** The object or array at which a parser is, as a text. */
    static String copy(JsonParser parser) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            json.copyCurrentStructure(parser);
        }
        return text.toString();
    }

    /** Escapes a text for use between quotes. */
    public static String escape(String text) {
        return new String(JsonStringEncoder.getInstance().quoteAsString(text));
    }
}
