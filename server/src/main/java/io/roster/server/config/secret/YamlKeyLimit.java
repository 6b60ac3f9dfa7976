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

    private final String content;
    private final Deque<Start> collections = new ArrayDeque<>();
    private long totalGrowth;

    /** The end of the last node that was checked. */
    private int endChar;

    private int endCodePoint;

    private record Start(Mark mark, long earlierGrowth) {}

    YamlKeyLimit(String content) {
        this.content = content;
    }

    /** Takes each event, and by how much its delivered text is longer than its source. */
    void advancePast(Event event, long growth) {
        totalGrowth += growth;
        Mark end = event.getEndMark().orElseThrow();
        if (event instanceof CollectionStartEvent) {
            collections.push(new Start(event.getStartMark().orElseThrow(), totalGrowth));
        } else if (event instanceof CollectionEndEvent) {
            Start start = collections.pop();
            check(start.mark(), end, totalGrowth - start.earlierGrowth());
        } else {
            check(event.getStartMark().orElseThrow(), end, growth);
        }
    }

    private void check(Mark start, Mark end, long growth) {
        if (growth <= 0 || start.getLine() != end.getLine()) {
            return;
        }
        endChar = content.offsetByCodePoints(endChar, end.getIndex() - endCodePoint);
        endCodePoint = end.getIndex();
        long length = growth + end.getIndex() - start.getIndex();
        Matcher blanks = UP_TO_COLON.matcher(content).region(endChar, content.length());
        if (blanks.lookingAt() && length + blanks.end() - endChar > MAX_LENGTH) {
            throw new IllegalArgumentException("line " + (start.getLine() + 1)
                    + ": a sealed value makes a key too long (expected: at most " + MAX_LENGTH
                    + " characters, including escapes)");
        }
    }
}
