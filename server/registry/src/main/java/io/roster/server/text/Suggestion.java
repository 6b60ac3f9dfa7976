// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the name that somebody has mistyped. Stateless; thread: any. */
public final class Suggestion {

    private static final int MAX_LENGTH = 64;

    private Suggestion() {}

    /** A question to add to an error; empty if no name is similar. */
    public static String of(String typed, Collection<String> names) {
        return nearest(typed, names)
                .map(name -> " (did you mean: " + name + "?)")
                .orElse("");
    }

    /** The most similar name, if one is similar. */
    public static Optional<String> nearest(String typed, Collection<String> names) {
        if (typed.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        String word = typed.toLowerCase(Locale.ROOT).replace('_', '-');
        return names.stream()
                .filter(name ->
                        distance(word, name) <= 1 + word.length() / 5 || (word.length() > 3 && name.startsWith(word)))
                .min(Comparator.comparingInt(name -> distance(word, name)));
    }

    /** How many letters must be added, removed, replaced or exchanged with their neighbours. */
    private static int distance(String one, String name) {
        String other = name.toLowerCase(Locale.ROOT);
        int[][] steps = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                if (i == 0 || j == 0) {
                    steps[i][j] = i + j;
                    continue;
                }
                steps[i][j] = Math.min(
                        1 + Math.min(steps[i - 1][j], steps[i][j - 1]),
                        steps[i - 1][j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1));
                if (i > 1
                        && j > 1
                        && one.charAt(i - 1) == other.charAt(j - 2)
                        && one.charAt(i - 2) == other.charAt(j - 1)) {
                    steps[i][j] = Math.min(steps[i][j], steps[i - 2][j - 2] + 1);
                }
            }
        }
        return steps[one.length()][other.length()];
    }
}
