// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** A JSON string from UTF-8. A large one is decoded and escaped piece by piece; malformed bytes are replaced. Immutable. */
public record JsonText(ByteString utf8) implements JsonSerializable {

    /** Up to this size, one copy is cheaper than the buffers of a stream. */
    public static final int SMALL_BYTES = 16 << 10;

    /** The array is not copied and must not be changed. */
    public static JsonText of(byte[] utf8) {
        return new JsonText(UnsafeByteOperations.unsafeWrap(utf8));
    }

    @Override
    public void serialize(JsonGenerator json, SerializerProvider unused) throws IOException {
        if (utf8.size() <= SMALL_BYTES) {
            json.writeString(utf8.toStringUtf8());
        } else {
            json.writeString(new InputStreamReader(utf8.newInput(), StandardCharsets.UTF_8), -1);
        }
    }

    @Override
    public void serializeWithType(JsonGenerator json, SerializerProvider provider, TypeSerializer type)
            throws IOException {
        serialize(json, provider);
    }
}
