// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.http;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.roster.server.config.ConfigRules;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.transport.grpc.ElementLimit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks a large message in JSON before it is parsed: only its contents may be large. The parser builds a tree of all values, and
 * copies a wrong value into its error several times. Used once, by one thread.
 */
final class LargeJson {

    /** The largest content or archive in base64, with room for the headers of the archive. */
    private static final int MAX_CONTENT_CHARACTERS = ConfigRules.MAX_CONTENT_BYTES / 2 * 3;

    /** Enough for the longest attributes and rule, also if each character is escaped. White space does not count. */
    private static final int MAX_OTHER_BYTES = 512 << 10;

    private final byte[] json;
    private final Set<List<String>> contents;

    /** The present key of each open object; an empty one for an array. */
    private final List<String> path = new ArrayList<>();

    private int elements;
    private int contentCharacters;
    private int otherBytes;

    private LargeJson(byte[] json, Set<List<String>> contents) {
        this.json = json;
        this.contents = contents;
    }

    /** The paths of the fields of a request that may be large: those named {@code content}, and those of type bytes. */
    static Set<List<String>> contentsOf(Descriptor type) {
        Set<List<String>> paths = new HashSet<>();
        for (FieldDescriptor field : type.getFields()) {
            for (List<String> rest : contentsOf(field)) {
                for (String name : List.of(field.getName(), field.getJsonName())) {
                    List<String> path = new ArrayList<>(field.isRepeated() ? List.of(name, "") : List.of(name));
                    path.addAll(rest);
                    paths.add(path);
                }
            }
        }
        return paths;
    }

    private static Set<List<String>> contentsOf(FieldDescriptor field) {
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            return contentsOf(field.getMessageType());
        }
        return field.getType() == FieldDescriptor.Type.BYTES || field.getName().equals("content")
                ? Set.of(List.of())
                : Set.of();
    }

    /**
     * Checks a message. Most mistakes in its syntax are left to the parser.
     *
     * @param json in UTF-8
     * @param contents see {@link #contentsOf(Descriptor)}
     * @return the memory that its elements need while it is parsed: in the tree and in the message
     * @throws RegistryException RESOURCE_EXHAUSTED if it has too many elements; INVALID_ARGUMENT if its values are too large, or if
     *     it has comments or stray quotes, which the parser would accept and which could hide elements
     */
    static long check(byte[] json, Set<List<String>> contents) {
        LargeJson message = new LargeJson(json, contents);
        message.scan();
        return 2L * ElementLimit.ELEMENT_BYTES * message.elements;
    }

    private void scan() {
        // The last byte outside of white space, and the place after the last punctuation.
        byte previous = ',';
        int start = 0;
        for (int at = 0; at < json.length; at++) {
            byte next = json[at];
            if (next == ' ' || next == '\n' || next == '\r' || next == '\t') {
                continue;
            }
            addOther(1);
            if (next == '"' && "[{,:".indexOf(previous) >= 0) {
                at = endOfString(at, isContent(previous));
            } else if ("\"'#/;=".indexOf(next) >= 0) {
                throw RegistryException.invalid("message", String.valueOf((char) next), "only JSON");
            } else if ("[{,:}]".indexOf(next) >= 0) {
                onPunctuation(start, at);
                start = at + 1;
            }
            previous = next;
        }
    }

    private boolean isContent(byte previous) {
        // A hash code of the path would take as long as the path is deep.
        return contents.stream().anyMatch(path::equals)
                && (previous == ':' || path.get(path.size() - 1).isEmpty());
    }

    private void onPunctuation(int start, int at) {
        byte mark = json[at];
        if ("[{,".indexOf(mark) >= 0 && ++elements > ElementLimit.MAX_ELEMENTS) {
            throw ElementLimit.tooMany();
        }
        if (mark == '[' || mark == '{') {
            path.add("");
        } else if (mark == ':' && !path.isEmpty()) {
            path.set(
                    path.size() - 1,
                    new String(json, start, at - start, StandardCharsets.ISO_8859_1)
                            .strip()
                            .replace("\"", ""));
        } else if (mark != ',' && !path.isEmpty()) {
            path.remove(path.size() - 1);
        }
    }

    /** Counts a string, and returns the place of its closing quote. */
    private int endOfString(int start, boolean isContent) {
        int at = start + 1;
        int escapes = 0;
        for (; at < json.length && json[at] != '"'; at++) {
            if (json[at] == '\\' && ++at < json.length) {
                escapes += json[at] == 'u' ? 5 : 1;
            }
        }
        if (!isContent) {
            addOther(at - start);
            return at;
        }
        contentCharacters += at - start - escapes;
        if (contentCharacters > MAX_CONTENT_CHARACTERS) {
            throw RegistryException.invalid(
                    String.join(".", path), "too large", ErrorText.AT_MOST_BYTES.of(ConfigRules.MAX_CONTENT_BYTES));
        }
        return at;
    }

    private void addOther(int bytes) {
        otherBytes += bytes;
        if (otherBytes > MAX_OTHER_BYTES) {
            throw RegistryException.invalid(
                    "message",
                    String.join(".", path),
                    "at most " + MAX_OTHER_BYTES + " bytes in all fields but the content");
        }
    }
}
