// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import org.jspecify.annotations.Nullable;

/**
 * Finds a merge conflict that nobody has resolved. Properties and plain text have no syntax that it would break. Only a
 * complete set of markers counts, since a line of equals signs also underlines a heading. Stateless; one pass.
 */
final class ConflictMarkers {
    private static final int USUAL_SIZE = 7;

    /** Git writes longer markers for nested conflicts, and if the attribute conflict-marker-size asks for them. */
    private static final int MAX_SIZE = 64;

    private ConflictMarkers() {}

    /** The place of the first complete set; null if there is none. */
    static @Nullable Sentence problem(byte[] content) {
        // By the size of the markers: the line that has opened a conflict, and whether its separator has followed.
        int[] opened = new int[MAX_SIZE + 1];
        boolean[] isSeparated = new boolean[MAX_SIZE + 1];
        int position = hasByteOrderMark(content) ? 3 : 0;
        for (int line = 1; position < content.length; line++) {
            int size = markerSize(content, position);
            if (size > 0 && content[position] == '<') {
                opened[size] = isSeparated[size] ? opened[size] : line;
            } else if (size > 0 && content[position] == '=') {
                isSeparated[size] = opened[size] > 0;
            } else if (size > 0 && isSeparated[size]) {
                return ConfigText.AT_LINE.of(opened[size], 1, ConfigText.MERGE_CONFLICT.of());
            }
            position = nextLine(content, position);
        }
        return null;
    }

    private static int nextLine(byte[] content, int start) {
        int end = start;
        while (!isLineEnd(content, end)) {
            end++;
        }
        return end + 1 < content.length && content[end] == '\r' && content[end + 1] == '\n' ? end + 2 : end + 1;
    }

    private static boolean isLineEnd(byte[] content, int at) {
        return at == content.length || content[at] == '\n' || content[at] == '\r';
    }

    private static boolean hasByteOrderMark(byte[] content) {
        return content.length > 2
                && content[0] == (byte) 0xef
                && content[1] == (byte) 0xbb
                && content[2] == (byte) 0xbf;
    }

    /** 0 if the line is no marker. */
    private static int markerSize(byte[] content, int start) {
        byte first = content[start];
        if (first != '<' && first != '=' && first != '>') {
            return 0;
        }
        int end = start;
        while (end < content.length && content[end] == first) {
            end++;
        }
        int size = end - start;
        int rest = end;
        while (rest < content.length && (content[rest] == ' ' || content[rest] == '\t')) {
            rest++;
        }
        boolean isEnded = isLineEnd(content, rest);
        boolean hasLabel = !isEnded && content[end] == ' ';
        // Long lines of these characters without a label are a banner.
        boolean isMarker = first == '=' ? isEnded : hasLabel || (isEnded && size == USUAL_SIZE);
        return isMarker && size >= USUAL_SIZE && size <= MAX_SIZE ? size : 0;
    }
}
