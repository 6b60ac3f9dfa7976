// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A version of the imported configuration. */
record Content(Map<String, String> values) {

    /** The keys without which the application does not start. */
    static final Content REQUIRED = new Content(Map.of("mail.host", "first", "banner.width", "80"));

    @Nullable
    String get(String key) {
        return values.get(key);
    }

    /** Null removes the key. */
    Content with(String key, @Nullable String value) {
        Map<String, String> changed = new HashMap<>(values);
        changed.compute(key, (same, former) -> value);
        return new Content(changed);
    }

    Content renamed(String key) {
        return with(key, null).with("renamed." + key, get(key));
    }

    /** The content in YAML. */
    @Override
    public String toString() {
        return values.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue() + '\n')
                .sorted()
                .collect(Collectors.joining());
    }
}
