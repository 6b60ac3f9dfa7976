// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.ParserException;

/**
 * Finds the mistakes that YAML's parser leaves to its users: a key twice, an alias has no anchor. It warns of the
 * first custom tag, and builds no tree. Used once, by one thread.
 */
final class YamlStructure {
    /** Further keys and anchors are not remembered, so that the longest content needs some 10 MB. */
    private static final int MAX_REMEMBERED = 100_000;

    private static final Pattern STANDARD_TAG = Pattern.compile(
            "!|tag:yaml.org,2002:(str|int|float|bool|null|map|seq|set|omap|pairs|binary|timestamp|merge)");

    private final Deque<Level> levels = new ArrayDeque<>();
    private final Set<String> anchors = new HashSet<>();
    private final Consumer<Sentence> warnings;
    private int keys;
    private boolean hasCustomTag;

    YamlStructure(Consumer<Sentence> warnings) {
        this.warnings = warnings;
    }

    /** A list or a map that has begun. */
    private static final class Level {
        private final Set<String> keys = new HashSet<>();
        private final boolean isMap;
        private int nodes;

        Level(boolean isMap) {
            this.isMap = isMap;
        }
    }

    /**
     * Takes the next part of the text.
     *
     * @throws ParserException if it is a mistake
     */
    void check(Event event) {
        if (event instanceof DocumentStartEvent) {
            anchors.clear();
        } else if (event instanceof CollectionEndEvent) {
            keys -= levels.pop().keys.size();
        } else if (event instanceof NodeEvent node) {
            node.getAnchor().ifPresent(anchor -> checkAnchor(node, anchor.getValue()));
            checkKey(node);
        }
        if (event instanceof CollectionStartEvent start) {
            start.getTag().ifPresent(tag -> checkTag(event, tag));
            levels.push(new Level(event instanceof MappingStartEvent));
        } else if (event instanceof ScalarEvent scalar) {
            scalar.getTag().ifPresent(tag -> checkTag(event, tag));
        }
    }

    private void checkAnchor(NodeEvent node, String name) {
        if (anchors.size() == MAX_REMEMBERED) {
            return;
        }
        if (!(node instanceof AliasEvent)) {
            anchors.add(name);
        } else if (!anchors.contains(name)) {
            throw mistake(node, "an alias has no anchor", name);
        }
    }

    private void checkKey(NodeEvent node) {
        Level level = levels.peek();
        boolean isKey = level != null && level.isMap && level.nodes++ % 2 == 0;
        // A map may merge several others.
        if (level == null
                || !isKey
                || !(node instanceof ScalarEvent key)
                || key.getValue().equals("<<")) {
            return;
        }
        if (level.keys.contains(key.getValue())) {
            throw mistake(node, "duplicate key", key.getValue());
        } else if (keys < MAX_REMEMBERED) {
            level.keys.add(key.getValue());
            keys++;
        }
    }

    private void checkTag(Event event, String tag) {
        if (!hasCustomTag && !STANDARD_TAG.matcher(tag).matches()) {
            hasCustomTag = true;
            warnings.accept(ConfigSyntax.at(event, ConfigText.CUSTOM_TAG.of(tag)));
        }
    }

    private static ParserException mistake(Event event, String problem, String name) {
        return new ParserException(problem + ": " + Text.shown(name), event.getStartMark());
    }
}
