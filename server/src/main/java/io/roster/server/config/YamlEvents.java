// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.budget.Work;
import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.Iterator;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.ParserException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * The parts of a YAML text, which is read while they are visited. Each is a step of the thread's {@link Work}. It throws
 * a YamlEngineException at the first mistake. Used once, by one thread.
 */
public final class YamlEvents implements Iterator<Event> {

    /** Levels of lists and maps; the parsers of JSON and TOML have the same limit. */
    private static final int MAX_DEPTH = 1_000;

    private static final int MIN_READ_CHARS = 1_024;

    /** The longest read is this part of the text. */
    private static final int MIN_READS = 8;

    /** Created once, because what is allocated between steps adds up. */
    private final Supplier<Boolean> hasNext;

    private final Supplier<Event> next;

    private int charsOfEvent;
    private int depth;

    public YamlEvents(String text) {
        this(new StringReader(text), text.length());
    }

    YamlEvents(Reader text, int maxLength) {
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(ConfigRules.MAX_CONTENT_BYTES)
                .setBufferSize(Math.max(MIN_READ_CHARS, maxLength / MIN_READS))
                .build();
        Iterator<Event> events =
                new Parse(settings).parseReader(new GrowingReads(text)).iterator();
        this.hasNext = guarded(events::hasNext);
        this.next = guarded(events::next);
    }

    @Override
    public boolean hasNext() {
        return Work.run(hasNext);
    }

    @Override
    public Event next() {
        Event event = Work.run(next);
        charsOfEvent = 0;
        depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
        if (depth > MAX_DEPTH) {
            throw new ParserException("more than " + MAX_DEPTH + " levels", event.getStartMark());
        }
        return event;
    }

    /** The parser reports some mistakes with other exceptions, such as an escape whose number is too large. */
    private static <T> Supplier<T> guarded(Supplier<T> step) {
        return () -> {
            try {
                return step.get();
            } catch (YamlEngineException mistake) {
                throw mistake;
            } catch (RuntimeException failure) {
                Work.rethrowIfTooCostly(failure);
                throw new YamlEngineException("the parser cannot read this content", failure);
            }
        };
    }

    /** The parser copies an unfinished word whenever it reads on, so with reads of one size a long word takes minutes. */
    private final class GrowingReads extends FilterReader {

        GrowingReads(Reader text) {
            super(text);
        }

        @Override
        public int read(char[] buffer, int offset, int length) throws IOException {
            int wanted = Math.min(length, Math.max(MIN_READ_CHARS, charsOfEvent));
            Work.checkRoomFor((long) Integer.BYTES * (charsOfEvent + wanted));
            int count = super.read(buffer, offset, wanted);
            charsOfEvent += Math.max(0, count);
            return count;
        }
    }
}
