// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Reads query strings and forms: {@code name=value} pairs, percent-encoded in UTF-8 or in the charset that the
 * parameter {@code encoding} names. Bytes that are invalid in that charset are refused, never replaced.
 */
public final class FormDecoder {

    /** The parameter that names the charset of all values. */
    public static final String ENCODING = "encoding";

    /** Three times as many as any API here has. */
    private static final int MAX_PAIRS = 64;

    /** Pairs that repeat another one are not kept, but millions of them would take half a second. */
    private static final int MAX_READ_PAIRS = 10_000;

    /** Three times as long as the longest token, which may be percent-encoded. */
    private static final int MAX_SELECTED_BYTES = 12_288;

    /** All names and values without their percent-encoding: the largest content of a configuration, and 1 MiB more. */
    private static final int MAX_DECODED_BYTES = 11 << 20;

    private static final String NAME = "name of a parameter";
    private static final char REPLACED = '\uFFFD';

    /** The values without their percent-encoding, as parts of the arrays that they have arrived in. */
    private final Map<String, ByteBuffer> raw = new LinkedHashMap<>();

    private final Repeated repeated;

    /** The further values of parameters that are joined. */
    private final ListMultimap<String, ByteBuffer> further = ArrayListMultimap.create(0, 1);

    private int decodedBytes;
    private int readPairs;

    /** What two different values of one parameter mean. An empty one always gives way. */
    public enum Repeated {
        REFUSED,
        FIRST_COUNTS,
        /** They are one value with a comma between them. */
        JOINED
    }

    private FormDecoder(Repeated repeated) {
        this.repeated = repeated;
    }

    /**
     * Reads the pairs of a request.
     *
     * @param query the undecoded query string of the URI, or null
     * @param form the body if it is a form, or null; changed, because the values are decoded in place
     * @param parts the fields of a form with parts
     * @param hasCharset whether the parameter {@code encoding} names the charset; else it is a parameter like others
     * @throws HttpError if the pairs are malformed
     */
    public static Parameters decode(
            @Nullable String query,
            byte @Nullable [] form,
            List<Map.Entry<String, byte[]>> parts,
            boolean hasCharset,
            Repeated repeated) {
        if ((query == null || query.isEmpty()) && (form == null || form.length == 0) && parts.isEmpty()) {
            return Parameters.NONE;
        }
        FormDecoder decoder = new FormDecoder(repeated);
        if (query != null) {
            decoder.take(query.getBytes(StandardCharsets.UTF_8));
        }
        if (form != null) {
            decoder.take(form);
        }
        parts.forEach(part -> decoder.add(part.getKey(), ByteBuffer.wrap(part.getValue())));
        return decoder.parameters(hasCharset);
    }

    /**
     * Reads only some pairs of a request, whose names are written as they are. All others are skipped.
     *
     * @param form the body if it is a form, or null; not changed
     * @throws HttpError as {@link #decode}, or if a value is longer than any valid one
     */
    static Parameters select(Set<String> names, @Nullable String query, byte @Nullable [] form) {
        if (names.isEmpty()) {
            return Parameters.NONE;
        }
        FormDecoder decoder = new FormDecoder(Repeated.REFUSED);
        if (query != null) {
            decoder.select(names, query.getBytes(StandardCharsets.UTF_8));
        }
        if (form != null) {
            decoder.select(names, form);
        }
        return decoder.raw.isEmpty() ? Parameters.NONE : decoder.parameters(true);
    }

    private Parameters parameters(boolean hasCharset) {
        Charset charset = hasCharset ? charset() : StandardCharsets.UTF_8;
        Map<String, String> values = new HashMap<>();
        raw.forEach((name, value) -> values.put(name, text(name, value, charset)));
        for (String name : further.keySet()) {
            StringJoiner joined = new StringJoiner(",").add(values.get(name));
            further.get(name).forEach(value -> joined.add(text(name, value, charset)));
            values.put(name, joined.toString());
        }
        return new Parameters(Map.copyOf(values));
    }

    /** Reads a pair from its place in an array. */
    @FunctionalInterface
    private interface Pair {
        void read(byte[] bytes, int start, int end);
    }

    private static void forEachPair(byte[] pairs, Pair pair) {
        int start = 0;
        for (int i = 0; i <= pairs.length; i++) {
            if (i == pairs.length || pairs[i] == '&') {
                if (i > start) {
                    pair.read(pairs, start, i);
                }
                start = i + 1;
            }
        }
    }

