// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.xml.XmlEscapers;
import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads and writes Eureka's documents without the server's code. */
final class Documents {

    static final JsonMapper JSON = new JsonMapper();

    private static final XMLInputFactory XML = XMLInputFactory.newDefaultFactory();

    private Documents() {}

    /** Each value of a document in either format by its path. Applications and instances have their names in the path. */
    static SortedMap<String, String> values(String document) {
        SortedMap<String, String> values = new TreeMap<>();
        try {
            add(
                    "",
                    document.startsWith("{")
                            ? JSON.readTree(document)
                            : content(XML.createXMLStreamReader(new StringReader(document))),
                    values);
        } catch (IOException | XMLStreamException malformed) {
            throw new AssertionError(document, malformed);
        }
        return values;
    }

    static String toXml(String name, JsonNode node) {
        StringBuilder attributes = new StringBuilder();
        StringBuilder content =
                new StringBuilder(XmlEscapers.xmlContentEscaper().escape(node.asText()));
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            String key = field.getKey();
            if (key.startsWith("@")) {
                attributes
                        .append(' ')
                        .append(key.substring(1))
                        .append("=\"")
                        .append(field.getValue().asText())
                        .append('"');
            } else {
                content.append(
                        key.equals("$") ? field.getValue().asText() : toXml(key.replace("_", "__"), field.getValue()));
            }
        }
        return "<" + name + attributes + '>' + content + "</" + name + '>';
    }

    /** The ID by which clients know an instance. */
    static String idOf(JsonNode instance) {
        return instance.path("instanceId")
                .asText(instance.at("/dataCenterInfo/metadata/instance-id")
                        .asText(instance.path("hostName").asText()));
    }

    private static void add(String path, JsonNode node, SortedMap<String, String> values) {
        if (node.isArray()) {
            for (JsonNode each : node) {
                String element = path
                        + '['
                        + (each.has("hostName") ? idOf(each) : each.path("name").asText())
                        + ']';
                values.merge(element + "/times", "I", String::concat);
                add(element, each, values);
            }
        } else if (node.isObject()) {
            node.properties().forEach(field -> add(path + '/' + field.getKey(), field.getValue(), values));
        } else if (!node.asText().isEmpty()) {
            values.put(path, node.toString());
        }
    }

    private static JsonNode content(XMLStreamReader reader) throws XMLStreamException {
        ObjectNode node = JSON.createObjectNode();
        for (int i = 0; reader.isStartElement() && i < reader.getAttributeCount(); i++) {
            node.put('@' + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
        }
        StringBuilder text = new StringBuilder();
        while (reader.hasNext() && reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.isCharacters()) {
                text.append(reader.getText());
            } else if (reader.isStartElement()
                    && Set.of("application", "instance").contains(reader.getLocalName())) {
                node.withArrayProperty(reader.getLocalName()).add(content(reader));
            } else if (reader.isStartElement()) {
                node.set(reader.getLocalName(), content(reader));
            }
        }
        return node.isEmpty()
                ? TextNode.valueOf(text.toString().strip())
                : node.put("$", text.toString().strip());
    }
}
