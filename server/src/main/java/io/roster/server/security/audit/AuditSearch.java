// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import io.roster.server.security.audit.AuditEvent.Position;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Collects the newest events that match a filter. They may come in any order, since a clock can be set back, and more
 * than once. Used by one thread.
 */
public final class AuditSearch {

    private final long sinceMs;
    private final Position before;
    private final List<String> words;
    private final Predicate<AuditEvent> filter;
    private final int limit;
    private final NavigableMap<Position, AuditEvent> found = new TreeMap<>();
    private String problem = "";

    /** @param words each must occur in some field, ignoring case */
    public AuditSearch(long sinceMs, Position before, List<String> words, Predicate<AuditEvent> filter, int limit) {
        this.sinceMs = sinceMs;
        this.before = before;
        this.words = words.stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
        this.filter = filter;
        this.limit = limit;
    }

    /** The matches, newest first. */
    public List<AuditEvent> events() {
        return List.copyOf(found.descendingMap().values());
    }

    /** Why matches may be missing, or empty. */
    public String problem() {
        return problem;
    }

    void onUnreadable(String reason) {
        problem = "the audit log cannot be read: " + reason;
    }

    /** Whether events of a period can still change the result. */
    boolean needs(long oldestMs, long newestMs) {
        return oldestMs <= before.atMs()
                && newestMs
                        >= (found.size() < limit ? sinceMs : found.firstKey().atMs());
    }

    /** Rules most lines out without parsing them. JSON escapes quotes and backslashes. */
    boolean mayMatch(String line) {
        return words.isEmpty() || line.indexOf('\\') >= 0 || hasWords(line);
    }

    void offer(AuditEvent event) {
        if (needs(event.atMs(), event.atMs())
                && event.position().compareTo(before) < 0
                && filter.test(event)
                && hasWords(String.join(
                        "\n",
                        event.caller(),
                        event.from(),
                        event.action(),
                        event.on(),
                        event.detail(),
                        event.outcome()))) {
            found.put(event.position(), event);
            if (found.size() > limit) {
                found.pollFirstEntry();
            }
        }
    }

    private boolean hasWords(String text) {
        return words.stream().allMatch(text.toLowerCase(Locale.ROOT)::contains);
    }
}
