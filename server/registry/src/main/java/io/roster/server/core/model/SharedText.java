// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Map;

/**
 * Finds an equal text that is in memory already. Most instances have the same clusters and the same metadata, so this
 * saves about 50 bytes for each of these texts. It knows only the texts that were used last, so its own size is
 * limited. Thread: any.
 */
final class SharedText {

    private static final int SLOTS = 1 << 10;
    private static final int MAX_LENGTH = 64;

    /** The text that was used last in each slot. If two threads write the same slot, one of the texts is not shared. */
    private static final String[] RECENT = new String[SLOTS];

    private SharedText() {}

    /** The text itself or an equal one. */
    static String of(String text) {
        if (text.length() > MAX_LENGTH) {
            return text;
        }
        int hash = text.hashCode();
        int slot = (hash ^ hash >>> 16) & SLOTS - 1;
        String recent = RECENT[slot];
        if (text.equals(recent)) {
            return recent;
        }
        RECENT[slot] = text;
        return text;
    }

    /** An unmodifiable copy with shared keys and values. */
    static Map<String, String> copyOf(Map<String, String> texts) {
        if (texts.isEmpty()) {
            return Map.of();
        }
        if (texts.size() == 1) {
            Map.Entry<String, String> only = texts.entrySet().iterator().next();
            return Map.of(of(only.getKey()), of(only.getValue()));
        }
        @SuppressWarnings({"unchecked", "rawtypes"}) // Java cannot create arrays of a generic type.
        Map.Entry<String, String>[] entries = new Map.Entry[texts.size()];
        int count = 0;
        for (Map.Entry<String, String> entry : texts.entrySet()) {
            entries[count++] = Map.entry(of(entry.getKey()), of(entry.getValue()));
        }
        return Map.ofEntries(entries);
    }
}
