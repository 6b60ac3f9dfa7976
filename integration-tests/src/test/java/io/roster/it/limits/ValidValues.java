// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import com.google.common.primitives.Longs;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Values that pass the checks of all APIs, so that a request reaches the code that reads its large field. */
final class ValidValues {

    /** By the name of a parameter, or of a field in JSON. The service, instance and configuration exist. */
    static final Map<String, String> BY_NAME = byName(Map.ofEntries(
            Map.entry("public", "namespace namespaceId tenant"),
            Map.entry("DEFAULT_GROUP", "group groupName"),
            Map.entry("orders", "name serviceName service dataId id clientId content entry value"),
            Map.entry("shop", "customNamespaceId namespaceName namespaceShowName logger logName role user username"),
            Map.entry("a-long-secret", "password oldPassword newPassword"),
            Map.entry("127.0.0.1", "ip addresses caller"),
            Map.entry("1", "port pageNo pageSize protocolVersion timeoutMs nid ids count"),
            Map.entry("0123456789abcdef", "client"),
            Map.entry("DEFAULT", "clusterName"),
            Map.entry("INFO", "level logLevel"),
            Map.entry("true", "healthy enabled subscribe"),
            Map.entry("a=b", "metadata"),
            Map.entry("r", "action"),
            Map.entry("public:*:*", "resource"),
            Map.entry("public>>*>>*", "groupKeyPattern"),
            Map.entry("WATCH", "watchType"),
            Map.entry("type.googleapis.com/envoy.config.cluster.v3.Cluster", "typeUrl"),
            Map.entry("resource", "resourceNames resourceNamesSubscribe")));

    private ValidValues() {}

    private static Map<String, String> byName(Map<String, String> namesByValue) {
        Map<String, String> values = new TreeMap<>();
        namesByValue.forEach((value, names) -> Stream.of(names.split(" ")).forEach(name -> values.put(name, value)));
        return values;
    }

    /** All values but one as a form or a query. */
    static String formWithout(String name) {
        return BY_NAME.entrySet().stream()
                .filter(each -> !each.getKey().equals(name))
                .map(each -> each.getKey() + '=' + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
    }

    /** A message with the known values and with all nested messages; of alternatives it has the first. */
    static Message message(Descriptor type) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            boolean isAlternative =
                    field.getRealContainingOneof() != null && message.hasOneof(field.getRealContainingOneof());
            // A rollout rejects a publication that has a rule.
            Object value =
                    isAlternative || field.isMapField() || field.getName().equals("rule") ? null : value(field);
            if (value != null) {
                message.setField(field, field.isRepeated() ? List.of(value) : value);
            }
        }
        return message.build();
    }

    /** The message around one field: a rule and the name of its gray version need each other. */
    static Message around(FieldDescriptor field) {
        Descriptor type = field.getContainingType();
        Message.Builder message = message(type).toBuilder();
        FieldDescriptor gray = type.findFieldByName("gray");
        FieldDescriptor rule = type.findFieldByName("rule");
        if (gray != null && rule != null && (field.equals(gray) || field.equals(rule))) {
            message.setField(gray, "beta").setField(rule, message(rule.getMessageType()));
        }
        if (field.getRealContainingOneof() != null) {
            message.clearOneof(field.getRealContainingOneof());
        }
        return message.clearField(field).build();
    }

    private static @Nullable Object value(FieldDescriptor field) {
        String known = BY_NAME.get(field.getJsonName());
        return switch (field.getJavaType()) {
            case MESSAGE -> message(field.getMessageType());
            case ENUM -> field.getEnumType().findValueByNumber(1);
            case STRING -> known;
            case INT -> known == null ? null : Integer.valueOf(known);
            // The known value of a map is a string, but a map may have numbers.
            case LONG -> known == null ? null : Longs.tryParse(known);
            case BOOLEAN -> known == null ? null : Boolean.valueOf(known);
            default -> null;
        };
    }
}
