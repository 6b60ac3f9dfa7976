// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.files;

import com.google.common.base.CharMatcher;
import io.roster.server.files.FileSlices;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** Reads the files that settings name. Stateless; thread: any. */
public final class SettingFiles {

    private SettingFiles() {}

    /** Returns the content of a file; a longer one is refused. */
    public static byte[] read(String setting, Path file, int maxBytes, String expected) throws UnusableFileException {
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

    /** The same for a text as editors save it: in UTF-8 or UTF-16, with a byte order mark, with spaces that do not break. */
    public static String text(String setting, Path file, int maxBytes, String expected) throws UnusableFileException {
        return decode(setting, file, read(setting, file, maxBytes, expected));
    }

    /** The same for a content that is read already. */
    public static String decode(String setting, Path file, byte[] content) throws UnusableFileException {
        String text = new String(withoutByteOrderMark(content), StandardCharsets.UTF_8);
        int wrong = CharMatcher.anyOf("\uFFFD\0").indexIn(text);
        if (wrong >= 0) {
            throw new UnusableFileException(
                    setting,
                    file,
                    "is not UTF-8 in line "
                            + text.substring(0, wrong + 1).lines().count(),
                    "this file saved as UTF-8");
        }
        return text.replaceAll("[\\uFEFF\\u200B]", "").replaceAll("[\\u00A0\\u3000]", " ");
    }

    /** Content that begins with the byte order mark of UTF-8 or UTF-16, as plain UTF-8. Other content stays as it is. */
    public static byte[] withoutByteOrderMark(byte[] bytes) {
        if (bytes.length > 1 && (bytes[0] & 0xfe) == 0xfe && (bytes[0] ^ bytes[1]) == 1) {
            return new String(bytes, StandardCharsets.UTF_16).getBytes(StandardCharsets.UTF_8);
        }
        boolean isMarked =
                bytes.length > 2 && bytes[0] == (byte) 0xef && bytes[1] == (byte) 0xbb && bytes[2] == (byte) 0xbf;
        return isMarked ? Arrays.copyOfRange(bytes, 3, bytes.length) : bytes;
    }
}
