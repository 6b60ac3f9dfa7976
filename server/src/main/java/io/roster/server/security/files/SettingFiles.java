// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.files;

import com.google.common.base.CharMatcher;
import io.roster.server.files.FileSlices;
import io.roster.server.files.TextBytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/** Reads the files that settings name. Stateless; thread: any. */
public final class SettingFiles {

    /** White space outside ASCII, the zero-width space, the word joiner, and a byte order mark inside a text. */
    private static final CharMatcher INVISIBLE =
            CharMatcher.whitespace().and(CharMatcher.ascii().negate()).or(CharMatcher.anyOf("\u200B\u2060\uFEFF"));

    private SettingFiles() {}

    /** Returns the text of a file; a longer one is rejected. */
    public static String text(String setting, Path file, int maxBytes, String expected) throws UnusableFileException {
        return decode(setting, file, read(setting, file, maxBytes, expected), expected);
    }

    /** Returns the text of a file whose bytes have been read already. */
    public static String decode(String setting, Path file, byte[] content, String expected)
            throws UnusableFileException {
        try {
            return TextBytes.decode(content);
        } catch (IOException malformed) {
            throw new UnusableFileException(setting, file, "is not UTF-8 text", expected);
        }
    }

    /**
     * Rejects invisible spaces, which would silently become a part of a name or a path.
     *
     * @param firstLine the number of the line at which the text begins in the file
     */
    public static void checkSpaces(String setting, Path file, String text, int firstLine) throws UnusableFileException {
        int at = INVISIBLE.indexIn(text);
        if (at >= 0) {
            long line = firstLine - 1 + text.substring(0, at + 1).lines().count();
            String problem = "has the invisible character U+%04X in line %s".formatted((int) text.charAt(at), line);
            throw new UnusableFileException(setting, file, problem, "a plain space, or none");
        }
    }

    private static byte[] read(String setting, Path file, int maxBytes, String expected) throws UnusableFileException {
        // The size of a pipe or a device is unknown.
        try (InputStream in = FileSlices.open(file)) {
            byte[] content = in.readNBytes(maxBytes + 1);
            if (content.length <= maxBytes) {
                return content;
            }
        } catch (IOException failure) {
            throw UnusableFileException.unreadable(setting, file, failure, expected);
        }
        throw new UnusableFileException(setting, file, "is larger than " + maxBytes + " bytes", expected);
    }
}