    private void take(byte[] pairs) {
        forEachPair(pairs, this::takePair);
    }

    private void select(Set<String> names, byte[] pairs) {
        forEachPair(pairs, (bytes, start, end) -> {
            for (String name : names) {
                if (isNamed(name, bytes, start, end)) {
                    selectPair(name, bytes, start, end);
                }
            }
        });
    }

    private static boolean isNamed(String name, byte[] bytes, int start, int end) {
        int length = name.length();
        if (end - start <= length || bytes[start + length] != '=') {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (bytes[start + i] != name.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private void selectPair(String name, byte[] bytes, int start, int end) {
        if (end - start > MAX_SELECTED_BYTES) {
            throw HttpError.illegal(name, "it is too long.");
        }
        takePair(Arrays.copyOfRange(bytes, start, end), 0, end - start);
    }

    private void takePair(byte[] bytes, int start, int end) {
        int split = start;
        while (split < end && bytes[split] != '=') {
            split++;
        }
        ByteBuffer encodedName = unescape(bytes, start, split);
        count(NAME, encodedName);
        String name = text(NAME, encodedName, StandardCharsets.UTF_8);
        add(name, unescape(bytes, Math.min(split + 1, end), end));
    }

    /** Comes before the bytes become a string, which can need four times their memory meanwhile. */
    private void count(String name, ByteBuffer decoded) {
        decodedBytes += decoded.remaining();
        if (decodedBytes > MAX_DECODED_BYTES) {
            throw HttpError.illegal(name, "all parameters together should not exceed " + MAX_DECODED_BYTES + " bytes.");
        }
    }

    private void add(String name, ByteBuffer value) {
        count(name, value);
        ByteBuffer former = raw.get(name);
        if (former == null || !former.hasRemaining()) {
            raw.put(name, value);
        } else if (value.hasRemaining() && !former.equals(value)) {
            switch (repeated) {
                case REFUSED -> throw HttpError.illegal(name, "it is given twice with different values.");
                case JOINED -> further.put(name, value);
                case FIRST_COUNTS -> {}
            }
        }
        if (raw.size() + further.size() > MAX_PAIRS || ++readPairs > MAX_READ_PAIRS) {
            throw HttpError.invalid("too many parameters (expected: at most " + MAX_PAIRS + ")");
        }
    }

    /** Decodes a part of an array in place, so that a long text is not copied. */
    private static ByteBuffer unescape(byte[] bytes, int start, int end) {
        int to = start;
        for (int i = start; i < end; i++) {
            byte next = bytes[i];
            if (next == '+') {
                next = ' ';
            } else if (next == '%') {
                int high = i + 2 < end ? Character.digit(bytes[i + 1], 16) : -1;
                int low = i + 2 < end ? Character.digit(bytes[i + 2], 16) : -1;
                if (high < 0 || low < 0) {
                    throw HttpError.invalid("a % in a parameter is not followed by two hex digits");
                }
                next = (byte) (high << 4 | low);
                i += 2;
            }
            bytes[to++] = next;
        }
        return ByteBuffer.wrap(bytes, start, to - start);
    }

    private Charset charset() {
        ByteBuffer named = raw.get(ENCODING);
        String name = named == null
                ? ""
                : StandardCharsets.ISO_8859_1
                        .decode(named.duplicate())
                        .toString()
                        .strip();
        if (name.isEmpty()) {
            return StandardCharsets.UTF_8;
        }
        try {
            return Charset.forName(name);
        } catch (IllegalCharsetNameException | UnsupportedCharsetException unknown) {
            throw HttpError.illegal(ENCODING, "no such charset is known.");
        }
    }

    private static String text(String name, ByteBuffer bytes, Charset charset) {
        if (charset.equals(StandardCharsets.UTF_8)) {
            // Needs no memory besides the text. A malformed byte becomes this character, which may also be in the text
            // itself.
            String text = new String(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining(), charset);
            if (text.indexOf(REPLACED) < 0) {
                return text;
            }
        }
        try {
            return charset.newDecoder().decode(bytes.duplicate()).toString();
        } catch (CharacterCodingException malformed) {
            throw HttpError.illegal(name, "it is not encoded in " + charset + '.');
        }
    }
}
