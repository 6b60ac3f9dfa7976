// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.common.base.Strings;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/** Converts between events and lines of JSON. Stateless; thread: any. */
final class AuditLines {

    private static final JsonFactory JSON = new JsonFactory();

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final String TIME_FIELD = "\"time\":\"";

    private static final String KIND_FIELD = "\"kind\":\"";

    /** The length of a line without the values of its ID, its kind and its strings. */
    private static final int FRAME_BYTES =
            encode(new AuditEvent(new AuditEvent.Position(0, 0), AuditKind.CHANGE, "", "", "", "", "", "")).length
                    - 1
                    - AuditKind.CHANGE.name().length();

    private AuditLines() {}

    /** The length of {@link #encode}. Each request counts its events on an event loop, so this encodes nothing. */
    static int length(AuditEvent event) {
        return FRAME_BYTES
                + Long.toString(event.position().id()).length()
                + event.kind().name().length()
                + length(event.caller())
                + length(event.from())
                + length(event.action())
                + length(event.on())
                + length(event.detail())
                + length(event.outcome());
    }

    private static int length(String text) {
        for (int i = 0; i < text.length(); i++) {
            char letter = text.charAt(i);
            if (letter < ' ' || letter > '~' || letter == '"' || letter == '\\') {
                return new String(JsonStringEncoder.getInstance().quoteAsString(text))
                        .getBytes(StandardCharsets.UTF_8)
                        .length;
            }
        }
        return text.length();
    }

    static byte[] encode(AuditEvent event) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("time", TIME.format(Instant.ofEpochMilli(event.atMs())));
            json.writeStringField("id", Long.toString(event.position().id()));
            json.writeStringField("kind", event.kind().name().toLowerCase(Locale.ROOT));
            json.writeStringField("caller", event.caller());
            json.writeStringField("address", event.from());
            json.writeStringField("action", event.action());
            json.writeStringField("target", event.on());
            json.writeStringField("detail", event.detail());
            json.writeStringField("outcome", event.outcome());
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    /** The time of a line, or null if it has none. A search calls this for each line, so it avoids the slow parsers. */
    static @Nullable Long time(String line) {
        int start = line.indexOf(TIME_FIELD) + TIME_FIELD.length();
        IntBinaryOperator digits = (from, to) -> Integer.parseInt(line, start + from, start + to, 10);
        try {
            LocalDateTime second = LocalDate.of(
                            digits.applyAsInt(0, 4), digits.applyAsInt(5, 7), digits.applyAsInt(8, 10))
                    .atTime(digits.applyAsInt(11, 13), digits.applyAsInt(14, 16), digits.applyAsInt(17, 19));
            return second.toEpochSecond(ZoneOffset.UTC) * 1_000 + digits.applyAsInt(20, 23);
        } catch (DateTimeException | NumberFormatException | IndexOutOfBoundsException damaged) {
            return null;
        }
    }

    /** The kind of a line, without parsing it; {@code usual} if it names none. */
    static AuditKind kind(String line, AuditKind usual) {
        int start = line.indexOf(KIND_FIELD) + KIND_FIELD.length();
        for (AuditKind kind : AuditKind.values()) {
            if (line.regionMatches(true, start, kind.name(), 0, kind.name().length())) {
                return kind;
            }
        }
        return usual;
    }

    /** Returns null for a torn or damaged line. */
    static @Nullable AuditEvent decode(AuditKind kind, long atMs, String line) {
        // An editor may have added a byte order mark, and a power failure may have left zeros.
        try (JsonParser json = JSON.createParser(line.substring(Math.max(0, line.indexOf('{'))))) {
            Map<String, String> fields = new HashMap<>();
            json.nextToken();
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                fields.put(name, Strings.nullToEmpty(json.nextTextValue()));
                json.skipChildren();
            }
            return new AuditEvent(
                    new AuditEvent.Position(atMs, Long.parseLong(fields.getOrDefault("id", ""))),
                    kind,
                    fields.getOrDefault("caller", ""),
                    fields.getOrDefault("address", ""),
                    fields.getOrDefault("action", ""),
                    fields.getOrDefault("target", ""),
                    fields.getOrDefault("detail", ""),
                    fields.getOrDefault("outcome", ""));
        } catch (IOException | NumberFormatException damaged) {
            return null;
        }
    }
}
