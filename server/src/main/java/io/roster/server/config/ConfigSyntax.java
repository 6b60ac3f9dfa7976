// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import com.google.common.collect.Iterators;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.io.StringReader;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ParserException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Checks whether a content is written as its type says: JSON, YAML, TOML, XML or properties. Other types have no syntax. Stateless;
 * thread: any that may work for long, because a content can have 10 MiB.
 */
public final class ConfigSyntax {

    /** Keys come from clients, so the factory does not remember them. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final Set<String> TYPES = Set.of("json", "yaml", "toml", "xml", "properties");

    /** The parsers of these types can need 40 times the memory of the content. */
    private static final Set<String> WITH_TREES = Set.of("toml", "xml");

    private static final long LONGEST_TREE = Runtime.getRuntime().maxMemory() / 100;

    /** Levels of lists and maps in YAML; the parsers of JSON and TOML have the same limit. */
    private static final int MAX_DEPTH = 1_000;

    /** Keys of JSON after so many are not compared with each other: each needs some 100 bytes for that. */
    private static final long MAX_COMPARED_KEYS = Runtime.getRuntime().maxMemory() >> 10;

    /** The YAML parser copies an unfinished word whenever it reads on. With a small buffer, a long word would take minutes. */
    private static final int MAX_YAML_READS = 16;

    private ConfigSyntax() {}

    /** Whether a type has a syntax. */
    static boolean isKnown(String type) {
        return TYPES.contains(type);
    }

    /** Why a content of this length must not be parsed, or null. */
    static @Nullable Sentence exceededLimit(String type, long length) {
        return WITH_TREES.contains(type) && length > LONGEST_TREE
                ? ConfigText.TOO_LONG_TO_CHECK.of(LONGEST_TREE)
                : null;
    }

    /**
     * The first mistake, such as {@code line 3, column 7: ...}; null if there is none.
     *
     * @param warnings takes what is valid, but not readable for every application
     */
    static @Nullable Sentence problem(String type, String text, Consumer<Sentence> warnings) {
        boolean hasMark = text.startsWith("\uFEFF");
        String content = hasMark ? text.substring(1) : text;
        // YAML's specification requires parsers to read the mark.
        if (hasMark && !type.equals("yaml")) {
            warnings.accept(ConfigText.BYTE_ORDER_MARK.of());
        }
        return switch (type) {
            case "json" -> json(content);
            case "yaml" -> yaml(content, warnings);
            case "toml" -> toml(content);
            case "xml" -> xml(content);
            case "properties" -> properties(content);
            default -> null;
        };
    }

    private static Sentence at(int line, int column, @Nullable CharSequence problem) {
        String whole = problem == null ? "" : problem.toString();
        String shown = Text.shown(whole.lines().findFirst().orElse("a mistake"));
        // A sentence keeps its code unless it was cut.
        return ConfigText.AT_LINE.of(line, column, shown.equals(whole) ? problem : shown);
    }

    /** The line and column with which a finding begins; empty if it has none. */
    public static String placeIn(Sentence finding) {
        List<Sentence> place = finding.arguments();
        return finding.code().equals(ConfigText.AT_LINE.name())
                ? ConfigText.AT_LINE.of(place.get(0), place.get(1), "").text()
                : "";
    }

    private static Sentence at(JsonProcessingException mistake) {
        JsonLocation location = mistake.getLocation();
        return location == null
                ? at(1, 1, mistake.getOriginalMessage())
                : at(location.getLineNr(), location.getColumnNr(), mistake.getOriginalMessage());
    }

    private static @Nullable Sentence json(String content) {
        try (JsonParser parser = JSON.createParser(content)) {
            if (parser.nextToken() == null) {
                return at(1, 1, "there is no value");
            }
            long keys = 0;
            while (!parser.getParsingContext().inRoot()) {
                if (parser.nextToken() == JsonToken.FIELD_NAME && ++keys > MAX_COMPARED_KEYS) {
                    parser.disable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
                }
            }
            if (parser.nextToken() != null) {
                JsonLocation second = parser.currentTokenLocation();
                return at(second.getLineNr(), second.getColumnNr(), "there is a second value");
            }
            return null;
        } catch (JsonProcessingException mistake) {
            return at(mistake);
        } catch (IOException impossible) {
            throw new IllegalStateException("a text needs no file", impossible);
        }
    }

