// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * Maps a text to a number with the same order: a text with a smaller number comes first. An IPv4 address fits in the
 * number as a whole, so that it need not be read to be compared. Other texts with equal numbers have to be compared
 * themselves: the number covers only their beginning.
 */
final class TextRank {

    private static final int BITS = 4;
    private static final int CHARACTERS = 15;

    // The ranks of characters. A character that cannot be part of an IPv4 address shares BEFORE_POINT or AFTER_COLON
    // with
    // others; the number ends there, because the characters after it are of no use for the order.
    private static final int BEFORE_POINT = 1;
    private static final int POINT = 2;
    private static final int SLASH = 3;
    private static final int DIGITS = 4;
    private static final int COLON = 14;
    private static final int AFTER_COLON = 15;

    private TextRank() {}

    static long of(String text) {
        long rank = 0;
        int length = Math.min(text.length(), CHARACTERS);
        boolean isWhole = length == text.length();
        int at = 0;
        while (at < length) {
            int next = rankOf(text.charAt(at));
            rank = (rank << BITS) | next;
            at++;
            if (next == BEFORE_POINT || next == AFTER_COLON) {
                isWhole = false;
                break;
            }
        }
        return (rank << (BITS * (CHARACTERS - at) + 1)) | (isWhole ? 0 : 1);
    }

    /** Whether no other text has the same number. */
    static boolean isWhole(long rank) {
        return (rank & 1) == 0;
    }

    private static int rankOf(char c) {
        if (c >= '0' && c <= '9') {
            return DIGITS + c - '0';
        }
        if (c > '9') {
            return c == ':' ? COLON : AFTER_COLON;
        }
        return c == '.' ? POINT : c == '/' ? SLASH : BEFORE_POINT;
    }
}
