// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import com.google.common.primitives.Bytes;
import io.roster.server.budget.Work;
import io.roster.server.budget.WorkReader;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Checks whether a content is written as its type says: JSON, YAML, TOML, XML or properties. Other types have no syntax. Each
 * check is a {@link Work}. Stateless; thread: any that may work for long.
 */
public final class ConfigSyntax {

    /** Keys come from clients, so the factory does not remember them. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final JsonFactory JSON_WITH_COMMENTS =
            JSON.rebuild().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    private static final Set<String> TYPES = Set.of("json", "yaml", "toml", "xml", "properties");

    /** Keys of JSON after so many are not compared with each other: each needs some 100 bytes for that. */
    private static final long MAX_COMPARED_KEYS = Runtime.getRuntime().maxMemory() >> 10;

    /** JSON is read in steps of so many tokens. */
    private static final int STEP_TOKENS = 1_000;

    private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(UTF_8);
    private static final byte[] ENTITY = "<!ENTITY".getBytes(UTF_8);

    /** Java 24 lowered these so far that valid documents fail. The budget of the work bounds those that are 0, or off. */
    private static final Map<String, Integer> XML_LIMITS = Map.of(
            "jdk.xml.maxElementDepth", 0,
            "jdk.xml.elementAttributeLimit", 10_000,
            "jdk.xml.maxGeneralEntitySizeLimit", 0,
            "jdk.xml.totalEntitySizeLimit", 0);

    private ConfigSyntax() {}

    /** Whether a type has a syntax. */
    static boolean isKnown(String type) {
        return TYPES.contains(type);
    }

    /**
     * The first mistake, such as {@code line 3, column 7: ...}; null if there is none.
     *
     * @param warnings takes what is valid, but not readable for every application
     */
    static @Nullable Sentence problem(String type, byte[] content, Consumer<Sentence> warnings) {
        int mark = BYTE_ORDER_MARK.length;
        int start = content.length >= mark && Arrays.equals(content, 0, mark, BYTE_ORDER_MARK, 0, mark) ? mark : 0;
        // YAML's specification requires parsers to read the mark.
        if (start > 0 && !type.equals("yaml")) {
            warnings.accept(ConfigText.BYTE_ORDER_MARK.of());
        }
        int length = content.length - start;
        Supplier<Reader> text = () -> new InputStreamReader(new ByteArrayInputStream(content, start, length), UTF_8);
        return Work.run(() -> Optional.ofNullable(
                        switch (type) {
                            case "json" -> json(text, warnings);
                            case "yaml" ->
                                yaml(
                                        new YamlEvents(text.get(), length),
                                        Bytes.contains(content, (byte) '\t')
                                                ? new YamlTabs(text.get(), warnings)::check
                                                : event -> {},
                                        warnings);
                            case "toml" -> toml(new WorkReader(text.get()));
                            case "xml" -> xml(new WorkReader(text.get()), content);
                            case "properties" -> properties(content, start);
                            default -> null;
                        }))
                .orElse(null);
    }

    private static Sentence at(int line, int column, @Nullable CharSequence problem) {
        String whole = problem == null ? "" : problem.toString();
        String shown = Text.shown(whole.lines().findFirst().orElse("syntax error"));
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

    /** .NET and other parsers read comments, so they are no mistake. */
    private static @Nullable Sentence json(Supplier<Reader> text, Consumer<Sentence> warnings) {
        Sentence mistake = json(JSON, new WorkReader(text.get()));
        if (mistake == null) {
            return null;
        }
        Sentence other = json(JSON_WITH_COMMENTS, new WorkReader(text.get()));
        if (other == null) {
            List<Sentence> place = mistake.arguments();
            warnings.accept(ConfigText.AT_LINE.of(place.get(0), place.get(1), ConfigText.JSON_COMMENT.of()));
        }
        return other;
    }

    private static @Nullable Sentence json(JsonFactory factory, Reader text) {
        try (JsonParser parser = factory.createParser(text)) {
            if (parser.nextToken() == null) {
                return at(1, 1, "there is no value");
            }
            AtomicLong keys = new AtomicLong();
            while (!parser.getParsingContext().inRoot()) {
                Optional<Sentence> mistake = Work.run(() -> readSome(parser, keys));
                if (mistake.isPresent()) {
                    return mistake.get();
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
            throw new IllegalStateException("reading a string cannot fail", impossible);
        }
    }

    /** Reads on within the outermost value, and counts the keys. Returns the first mistake. */
    private static Optional<Sentence> readSome(JsonParser parser, AtomicLong keys) {
        try {
            for (int i = 0; i < STEP_TOKENS && !parser.getParsingContext().inRoot(); i++) {
                if (parser.nextToken() == JsonToken.FIELD_NAME && keys.incrementAndGet() > MAX_COMPARED_KEYS) {
                    parser.disable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
                }
            }
            return Optional.empty();
        } catch (JsonProcessingException mistake) {
            return Optional.of(at(mistake));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static @Nullable Sentence yaml(YamlEvents events, Consumer<Event> tabs, Consumer<Sentence> warnings) {
        YamlStructure structure = new YamlStructure(warnings);
        Runnable step = () -> {
            Event event = events.next();
            structure.check(event);
            tabs.accept(event);
        };
        try {
            while (events.hasNext()) {
                Work.execute(step);
                Work.check();
            }
            return null;
        } catch (YamlEngineException mistake) {
            return problem(mistake);
        }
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

    private static @Nullable Sentence toml(Reader text) {
        try {
            new TomlMapper().readTree(text);
            return null;
        } catch (JsonProcessingException mistake) {
            return at(mistake);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** An entity could make programs read other files, so it counts as a mistake. No document type is loaded. */
    private static @Nullable Sentence xml(Reader text, byte[] content) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        XML_LIMITS.forEach(factory::setProperty);
        try {
            XMLStreamReader reader = factory.createXMLStreamReader(text);
            while (reader.hasNext()) {
                if (reader.next() == XMLStreamConstants.DTD && Bytes.indexOf(content, ENTITY) >= 0) {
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
    private static @Nullable Sentence properties(byte[] content, int start) {
        // One byte for each character, since escapes are ASCII. The longest line is copied twice.
        Work.checkRoomFor(3L * content.length);
        String undecoded = new String(content, start, content.length - start, ISO_8859_1);
        int number = 0;
        for (String line : (Iterable<String>) undecoded.lines()::iterator) {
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