    private static @Nullable Sentence yaml(String content, Consumer<Sentence> warnings) {
        try {
            yamlEvents(content).forEachRemaining(new YamlStructure(warnings)::check);
            return null;
        } catch (YamlEngineException mistake) {
            return problem(mistake);
        }
    }

    /**
     * The parts of a YAML text, which is read while they are visited.
     *
     * @return throws a {@link YamlEngineException} at the first mistake
     */
    public static Iterator<Event> yamlEvents(String content) {
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(ConfigRules.MAX_CONTENT_BYTES)
                .setBufferSize(Math.max(1_024, content.length() / MAX_YAML_READS))
                .build();
        AtomicInteger depth = new AtomicInteger();
        return Iterators.transform(new Parse(settings).parseString(content).iterator(), event -> {
            int step = event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
            if (depth.addAndGet(step) > MAX_DEPTH) {
                throw new ParserException("more than " + MAX_DEPTH + " levels", event.getStartMark());
            }
            return event;
        });
    }

    /** Describes a mistake in YAML. */
    public static Sentence problem(YamlEngineException mistake) {
        return mistake instanceof MarkedYamlEngineException marked
                ? at(marked.getProblemMark(), marked.getProblem())
                : at(1, 1, mistake.getMessage());
    }

    /** Describes a part of a YAML text that is not as expected. */
    public static Sentence at(Event event, CharSequence problem) {
        return at(event.getStartMark(), problem);
    }

    private static Sentence at(Optional<Mark> mark, CharSequence problem) {
        return mark.map(place -> at(place.getLine() + 1, place.getColumn() + 1, problem))
                .orElseGet(() -> at(1, 1, problem));
    }

    private static @Nullable Sentence toml(String content) {
        try {
            new TomlMapper().readTree(content);
            return null;
        } catch (JsonProcessingException mistake) {
            return at(mistake);
        }
    }

    /** An entity could make programs read other files, so it counts as a mistake. No document type is loaded. */
    private static @Nullable Sentence xml(String content) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        try {
            XMLStreamReader reader = factory.createXMLStreamReader(new StringReader(content));
            while (reader.hasNext()) {
                if (reader.next() == XMLStreamConstants.DTD && content.contains("<!ENTITY")) {
                    return at(
                            reader.getLocation().getLineNumber(),
                            reader.getLocation().getColumnNumber(),
                            "a document type with entities is not allowed");
                }
            }
            return null;
        } catch (XMLStreamException mistake) {
            // The message repeats the location in its first line.
            String[] lines = String.valueOf(mistake.getMessage()).split("Message: ", 2);
            return mistake.getLocation() == null
                    ? at(1, 1, lines[lines.length - 1])
                    : at(
                            mistake.getLocation().getLineNumber(),
                            mistake.getLocation().getColumnNumber(),
                            lines[lines.length - 1]);
        }
    }

    /** Any text is valid, except for escapes such as {@code \\u12}. */
    private static @Nullable Sentence properties(String content) {
        int number = 0;
        for (String line : (Iterable<String>) content.lines()::iterator) {
            number++;
            String text = line.stripLeading();
            if (!text.startsWith("#") && !text.startsWith("!") && !hasValidEscapes(text)) {
                return at(number, 1, "\\u is not followed by four hexadecimal digits");
            }
        }
        return null;
    }

    private static boolean hasValidEscapes(String line) {
        for (int at = line.indexOf('\\'); at >= 0; at = line.indexOf('\\', at + 2)) {
            if (line.startsWith("u", at + 1)
                    && (line.length() < at + 6
                            || !line.substring(at + 2, at + 6).chars().allMatch(HexFormat::isHexDigit))) {
                return false;
            }
        }
        return true;
    }
}
