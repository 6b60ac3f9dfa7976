// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.text.Suggestion;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the configurations that the author of a new one may have meant: its name in another group or namespace, and a
 * similar name in its own group. Not for an event loop.
 *
 * @param isCandidate whether a configuration may be named
 */
record SimilarConfigs(ConfigState configs, Predicate<ConfigEntry> isCandidate) {

    private static final int MAX_ELSEWHERE = 3;

    /** As many as the hint of a read compares. */
    private static final int MAX_NEIGHBORS = 1_000;

    /** Shorter names differ in one letter without being related. */
    private static final int MIN_MISTYPED_LENGTH = 4;

    /** The same name in other places, those of its own namespace first. */
    Stream<ConfigKey> elsewhere(ConfigKey key) {
        return keys(configs.all().stream().filter(each -> each.key().dataId().equals(key.dataId())))
                .sorted(Comparator.comparing(each -> !each.namespace().equals(key.namespace())))
                .limit(MAX_ELSEWHERE);
    }

    /** The name with another extension, or else the nearest one. A common extension does not make names similar. */
    Optional<ConfigKey> beside(ConfigKey key) {
        String stem = stem(key);
        Optional<ConfigKey> sameStem =
                startingWith(key, stem).filter(each -> stem(each).equals(stem)).findFirst();
        if (sameStem.isPresent() || stem.length() < MIN_MISTYPED_LENGTH) {
            return sameStem;
        }
        Map<String, ConfigKey> byStem = new TreeMap<>();
        startingWith(key, "").limit(MAX_NEIGHBORS).forEach(each -> byStem.putIfAbsent(stem(each), each));
        return Suggestion.nearest(stem, byStem.keySet()).map(byStem::get);
    }

    private Stream<ConfigKey> startingWith(ConfigKey place, String prefix) {
        return keys(configs.startingWith(new ConfigKey(place.namespace(), place.group(), prefix)).stream());
    }

    private Stream<ConfigKey> keys(Stream<ConfigEntry> entries) {
        return entries.filter(each -> each.current() != null)
                .filter(isCandidate)
                .map(ConfigEntry::key);
    }

    private static String stem(ConfigKey key) {
        int dot = key.dataId().lastIndexOf('.');
        return dot > 0 ? key.dataId().substring(0, dot) : key.dataId();
    }
}
