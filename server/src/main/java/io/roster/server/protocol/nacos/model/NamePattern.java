// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import io.roster.server.text.Substring;
import java.util.ArrayList;
import java.util.List;

/**
 * A pattern for names, in which {@code *} stands for any text. Patterns come from clients, so a match must not take long:
 * its time grows with the length of the name only, whatever the pattern is. A regular expression with several stars can
 * need the product of all their positions. Immutable; thread: any.
 */
public final class NamePattern {

    /** The longest pattern; longer than the names that a server accepts by default. */
    public static final int MAX_LENGTH = 1_024;

    private static final char STAR = '*';

    /** The text before the first star; the whole pattern if it has none. */
    private final String start;

    /** The texts between two stars; they must follow each other in a name. None is empty. */
    private final List<Substring> middle = new ArrayList<>();

    /** The text after the last star. */
    private final String end;

    private final boolean hasStar;

    private NamePattern(String pattern) {
        int first = pattern.indexOf(STAR);
        int last = pattern.lastIndexOf(STAR);
        this.hasStar = first >= 0;
        this.start = hasStar ? pattern.substring(0, first) : pattern;
        this.end = pattern.substring(last + 1);
        for (int from = first + 1; from < last + 1; ) {
            int to = pattern.indexOf(STAR, from);
            if (to > from) {
                middle.add(new Substring(pattern.substring(from, to)));
            }
            from = to + 1;
        }
    }

    /**
     * A pattern for whole names.
     *
     * @param parameter the name of the parameter, for the refusal
     * @throws io.roster.server.outcome.RegistryException INVALID_ARGUMENT if the pattern is longer than
     *     {@value #MAX_LENGTH} characters
     */
    public static NamePattern of(String parameter, String pattern) {
        if (pattern.length() > MAX_LENGTH) {
            throw NacosDecoder.illegal(parameter, "the param length should not exceed " + MAX_LENGTH + '.');
        }
        return new NamePattern(pattern);
    }

    /**
     * A pattern as Nacos's search fields use it: without a star, it matches all names that contain it. Nacos reads it
     * as a regular expression, so {@code .*} stands for any text too, and such a pattern can match anywhere in a name.
     *
     * @throws io.roster.server.outcome.RegistryException as {@link #of}
     */
    public static NamePattern search(String parameter, String pattern) {
        NamePattern whole = of(parameter, pattern);
        return whole.hasStar && !pattern.contains(".*")
                ? whole
                : new NamePattern(STAR + pattern.replace(".*", "*") + STAR);
    }

    /** Whether the pattern matches a whole name. */
    public boolean matches(String name) {
        if (!hasStar) {
            return name.equals(start);
        }
        int last = name.length() - end.length();
        if (last < start.length() || !name.startsWith(start) || !name.endsWith(end)) {
            return false;
        }
        // The first place of each part leaves the most room for the parts after it.
        int from = start.length();
        for (Substring part : middle) {
            int found = part.indexIn(name, from);
            from = found + part.length();
            if (found < 0 || from > last) {
                return false;
            }
        }
        return true;
    }
}
