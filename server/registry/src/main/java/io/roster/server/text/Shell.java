// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Names in commands that people paste into a POSIX shell. Stateless; thread: any. */
public final class Shell {

    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}._:@/-]+");

    private Shell() {}

    /** Clients choose most names. Unquoted, a ";" in one would run a command, and "$" would name something else. */
    public static String quoted(String value) {
        return PLAIN.matcher(value).matches() ? value : "'" + value.replace("'", "'\\''") + "'";
    }

    /** An option after a space. A value that begins with a hyphen is attached, or it could be taken for an option. */
    public static String option(String name, String value) {
        return ' ' + name + (value.startsWith("-") ? '=' : ' ') + quoted(value);
    }

    /**
     * The end of a command: names and options. If a name begins with a hyphen, the names come last, after {@code --}.
     *
     * @param options each after a space
     */
    public static String arguments(List<String> names, String options) {
        String words = names.stream().map(Shell::quoted).collect(Collectors.joining(" "));
        return names.stream().anyMatch(name -> name.startsWith("-"))
                ? (options + " -- " + words).stripLeading()
                : words + options;
    }

    /** The same for one name without options. */
    public static String argument(String name) {
        return arguments(List.of(name), "");
    }

    /** The options {@code -g} and {@code -n}, each after a space, unless they have their defaults. */
    public static String scope(String group, String namespace) {
        return (List.of("", "DEFAULT_GROUP").contains(group) ? "" : option("-g", group))
                + (List.of("", "public").contains(namespace) ? "" : option("-n", namespace));
    }
}
