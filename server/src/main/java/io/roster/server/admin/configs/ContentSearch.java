// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Substring;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One search in stored contents that its caller may read. It takes linear time, and never decrypts. Each content is a
 * step of the thread's {@link Work}. Thread: one that may wait for the disk.
 */
public final class ContentSearch {

    /** The contents that one search may look through. */
    private static final long MAX_READ_BYTES = 256 << 20;

    /** Of all parts. No URL can be that long. */
    private static final int MAX_CHARS = 64 << 10;

    /** How much of a line is shown on each side of a match. */
    private static final int CONTEXT_BYTES = 80;

    private final ContentReads contentReads;

    /** See {@link #undecoded}. */
    private final List<Substring> parts;

    private long readBytes;

    /** A line, counted from 1, or its part around a match. */
    public record Line(int number, String text) {}

    /** @param parts the strings that a content must have, in this order; in lower case for {@link #firstLine} */
    public ContentSearch(ContentReads contentReads, List<String> parts) {
        int chars = parts.stream().mapToInt(String::length).sum();
        if (chars > MAX_CHARS) {
            throw RegistryException.invalid("text", ErrorText.CHARACTERS.of(chars), "at most " + MAX_CHARS);
        }
        this.contentReads = contentReads;
        this.parts = parts.stream()
                .map(part -> new Substring(undecoded(part.getBytes(UTF_8))))
                .toList();
    }

    /** Whether every content matches. */
    public boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Whether a content has the parts exactly, as Nacos compares them. */
    public boolean matches(ConfigVersion version) {
        return isEmpty() || Work.runOnStored(() -> indexIn(undecoded(readChecked(version))) >= 0);
    }

    /** The line of the first match, or null. Ignores ASCII case, and ciphertext, which matches short words by chance. */
    public @Nullable Line firstLine(ConfigVersion version) {
        return Work.runOnStored(() -> {
                    String content = SealedValues.abbreviate(undecoded(readChecked(version)));
                    int found = indexIn(lowerCase(content));
                    return found < 0
                            ? Optional.<Line>empty()
                            : Optional.of(
                                    line(content, found, found + parts.get(0).length()));
                })
                .orElse(null);
    }

    /** Reads a content. Throws RESOURCE_EXHAUSTED if this search has read too much. */
    public byte[] read(ConfigVersion version) {
        readBytes += version.digest().length();
        if (readBytes > MAX_READ_BYTES) {
            throw RegistryException.exhausted(
                    "bytes of a search", MAX_READ_BYTES, "name a group, or a part of the dataId");
        }
        return contentReads.read(version);
    }

    public long readBytes() {
        return readBytes;
    }

    private byte[] readChecked(ConfigVersion version) {
        // The content, and its copy as a string.
        Work.checkRoomFor(2L * version.digest().length());
        return read(version);
    }

    private static String lowerCase(String undecoded) {
        Work.checkRoomFor(2L * undecoded.length());
        byte[] bytes = undecoded.getBytes(ISO_8859_1);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) Ascii.toLowerCase((char) (bytes[i] & 0xFF));
        }
        return undecoded(bytes);
    }

    /** One character for each byte. Decoding would need up to four times the memory. */
    private static String undecoded(byte[] utf8) {
        return new String(utf8, ISO_8859_1);
    }

    /** Where the first part begins, or -1 unless all follow. */
    private int indexIn(String content) {
        int first = -1;
        int from = 0;
        for (Substring part : parts) {
            int found = part.indexIn(content, from);
            if (found < 0) {
                return -1;
            }
            first = first < 0 ? found : first;
            from = found + part.length();
        }
        return first;
    }

    private static Line line(String content, int matchStart, int matchEnd) {
        int number = 1;
        int start = 0;
        for (int i = 0; i < matchStart; i++) {
            if (isLineEnd(content, i) && !content.startsWith("\r\n", i)) {
                number++;
                start = i + 1;
            }
        }
        int end = matchEnd;
        while (!isLineEnd(content, end)) {
            end++;
        }
        int from = characterStart(content, Math.max(start, matchStart - CONTEXT_BYTES));
        int to = characterStart(content, Math.min(end, matchEnd + CONTEXT_BYTES));
        String text = new String(content.substring(from, to).getBytes(ISO_8859_1), UTF_8);
        return new Line(number, (from > start ? "…" : "") + text.strip() + (to < end ? "…" : ""));
    }

    private static boolean isLineEnd(String content, int index) {
        return index == content.length() || content.charAt(index) == '\n' || content.charAt(index) == '\r';
    }

    /** Skips the continuation bytes of UTF-8: at most three, since an old content may have another charset. */
    private static int characterStart(String content, int index) {
        int next = index;
        while (next < Math.min(content.length(), index + 3) && (content.charAt(next) & 0xC0) == 0x80) {
            next++;
        }
        return next;
    }
}
