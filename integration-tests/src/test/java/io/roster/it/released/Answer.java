// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The answer to a request.
 *
 * @param status the status code of HTTP or gRPC
 * @param body a text if it is not JSON
 */
record Answer(String status, JsonNode body) {

    private static final JsonMapper JSON = new JsonMapper();

    /** Texts such as "ok", which programs compare. Longer ones are for people. */
    private static final String WORD = "[A-Za-z]{1,16}";

    private static final Pattern METRIC = Pattern.compile("(?m)^# TYPE (\\S+) ");

    /** Fields that differ each time. */
    private static final String CHANGING =
            "(?i).*(lastRef|checkFails|checksum|digest|epoch|healthy|health$|protected|restored|revision|since|silen|stamp|timedOut).*";

    static Answer of(String status, String body) {
        try {
            JsonNode json = JSON.readTree(body);
            return new Answer(status, json.isContainerNode() ? json : new TextNode(body));
        } catch (JsonProcessingException text) {
            return new Answer(status, new TextNode(body));
        }
    }

    boolean isSuccess() {
        return status.matches("OK|200|204");
    }

    /** The status, and the names of all fields or metrics, or the one word of the body. Codes have their value. */
    Set<String> form() {
        Set<String> form = new TreeSet<>(Set.of(status));
        if (body.isContainerNode()) {
            values().forEach((name, values) ->
                    form.add(name.matches("(.*\\.)?code") ? name + '=' + String.join(",", values) : name));
            // The overview has its first sample only after some seconds. ReleasedMessagesTest checks these names.
            form.removeIf(name -> name.startsWith("samples[]"));
            // A coded text is a sentence for people. Which one it is may depend on a probe that is still running.
            form.removeIf(name -> name.matches("(.*\\.)?coded[A-Z]\\w*\\..*"));
        } else if (body.textValue().matches(WORD)) {
            form.add(body.textValue());
        } else {
            METRIC.matcher(body.textValue()).results().forEach(metric -> form.add(metric.group(1)));
            // It appears only after the first garbage collection.
            form.remove("jvm_memory_pool_allocated_bytes_total");
        }
        return form;
    }

    /** The values of all fields. Elements of a list that have the same field are together, in order. */
    Map<String, Set<String>> values() {
        Map<String, Set<String>> values = new TreeMap<>();
        collect("", body, values);
        return values;
    }

    /** The values that are the same whenever the same data is read. */
    Map<String, Set<String>> storedValues() {
        Map<String, Set<String>> values = values();
        values.keySet().removeIf(name -> name.matches(CHANGING));
        return values;
    }

    private static void collect(String path, JsonNode node, Map<String, Set<String>> values) {
        if (!path.isEmpty()) {
            Set<String> known = values.computeIfAbsent(path, first -> new TreeSet<>());
            if (node.isValueNode()) {
                known.add(node.asText());
            }
        }
        if (node.isArray()) {
            node.forEach(element -> collect(path + "[]", element, values));
        }
        node.properties().forEach(field -> {
            String name = field.getKey().replace(' ', '_');
            collect(path.isEmpty() ? name : path + '.' + name, field.getValue(), values);
        });
    }
}
