// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;

/**
 * Converts a JSON object to a YAML document that has the same data in YAML 1.1 and 1.2. SnakeYAML writes it, but this class
 * chooses the quotes: the library would leave {@code no} and {@code 2026-01-01} unquoted. Stateless; thread: any.
 */
final class YamlDocument {

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final DumpSettings LAYOUT = DumpSettings.builder()
            .setIndicatorIndent(2)
            .setIndentWithIndicator(true)
            .setSplitLines(false)
            .build();

    /** No number, date or indicator begins with a letter. */
    private static final Pattern PLAIN =
            Pattern.compile("(?!(?i:y|n|yes|no|on|off|true|false|null)$)[A-Za-z][\\w ./@-]*+");

    /** What can control a terminal, and what YAML 1.1 takes for a line break. SnakeYAML prints some of it as it is. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\u2028\\u2029&&[^\\n]]");

    private YamlDocument() {}

    /**
     * The document, without a final line break.
     *
     * @throws IOException if the JSON is malformed
     */
    static String of(String object) throws IOException {
        List<Event> events = new ArrayList<>();
        events.add(new StreamStartEvent());
        events.add(new DocumentStartEvent(false, Optional.empty(), Map.of()));
        try (JsonParser json = JSON.createParser(object)) {
            while (json.nextToken() != null) {
                events.add(event(json));
            }
        }
        events.add(new DocumentEndEvent(false));
        String yaml = new Present(LAYOUT).emitToString(events.iterator());
        // These characters occur only in double quotes, where an escape stands for them.
        return UNPRINTABLE
                .matcher(yaml.substring(0, yaml.length() - 1))
                .replaceAll(found -> "\\\\U%08x".formatted(found.group().codePointAt(0)));
    }

    private static Event event(JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case START_OBJECT -> new MappingStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK);
            case END_OBJECT -> new MappingEndEvent();
            case START_ARRAY -> new SequenceStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK);
            case END_ARRAY -> new SequenceEndEvent();
            case FIELD_NAME, VALUE_STRING -> scalar(json.getText(), styleOf(json.getText()));
            // YAML 1.1 reads 1.0E10 as a string.
            case VALUE_NUMBER_FLOAT -> scalar(json.getDecimalValue().toPlainString(), ScalarStyle.PLAIN);
            default -> scalar(json.getText(), ScalarStyle.PLAIN);
        };
    }

    private static Event scalar(String value, ScalarStyle style) {
        return new ScalarEvent(Optional.empty(), Optional.empty(), new ImplicitTuple(true, true), value, style);
    }

    private static ScalarStyle styleOf(String text) {
        if (text.contains("\n") && !UNPRINTABLE.matcher(text).find()) {
            return ScalarStyle.LITERAL;
        }
        return PLAIN.matcher(text).matches() ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED;
    }
}
