// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.budget.Work;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigSyntax;
import io.roster.server.config.YamlEvents;
import io.roster.server.outcome.RegistryException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Reads the attributes of the configurations in an archive: YAML with a list {@code metadata} of maps whose values are texts. It
 * reads event by event and keeps only the attributes: the tree of a file can need a hundred times the memory of the file, and any
 * amount if there are aliases. Used once, by one thread.
 */
final class ArchiveMetadata {

    private static final Set<String> FIELDS =
            Set.of("group", "dataId", "type", "appName", "configTags", "desc", "encryptedDataKey");

    private final Iterator<Event> events;
    private final Map<String, ConfigAttributes.Patch> attributes = new LinkedHashMap<>();

    private ArchiveMetadata(String yaml) {
        this.events = new YamlEvents(yaml);
    }

    /**
     * The attributes of the configurations by their names, {@code group/dataId}.
     *
     * @throws RegistryException with INVALID_ARGUMENT if the file has other content
     */
    static Map<String, ConfigAttributes.Patch> read(String yaml) {
        ArchiveMetadata metadata = new ArchiveMetadata(yaml);
        try {
            if (!Work.run(metadata::readRoot)) {
                throw invalid("no list", "metadata: [...]");
            }
        } catch (YamlEngineException damaged) {
            throw invalid(ConfigSyntax.problem(damaged).text(), "YAML");
        }
        return metadata.attributes;
    }

    /** Reads the list and skips all else. Returns false if there is no list. */
    private boolean readRoot() {
        events.next(); // The start of the stream.
        events.next(); // The start of the document, or the end of the stream.
        if (!events.hasNext() || !(events.next() instanceof MappingStartEvent)) {
            return false;
        }
        boolean hasList = false;
        for (Event key = events.next(); !(key instanceof CollectionEndEvent); key = events.next()) {
            skip(key);
            Event value = events.next();
            if (value instanceof SequenceStartEvent
                    && key instanceof ScalarEvent name
                    && name.getValue().equals("metadata")) {
                readList();
                hasList = true;
            } else {
                skip(value);
            }
        }
        return hasList;
    }

    /** Reads until the end of a value that has begun. */
    private void skip(Event start) {
        int depth = start instanceof CollectionStartEvent ? 1 : 0;
        while (depth > 0) {
            Event next = events.next();
            depth += next instanceof CollectionStartEvent ? 1 : next instanceof CollectionEndEvent ? -1 : 0;
        }
    }

    private void readList() {
        int count = 0;
        for (Event item = events.next(); !(item instanceof CollectionEndEvent); item = events.next()) {
            if (++count > ConfigArchive.MAX_ENTRIES) {
                throw invalid("too many entries", "at most " + ConfigArchive.MAX_ENTRIES);
            }
            if (!(item instanceof MappingStartEvent)) {
                throw unexpected(item, "a map for each configuration");
            }
            Map<String, String> fields = new HashMap<>();
            for (Event key = events.next(); !(key instanceof CollectionEndEvent); key = events.next()) {
                String name = text(key);
                String value = text(events.next());
                if (name != null && value != null && FIELDS.contains(name)) {
                    fields.put(name, value);
                }
            }
            fields.values().forEach(Work::keep);
            add(item, fields);
        }
    }

    private void add(Event start, Map<String, String> fields) {
        if (!fields.containsKey("group") || !fields.containsKey("dataId")) {
            throw invalid(ConfigSyntax.at(start, "an entry without a name").text(), "group and dataId");
        }
        attributes.put(
                fields.get("group") + "/" + fields.get("dataId"),
                ConfigAttributes.Patch.of(attribute -> switch (attribute) {
                    case TYPE, APP, TAGS, DESCRIPTION, ENCRYPTED_DATA_KEY -> fields.get(attribute.nacosName());
                    default -> null;
                }));
    }

    /** A text as it is written, also if it looks like a number; null for null. */
    private static @Nullable String text(Event event) {
        if (!(event instanceof ScalarEvent scalar)) {
            throw unexpected(event, "a string");
        }
        String text = scalar.getValue();
        return scalar.isPlain() && (text.isEmpty() || text.equals("null")) ? null : text;
    }

    private static RegistryException unexpected(Event event, String expected) {
        return invalid(ConfigSyntax.at(event, "a list, a map or an alias").text(), expected);
    }

    private static RegistryException invalid(String problem, String expected) {
        return RegistryException.invalidText(
                ConfigArchive.METADATA, ConfigArchive.METADATA + ": " + problem + " (expected: " + expected + ')');
    }
}
