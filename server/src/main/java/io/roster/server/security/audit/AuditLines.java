// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.common.base.Strings;
import java.io.IOException;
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
    private static final int FRAME_BYTES = new Encoder()
                    .encode(new AuditEvent(new AuditEvent.Position(0, 0), AuditKind.CHANGE, "", "", "", "", "", ""))
                    .length
            - 1
            - AuditKind.CHANGE.name().length();

    /** Encodes events one after the other. Under load, many have the same millisecond. Used by one thread. */
    static final class Encoder {
        private long atMs;
        private String time = "";

        byte[] encode(AuditEvent event) {
            if (time.isEmpty() || event.atMs() != atMs) {
                atMs = event.atMs();
                time = TIME.format(Instant.ofEpochMilli(atMs));
            }
            return line(event, time);
        }
    }

    private AuditLines() {}

    /** The length of {@link Encoder#encode}. Each request counts its events on an event loop, so this encodes nothing. */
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
        return isPlain(text) ? text.length() : escaped(text).getBytes(StandardCharsets.UTF_8).length;
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char letter = text.charAt(i);
            if (letter < ' ' || letter > '~' || letter == '"' || letter == '\\') {
                return false;
            }
        }
        return true;
    }

    private static String escaped(String text) {
        return isPlain(text) ? text : new String(JsonStringEncoder.getInstance().quoteAsString(text));
    }

    /** Each durable write has a line, and a generator of JSON would take 5 % of the write's time. */
    private static byte[] line(AuditEvent event, String time) {
        String line = "{" + TIME_FIELD + time
                + "\",\"id\":\"" + event.position().id()
                + "\"," + KIND_FIELD + event.kind().name().toLowerCase(Locale.ROOT)
                + "\",\"caller\":\"" + escaped(event.caller())
                + "\",\"address\":\"" + escaped(event.from())
                + "\",\"action\":\"" + escaped(event.action())
                + "\",\"target\":\"" + escaped(event.on())
                + "\",\"detail\":\"" + escaped(event.detail())
                + "\",\"outcome\":\"" + escaped(event.outcome())
                + "\"}\n";
        return line.getBytes(StandardCharsets.UTF_8);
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
