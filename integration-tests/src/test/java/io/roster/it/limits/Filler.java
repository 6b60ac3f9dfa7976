// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/** The value of a field in any size. */
record Filler(String name, IntFunction<ByteString> value) {

    /** Falls into a million parts at each separator of the APIs. It needs no escapes in a form. */
    static final Filler SEPARATORS = repeating("", "1,/.*>>\1", "\2");

    static final Filler COMMAS = repeating("", "1,", "");
    static final Filler JSON_OBJECT = numbered("{", i -> "\"" + i + "\":\"1\",", "\"a\":\"1\"}");
    static final Filler JSON_ARRAY = numbered("[", i -> "{\"ip\":1,\"cfgId\":" + i + "},", "{}]");

    static final List<Filler> STRINGS = List.of(SEPARATORS, COMMAS);
    static final List<Filler> JSON_STRINGS = List.of(repeating("\"", "1,/.*>>", "\""), repeating("\"", "1,", "\""));
    static final List<Filler> JSON_ARRAYS = List.of(repeating("[", "{},", "{}]"), repeating("[", "1,", "1]"));
    static final List<Filler> JSON_NUMBERS = List.of(repeating("\"", "1", "\""), repeating("", "1", ""));

    private static final int BLOCK_BYTES = 4_096;

    ByteString of(int bytes) {
        return value.apply(bytes);
    }

    static Filler repeating(String start, String part, String end) {
        return repeating(part, copyFromUtf8(part)).between(start, end);
    }

    /** The value consists of references to one block, so it needs hardly any memory. */
    static Filler repeating(String name, ByteString part) {
        return new Filler(name, bytes -> {
            ByteString block = ByteString.copyFrom(copies(part, BLOCK_BYTES).toByteArray());
            return copies(block, bytes);
        });
    }

    private static ByteString copies(ByteString part, int bytes) {
        return ByteString.copyFrom(Collections.nCopies(bytes / part.size(), part));
    }

    static Filler numbered(String start, IntFunction<String> part, String end) {
        return numbered(part.apply(0), i -> copyFromUtf8(part.apply(i))).between(start, end);
    }

    /** Parts that differ from each other. Each size is computed once. */
    static Filler numbered(String name, IntFunction<ByteString> part) {
        Map<Integer, ByteString> values = new ConcurrentHashMap<>();
        return new Filler(
                name,
                size -> values.computeIfAbsent(size, bytes -> {
                    ByteArrayOutputStream all = new ByteArrayOutputStream();
                    for (int i = 0; all.size() < bytes; i++) {
                        all.writeBytes(part.apply(i).toByteArray());
                    }
                    return ByteString.copyFrom(all.toByteArray());
                }));
    }

    Filler between(String start, String end) {
        return new Filler(start + name + "..." + end, bytes -> between(start, of(bytes), end));
    }

    static ByteString between(String start, ByteString value, String end) {
        return copyFromUtf8(start).concat(value).concat(copyFromUtf8(end));
    }
}
