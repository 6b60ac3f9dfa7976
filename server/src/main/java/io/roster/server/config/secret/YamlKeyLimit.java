// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;

/**
 * Rejects a key that escapes make longer than YAML allows. A key can also be a list or a map. Lengths are in code
 * points. Used once, by one thread.
 */
final class YamlKeyLimit {
    /** YAML 1.2, section 7.4.2: the greatest distance from the start of an implicit key to its colon. */
    private static final int MAX_LENGTH = 1_024;

    private static final Pattern UP_TO_COLON = Pattern.compile("[ \t]*+(?=:)");

    private static final Pattern EXPLICIT_KEY_INDICATOR = Pattern.compile("(?:[^?#]++|#[^\r\n]*+)*+\\?");

    private final String content;
    private final Deque<Start> collections = new ArrayDeque<>();
    private long totalGrowth;

    /** The end of the last node that was checked. */
    private int endChar;

    private int endCodePoint;

    /** Where the indicators before the next node begin. */
    private int gapStart;

    private record Start(Event event, int gapStart, long earlierGrowth) {}

    YamlKeyLimit(String content) {
        this.content = content;
    }

    /** Takes each event, and by how much its delivered text is longer than its source. */
    void advancePast(Event event, long growth) {
        Start start = new Start(event, gapStart, totalGrowth);
        totalGrowth += growth;
        Mark end = event.getEndMark().orElseThrow();
        if (event instanceof CollectionStartEvent) {
            collections.push(start);
            // In a flow list, the indicator of a key is also the start of its map.
            gapStart = event.getStartMark().orElseThrow().getIndex();
        } else {
            check(event instanceof CollectionEndEvent ? collections.pop() : start, end);
            gapStart = end.getIndex();
        }
    }

    private void check(Start node, Mark end) {
        Mark start = node.event().getStartMark().orElseThrow();
        long growth = totalGrowth - node.earlierGrowth();
        if (growth <= 0 || start.getLine() != end.getLine()) {
            return;
        }
        endChar = charIndex(end.getIndex());
        endCodePoint = end.getIndex();
        long length = growth + end.getIndex() - start.getIndex();
        Matcher blanks = UP_TO_COLON.matcher(content).region(endChar, content.length());
        if (blanks.lookingAt()
                && length + blanks.end() - endChar > MAX_LENGTH
                && !isExplicit(node.gapStart(), start.getIndex())) {
            throw new IllegalArgumentException("line " + (start.getLine() + 1)
                    + ": a sealed value makes a key too long (expected: at most " + MAX_LENGTH
                    + " characters, including escapes)");
        }
    }

    /** An explicit key has no limit. Only in flow style is its colon on the same line: {@code {? key : value}}. */
    private boolean isExplicit(int gapFrom, int gapTo) {
        Start parent = collections.peek();
        if (parent == null || !((CollectionStartEvent) parent.event()).isFlow()) {
            return false;
        }
        return EXPLICIT_KEY_INDICATOR
                .matcher(content)
                .region(charIndex(gapFrom), charIndex(gapTo))
                .lookingAt();
    }

    private int charIndex(int codePoint) {
        return content.offsetByCodePoints(endChar, codePoint - endCodePoint);
    }
}
