// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/**
 * Finds a string in linear time (Knuth, Morris and Pratt). {@link String#indexOf} needs the product of both lengths for
 * repetitive input. Immutable.
 */
public final class Substring {

    /** The JDK finds a start of this length quickly in any text. */
    private static final int START_CHARS = 8;

    private final String wanted;
    private final String start;

    /** For each length of a match, the longest shorter match that ends at the same place. */
    private final int[] fallback;

    public Substring(String wanted) {
        this.wanted = wanted;
        this.start = wanted.substring(0, Math.min(wanted.length(), START_CHARS));
        this.fallback = new int[wanted.length() + 1];
        for (int length = 2; length <= wanted.length(); length++) {
            fallback[length] = extend(fallback[length - 1], wanted.charAt(length - 1));
        }
    }

    public int length() {
        return wanted.length();
    }

    /** The index of the first occurrence at or after {@code from}, or -1. */
    public int indexIn(String text, int from) {
        int matched = 0;
        int next = from;
        while (matched < wanted.length()) {
            next = matched == 0 ? text.indexOf(start, next) : next;
            if (next < 0 || next == text.length()) {
                return -1;
            }
            matched = extend(matched, text.charAt(next++));
        }
        return next - matched;
    }

    /** The number of occurrences that do not overlap; 0 for the empty string. */
    public int countIn(String text) {
        int count = 0;
        for (int at = wanted.isEmpty() ? -1 : indexIn(text, 0); at >= 0; at = indexIn(text, at + wanted.length())) {
            count++;
        }
        return count;
    }

    private int extend(int matched, char next) {
        int length = matched;
        while (length > 0 && wanted.charAt(length) != next) {
            length = fallback[length];
        }
        return wanted.charAt(length) == next ? length + 1 : 0;
    }
}
