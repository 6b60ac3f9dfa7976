// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;

/**
 * Indents a quoted scalar that replaces a block at the beginning of a line. SnakeYAML accepts a block in the column of
 * its key, and after an explicit key ({@code ? key}) even without a colon. A quoted scalar in the same place can be a
 * syntax error, or become a part of the key. Used once, by one thread.
 */
final class YamlIndentation {
    private static final Pattern BLANKS_AND_COMMENTS = Pattern.compile("(?:\\s++|#[^\r\n]*+)*+");

    private final String content;

    /** The columns of the open lists and maps, the innermost first. */
    private final Deque<Integer> columns = new ArrayDeque<>();

    /** Null unless the last event has completed a node. */
    private @Nullable Mark endOfNode;

    YamlIndentation(String content) {
        this.content = content;
    }

    void advancePast(Event event) {
        endOfNode = null;
        if (event instanceof CollectionStartEvent) {
            columns.push(event.getEndMark().orElseThrow().getColumn());
        } else if (event instanceof CollectionEndEvent) {
            columns.pop();
            // The end mark of a list without indentation lies after the next indicator.
            endOfNode = event.getStartMark().orElseThrow();
        } else if (event instanceof NodeEvent) {
            endOfNode = event.getEndMark().orElseThrow();
        }
    }

    /** Returns what replaces the spaces before a block, which is the next event and begins at the char {@code start}. */
    String before(Mark block, int start) {
        return lacksColon(block, start) ? " ".repeat(columns.element()) + ": " : " ".repeat(block.getColumn() + 1);
    }

    private boolean lacksColon(Mark block, int start) {
        if (endOfNode == null) {
            return false;
        }
        int gapStart = content.offsetByCodePoints(start, endOfNode.getIndex() - block.getIndex());
        return BLANKS_AND_COMMENTS.matcher(content).region(gapStart, start).matches();
    }
}
