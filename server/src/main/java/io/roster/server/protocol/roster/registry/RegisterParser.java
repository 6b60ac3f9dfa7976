// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.roster.proto.v1.AckLevel;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.admin.api.InstanceFields;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses a registration without protobuf's builders, which would be a third of all that it allocates. It reads only
 * what encoders usually write: known fields in the order of their numbers. Everything else, errors included, is left to
 * the generated parser. An object serves one call of {@link #parse}.
 */
final class RegisterParser {

    private static final int VARINT = WireFormat.WIRETYPE_VARINT;
    private static final int FIXED64 = WireFormat.WIRETYPE_FIXED64;
    private static final int LENGTH = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private static final int ENTRY_KEY = 1;
    private static final int ENTRY_VALUE = 2;

    private final CodedInputStream input;

    /** A tag that was read, but whose value was not; otherwise 0. */
    private int tag;

    private boolean isUnusual;

    private RegisterParser(byte[] message) {
        input = CodedInputStream.newInstance(message);
    }

    /** Returns null unless the bytes are a usual {@link ClientMessage} with a {@link Register}. */
    static InboundMessage.@Nullable RegisterFields parse(byte[] message) {
        try {
            return new RegisterParser(message).message();
        } catch (IOException malformed) {
            return null;
        }
    }

    private InboundMessage.@Nullable RegisterFields message() throws IOException {
        long requestId = has(ClientMessage.REQUEST_ID_FIELD_NUMBER, VARINT) ? input.readUInt64() : 0;
        if (!has(ClientMessage.REGISTER_FIELD_NUMBER, LENGTH)) {
            return null;
        }
        int messageLimit = enter();
        if (!has(Register.SERVICE_FIELD_NUMBER, LENGTH)) {
            return null;
        }
        int registerLimit = enter();
        String namespace = string(ServiceRef.NAMESPACE_FIELD_NUMBER);
        String group = string(ServiceRef.GROUP_FIELD_NUMBER);
        String name = string(ServiceRef.NAME_FIELD_NUMBER);
        leave(registerLimit);
        List<InstanceFields> instances = new ArrayList<>(1);
        while (has(Register.INSTANCES_FIELD_NUMBER, LENGTH)) {
            instances.add(instance());
        }
        AckLevel level = AckLevel.forNumber(has(Register.ACK_LEVEL_FIELD_NUMBER, VARINT) ? input.readEnum() : 0);
        boolean isRepeated = bool(Register.REPEATED_FIELD_NUMBER, false);
        long requestKey = has(Register.REQUEST_KEY_FIELD_NUMBER, FIXED64) ? input.readFixed64() : 0;
        leave(messageLimit);
        return isUnusual || level == null || !input.isAtEnd()
                ? null
                : new InboundMessage.RegisterFields(
                        requestId, namespace, group, name, instances, level, isRepeated, requestKey);
    }

    private InstanceFields instance() throws IOException {
        int outer = enter();
        InstanceFields instance = new InstanceFields(
                string(Instance.IP_FIELD_NUMBER),
                has(Instance.PORT_FIELD_NUMBER, VARINT) ? input.readInt32() : 0,
                string(Instance.CLUSTER_FIELD_NUMBER),
                has(Instance.WEIGHT_FIELD_NUMBER, FIXED64) ? input.readDouble() : 1,
                bool(Instance.ENABLED_FIELD_NUMBER, true),
                bool(Instance.HEALTHY_FIELD_NUMBER, true),
                !bool(Instance.EPHEMERAL_FIELD_NUMBER, true),
                metadata());
        leave(outer);
        return instance;
    }

    private Map<String, String> metadata() throws IOException {
        Map<String, String> metadata = Map.of();
        for (int count = 0; has(Instance.METADATA_FIELD_NUMBER, LENGTH); count++) {
            int outer = enter();
            String key = string(ENTRY_KEY);
            String value = string(ENTRY_VALUE);
            leave(outer);
            if (count == 0) {
                metadata = Map.of(key, value);
            } else {
                metadata = count == 1 ? new LinkedHashMap<>(metadata) : metadata;
                metadata.put(key, value);
            }
        }
        return metadata;
    }

    private String string(int field) throws IOException {
        return has(field, LENGTH) ? input.readStringRequireUtf8() : "";
    }

    private boolean bool(int field, boolean ifAbsent) throws IOException {
        return has(field, VARINT) ? input.readBool() : ifAbsent;
    }

    /** Whether this field comes next. The caller must then read its value. */
    private boolean has(int field, int wireType) throws IOException {
        if (isUnusual) {
            return false;
        }
        int next = tag == 0 ? input.readTag() : tag;
        boolean isNext = WireFormat.getTagFieldNumber(next) == field && WireFormat.getTagWireType(next) == wireType;
        tag = isNext ? 0 : next;
        return isNext;
    }

    /** Begins a nested message, and returns the limit for {@link #leave}. */
    private int enter() throws IOException {
        return input.pushLimit(input.readRawVarint32());
    }

    private void leave(int outerLimit) {
        isUnusual |= tag != 0 || input.getBytesUntilLimit() != 0;
        input.popLimit(outerLimit);
    }
}
