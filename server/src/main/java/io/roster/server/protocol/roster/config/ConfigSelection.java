// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import com.google.common.collect.Iterators;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The configurations that a Watch call has named, by their names or by how these begin. No selector selects what another one does,
 * so each configuration is visited once, and only the selector before its name can match. Immutable.
 */
final class ConfigSelection {

    /** Whether each selector is the beginning of a name. */
    private final NavigableMap<ConfigKey, Boolean> selectors = new TreeMap<>();

    /** A name, or the beginning of names. */
    record Selector(ConfigKey key, boolean isPrefix) {}

    ConfigSelection(Collection<Selector> wanted) {
        List<Selector> sorted = wanted.stream()
                .sorted(Comparator.comparing(Selector::key).thenComparing(each -> !each.isPrefix()))
                .toList();
        for (Selector each : sorted) {
            if (!matches(each.key())) {
                selectors.put(each.key(), each.isPrefix());
            }
        }
    }

    /** The names and beginnings of names, without those that another one includes. */
    Set<ConfigKey> keys() {
        return Collections.unmodifiableSet(selectors.keySet());
    }

    /** The whole names. */
    Stream<ConfigKey> names() {
        return selectors.entrySet().stream().filter(each -> !each.getValue()).map(Map.Entry::getKey);
    }

    Stream<Selector> selectors() {
        return selectors.entrySet().stream().map(each -> new Selector(each.getKey(), each.getValue()));
    }

    /** Replaces each prefix with its parts. One without parts stays, so that its authorization fails. */
    ConfigSelection narrowed(Function<ConfigKey, List<ConfigKey>> partsOfPrefix) {
        return new ConfigSelection(selectors()
                .flatMap(each -> {
                    List<ConfigKey> parts = each.isPrefix() ? partsOfPrefix.apply(each.key()) : List.of();
                    return parts.isEmpty() ? Stream.of(each) : parts.stream().map(part -> new Selector(part, true));
                })
                .toList());
    }

    boolean matches(ConfigKey key) {
        Map.Entry<ConfigKey, Boolean> before = selectors.floorEntry(key);
        if (before == null || !before.getValue()) {
            return before != null && before.getKey().equals(key);
        }
        ConfigKey prefix = before.getKey();
        return key.namespace().equals(prefix.namespace())
                && key.group().equals(prefix.group())
                && key.dataId().startsWith(prefix.dataId());
    }

    /** The keys of the selected configurations, found while they are visited. An inherited one may come twice. */
    Iterator<ConfigKey> in(ConfigState state) {
        return Iterators.concat(Iterators.transform(
                selectors.entrySet().iterator(),
                each -> state.withInherited(each.getKey().namespace(), namespace -> {
                    ConfigKey key = each.getKey().in(namespace);
                    return each.getValue()
                            ? state.startingWith(key)
                            : Stream.ofNullable(state.find(key)).toList();
                })));
    }

    boolean hasPrefix() {
        return selectors.containsValue(true);
    }
}
