// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.xml.XmlEscapers;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Json;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The encodings of a document, which is a tree of maps, iterables and plain values in the form of Eureka's JSON. Thread:
 * any.
 */
enum EurekaFormat {
    JSON("application/json", "overriddenStatus", ","),
    XML("application/xml", "overriddenstatus", "");

    final String contentType;

    /** The one field that the two formats spell differently. */
    final String overrideField;

    /** What stands between two elements of a list. */
    final String separator;

    /** What stands before and after some elements. */
    record Frame(String start, String end) {}

    EurekaFormat(String contentType, String overrideField, String separator) {
        this.contentType = contentType;
        this.overrideField = overrideField;
        this.separator = separator;
    }

    /** As in Eureka, a client gets XML unless it asks for JSON. */
    static EurekaFormat acceptedBy(Exchange exchange) {
        return Objects.requireNonNullElse(exchange.header("Accept"), "").contains("json") ? JSON : XML;
    }

    /** The name that a metadata key has in a document. */
    String key(String metadataKey) {
        return this == JSON ? metadataKey : XmlNames.encode(metadataKey);
    }

    /** The frame of the applications of a list. */
    Frame list(String hash) {
        // The Python client ignores a delta with the version of its last one, which may have come from any member.
        int version = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        return this == JSON
                ? new Frame(
                        "{\"applications\":{\"versions__delta\":\"" + version + "\",\"apps__hashcode\":\"" + hash
                                + "\",\"application\":[",
                        "]}}")
                : new Frame(
                        "<applications><versions__delta>" + version + "</versions__delta><apps__hashcode>" + hash
                                + "</apps__hashcode>",
                        "</applications>");
    }

    /** The frame of a document that is one application. */
    Frame single() {
        return this == JSON ? new Frame("{\"application\":", "}") : new Frame("", "");
    }

    /** The frame of the instances of an application. */
    Frame application(String name) {
        return this == JSON
                ? new Frame(
                        "{\"name\":" + new String(Json.bytes(name), StandardCharsets.UTF_8) + ",\"instance\":[", "]}")
                : new Frame(
                        "<application><name>" + XmlEscapers.xmlContentEscaper().escape(name) + "</name>",
                        "</application>");
    }

    byte[] bytes(Map<String, ?> document) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(document, bytes);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /** Consecutive elements of a field, as they stand in a document. */
    byte[] elements(String field, Collection<?> elements) {
        if (this == XML) {
            return bytes(Map.of(field, elements));
        }
        byte[] array = Json.bytes(elements);
        return Arrays.copyOfRange(array, 1, array.length - 1);
    }

    /** Writes a document and leaves the stream open. */
    private void write(Map<String, ?> document, OutputStream target) throws IOException {
        if (this == JSON) {
            Json.write(document, target);
            return;
        }
        Writer xml = new BufferedWriter(new OutputStreamWriter(target, StandardCharsets.UTF_8));
        writeContent(document, xml);
        xml.flush();
    }

    private static void writeContent(Object content, Writer xml) throws IOException {
        if (!(content instanceof Map<?, ?> fields)) {
            xml.write(XmlEscapers.xmlContentEscaper().escape(content.toString()));
            return;
        }
        for (Map.Entry<?, ?> field : fields.entrySet()) {
            String name = field.getKey().toString();
            if (name.equals("$")) {
                writeContent(field.getValue(), xml);
            } else if (field.getValue() instanceof Iterable<?> elements) {
                for (Object each : elements) {
                    writeElement(name, each, xml);
                }
            } else if (!name.startsWith("@")) {
                writeElement(name, field.getValue(), xml);
            }
        }
    }

    private static void writeElement(String name, Object content, Writer xml) throws IOException {
        xml.append('<').append(name);
        if (content instanceof Map<?, ?> fields) {
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                String key = field.getKey().toString();
                if (key.startsWith("@")) {
                    String value = XmlEscapers.xmlAttributeEscaper()
                            .escape(field.getValue().toString());
                    xml.append(' ')
                            .append(key, 1, key.length())
                            .append("=\"")
                            .append(value)
                            .append('"');
                }
            }
        }
        xml.append('>');
        writeContent(content, xml);
        xml.append("</").append(name).append('>');
    }
}
