// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads JSON as tolerantly as Nacos does: unknown fields are skipped, null means that a value is absent, and numbers
 * and booleans may be texts. A value that cannot be read this way is an {@link IOException}. Used by one thread.
 */
public final class JsonReader {

    /** Reads the fields of an object. */
    @FunctionalInterface
    public interface Fields {
        /** Reads the value of a field with one call to the reader; {@link #skip} if the field is unknown. */
        void read(String name, JsonReader json) throws IOException;
    }

    /** Reads one element of an array with one call to the reader. */
    @FunctionalInterface
    public interface Element {
        void read(JsonReader json) throws IOException;
    }

    /** More entries than any allowed metadata has. */
    private static final int MAX_ENTRIES = 10_000;

    /** Longer than usual requests. */
    private static final int MAX_SHARED_LENGTH = 1_024;

    /** The time to fill a table of names grows with the square of their length. */
    private static final int MAX_TABLE_LENGTH = 64 << 10;

    /** The elements of all arrays and maps of a request. Each needs up to 200 bytes, so they fit into a fifth of the heap. */
    private static final long MAX_ELEMENTS =
            Math.max(150_000, Runtime.getRuntime().maxMemory() >> 10);

    private final JsonParser parser;
    private int elements;

    private JsonReader(JsonParser parser) {
        this.parser = parser;
    }

    /** Reads an object, encoded in UTF-8. */
    public static void read(byte[] utf8, Fields fields) throws IOException {
        read(NacosJson.FACTORY, utf8, fields);
    }

    /** Reads an object that may contain the content of a configuration. */
    public static void readContents(byte[] utf8, Fields fields) throws IOException {
        read(NacosJson.CONTENTS, utf8, fields);
    }

    private static void read(JsonFactory factory, byte[] utf8, Fields fields) throws IOException {
        try (JsonParser parser = parser(factory, utf8)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("Invalid request");
            }
            new JsonReader(parser).fields(fields);
        }
    }

    /** Reads a text that contains one value and nothing else. */
    public static void read(String text, Element value) throws IOException {
        try (JsonParser parser = forLength(NacosJson.FACTORY, text.length()).createParser(text)) {
            JsonToken first = parser.nextToken();
            if (first == null || first == JsonToken.VALUE_NULL) {
                throw new IOException("no value");
            }
            value.read(new JsonReader(parser));
            if (parser.nextToken() != null) {
                throw new IOException("more than one value");
            }
        }
    }

    private static JsonParser parser(JsonFactory shared, byte[] utf8) throws IOException {
        // Without its table of names, the factory would replace malformed bytes; this decoder rejects them.
        return utf8.length > MAX_TABLE_LENGTH
                ? forLength(shared, utf8.length)
                        .createParser(new InputStreamReader(
                                new ByteArrayInputStream(utf8), StandardCharsets.UTF_8.newDecoder()))
                : forLength(shared, utf8.length).createParser(utf8);
    }

    /** A factory keeps thousands of field names in a table, so a request with room for long ones gets a factory of its own. */
    private static JsonFactory forLength(JsonFactory shared, int length) {
        if (length > MAX_TABLE_LENGTH) {
            return shared.rebuild()
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .build();
        }
        return length > MAX_SHARED_LENGTH ? shared.copy() : shared;
    }

    /** The error message for the client that has sent malformed JSON. */
    public static String problem(IOException failure) {
        String message =
                failure instanceof JsonProcessingException json ? json.getOriginalMessage() : failure.getMessage();
        return message == null ? "Invalid request" : message;
    }

    private void fields(Fields fields) throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            fields.read(name, this);
        }
    }

    /** Reads an object; null counts as an empty one. */
    public void object(Fields fields) throws IOException {
        if (starts(JsonToken.START_OBJECT, "an object")) {
            fields(fields);
        }
    }

    /** Reads an array; null counts as an empty one. */
    public void array(Element element) throws IOException {
        if (starts(JsonToken.START_ARRAY, "an array")) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                countElement();
                element.read(this);
            }
        }
    }

    private void countElement() throws IOException {
        if (++elements > MAX_ELEMENTS) {
            throw new IOException("too many elements (expected: at most " + MAX_ELEMENTS + " in all lists and maps)");
        }
    }

    /** Reads one value. */
    @FunctionalInterface
    public interface Value<T> {
        T read(JsonReader json) throws IOException;
    }

    /** Reads an array. A longer one is refused before it is read completely. */
    public <T> List<T> list(int maxElements, Value<T> element) throws IOException {
        List<T> all = new ArrayList<>();
        array(json -> {
            if (all.size() >= maxElements) {
                throw new IOException("a list is too long (expected: at most " + maxElements + " elements)");
            }
            all.add(element.read(json));
        });
        return all;
    }

    private boolean starts(JsonToken token, String expected) throws IOException {
        if (parser.currentToken() != token && parser.currentToken() != JsonToken.VALUE_NULL) {
            throw unexpected(expected);
        }
        return parser.currentToken() == token;
    }

    public void skip() throws IOException {
        parser.skipChildren();
    }

    public boolean isNull() {
        return parser.currentToken() == JsonToken.VALUE_NULL;
    }

    /** A text; empty if absent. */
    public String text() throws IOException {
        return scalar("a string");
    }

    /** A value of any kind: a text as it is, everything else as JSON. */
    public String anything() throws IOException {
        return parser.currentToken().isScalarValue() ? text() : NacosJson.copy(parser);
    }

    public int integer(int defaultValue) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NUMBER_INT) && parser.getNumberType() == JsonParser.NumberType.INT) {
            return parser.getIntValue();
        }
        String text = scalar("a number");
        if (text.isEmpty()) {
            return defaultValue;
        }
        double number = number(text);
        if (number < Integer.MIN_VALUE || number > Integer.MAX_VALUE) {
            throw unexpected("a 32-bit integer");
        }
        return (int) number;
    }

    public long wholeNumber(long defaultValue) throws IOException {
        String text = scalar("a number");
        try {
            return text.isEmpty() ? defaultValue : Long.parseLong(text);
        } catch (NumberFormatException notANumber) {
            throw unexpected("a whole number");
        }
    }

    public double decimal(double defaultValue) throws IOException {
        String text = scalar("a number");
        return text.isEmpty() ? defaultValue : number(text);
    }

    private double number(String text) throws IOException {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException notANumber) {
            throw unexpected("a number");
        }
    }

    public boolean bool(boolean defaultValue) throws IOException {
        String text = scalar("true or false");
        return switch (text) {
            case "" -> defaultValue;
            case "true" -> true;
            case "false" -> false;
            default -> throw unexpected("true or false");
        };
    }

    /** An object whose values are texts, without the entries that are null. */
    public Map<String, String> texts() throws IOException {
        Map<String, String> texts = new HashMap<>(4);
        object((name, json) -> {
            if (texts.size() == MAX_ENTRIES) {
                throw new IOException("more than " + MAX_ENTRIES + " entries");
            }
            countElement();
            boolean isPresent = !json.isNull();
            String text = json.text();
            if (isPresent) {
                texts.put(name, text);
            }
        });
        return texts;
    }

    private String scalar(String expected) throws IOException {
        JsonToken token = parser.currentToken();
        if (!token.isScalarValue()) {
            throw unexpected(expected);
        }
        return token == JsonToken.VALUE_NULL ? "" : parser.getText();
    }

    private IOException unexpected(String expected) throws IOException {
        return new JsonParseException(
                parser, "field '" + parser.currentName() + "' is not readable (expected: " + expected + ")");
    }
}
