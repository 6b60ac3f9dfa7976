// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.roster.server.files.TextBytes;
import io.roster.server.security.authentication.JsonProblem;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.util.Locale;
import java.util.Objects;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Parses the body of a registration. XML gives the same tree as Eureka's JSON, in which an attribute begins with {@code @}
 * and the text beside attributes is named {@code $}. Thread: any.
 */
final class RegistrationParser {

    /** A registration has about 1.5 KB. */
    private static final int MAX_BYTES = 64 << 10;

    private static final String GROUP = "appGroupName";
    private static final int MAX_DEPTH = 8;

    /** The depth of the values of the metadata. */
    private static final int FIELD_DEPTH = 3;

    /** The memory of a tree for each byte of its source, at most. */
    private static final int TREE_BYTES = 32;

    /** A table of names would keep what clients have sent. */
    private static final JsonMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .build())
            .build();

    private RegistrationParser() {}

    /** The fields of the instance. */
    static JsonNode parse(Exchange exchange) {
        byte[] body = exchange.takeBody();
        if (body.length > MAX_BYTES) {
            throw HttpError.of(413, "The registration is too large. It may have at most " + MAX_BYTES + " bytes.");
        }
        exchange.reserve((long) TREE_BYTES * body.length);
        boolean isXml = Objects.requireNonNullElse(exchange.header("Content-Type"), "")
                .toLowerCase(Locale.ROOT)
                .contains("xml");
        try {
            JsonNode instance = (isXml ? xml(body) : json(body)).path("instance");
            if (instance instanceof ObjectNode fields) {
                // Eureka does this only for JSON.
                return !isXml && fields.hasNonNull(GROUP)
                        ? fields.put(
                                GROUP, EurekaNames.folded(fields.path(GROUP).asText()))
                        : fields;
            }
        } catch (JsonProcessingException malformed) {
            JsonProblem problem = JsonProblem.of(malformed, "an object with an instance");
            throw HttpError.invalid(
                    "The registration " + problem.problem() + " (expected: " + problem.expected() + ").");
        } catch (CharacterCodingException malformed) {
            throw HttpError.invalid("The registration is not UTF-8 text.");
        } catch (IOException | XMLStreamException malformed) {
            throw HttpError.invalid("The registration is malformed: "
                    + Text.shown(String.valueOf(malformed.getMessage()).replace('\n', ' ')));
        } catch (RuntimeException unexplained) {
            // The JDK's parser lacks the messages of some errors, and fails while it looks for them.
            throw HttpError.invalid("The registration is malformed.");
        }
        throw HttpError.invalid("The body has no instance. Send one as application/json or application/xml.");
    }

    private static JsonNode json(byte[] body) throws IOException {
        try (JsonParser parser = JSON.createParser(body)) {
            return parser.nextToken() == null ? JSON.missingNode() : value(parser, 0);
        }
    }

    /** A number becomes a string, so that the version 1.10 does not turn into 1.1. Deeper values are not fields. */
    private static JsonNode value(JsonParser parser, int depth) throws IOException {
        if (parser.currentToken().isNumeric()) {
            return TextNode.valueOf(parser.getText());
        } else if (!parser.isExpectedStartObjectToken() || depth == FIELD_DEPTH) {
            return JSON.readTree(parser);
        }
        ObjectNode node = JSON.createObjectNode();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            node.set(name, name.equals("@enabled") ? JSON.readTree(parser) : value(parser, depth + 1));
        }
        return node;
    }

    private static JsonNode xml(byte[] body) throws IOException, XMLStreamException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        // Given bytes, the JDK's parser would print an encoding error to the server's standard error.
        XMLStreamReader reader = factory.createXMLStreamReader(new StringReader(TextBytes.decode(body)));
        reader.nextTag();
        return JSON.createObjectNode().set(reader.getLocalName(), element(reader, 1));
    }

    private static JsonNode element(XMLStreamReader reader, int depth) throws XMLStreamException {
        if (depth > MAX_DEPTH) {
            throw new XMLStreamException("its elements are nested more than " + MAX_DEPTH + " deep");
        }
        ObjectNode node = JSON.createObjectNode();
        for (int i = 0; i < reader.getAttributeCount(); i++) {
            node.put('@' + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
        }
        StringBuilder text = new StringBuilder();
        while (reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.isStartElement()) {
                node.set(XmlNames.decode(reader.getLocalName()), element(reader, depth + 1));
            } else if (reader.isCharacters()) {
                text.append(reader.getText());
            }
        }
        if (node.isEmpty()) {
            return TextNode.valueOf(text.toString());
        }
        return text.toString().isBlank() ? node : node.put("$", text.toString().strip());
    }
}
