// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.util.List;
import java.util.regex.Pattern;

/** Names in commands that people paste into a POSIX shell. Stateless; thread: any. */
public final class Shell {

    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}._:@/-]+");

    private Shell() {}

    /** Clients choose most names. Unquoted, a ";" in one would run a command, and "$" would name something else. */
    public static String quoted(String value) {
        return PLAIN.matcher(value).matches() ? value : "'" + value.replace("'", "'\\''") + "'";
    }

    /** The options {@code -g} and {@code -n}, each after a space, unless they have their defaults. */
    public static String scope(String group, String namespace) {
        return (List.of("", "DEFAULT_GROUP").contains(group) ? "" : " -g " + quoted(group))
                + (List.of("", "public").contains(namespace) ? "" : " -n " + quoted(namespace));
    }
}
