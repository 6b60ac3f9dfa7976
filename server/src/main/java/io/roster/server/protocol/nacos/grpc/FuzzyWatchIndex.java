// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.core.model.ServiceName;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The fuzzy watches of all clients on one kind of names, by pattern. Thread: any. */
final class FuzzyWatchIndex {

    /** As many as a whole Nacos server takes. */
    static final int MAX_PATTERNS_PER_CLIENT = 20;

    /** The most patterns at once, because each new or removed service name is compared with all. */
    static final int MAX_PATTERNS = 4 * MAX_PATTERNS_PER_CLIENT;

    private static final int MAX_PATTERNS_PER_PRINCIPAL = MAX_PATTERNS / 2;

    private final Map<FuzzyPattern, Set<FuzzyWatch>> watches = new ConcurrentHashMap<>();
    private final WatchedNames names;

    FuzzyWatchIndex(WatchedNames names) {
        this.names = names;
    }

    WatchedNames names() {
        return names;
    }

    /** Configurations change seldom, so only the patterns of each client are limited. */
    boolean isOfConfigs() {
        return names instanceof WatchedNames.Configs;
    }

    /**
     * Adds a watch.
     *
     * @return false if there would be too many patterns, in all or of the watch's principal
     */
    synchronized boolean add(FuzzyWatch watch) {
        if (!isOfConfigs()
                && !watches.containsKey(watch.pattern())
                && (watches.size() >= MAX_PATTERNS || patternsOf(watch.principal()) >= MAX_PATTERNS_PER_PRINCIPAL)) {
            return false;
        }
        watches.computeIfAbsent(watch.pattern(), pattern -> ConcurrentHashMap.newKeySet())
                .add(watch);
        return true;
    }

    /** The patterns of a principal; 0 if authentication is off. */
    private long patternsOf(String principal) {
        return principal.isEmpty()
                ? 0
                : watches.values().stream()
                        .filter(watching -> watching.stream()
                                .anyMatch(each -> each.principal().equals(principal)))
                        .count();
    }

    synchronized void remove(FuzzyWatch watch) {
        watches.computeIfPresent(watch.pattern(), (pattern, watching) -> {
            watching.remove(watch);
            return watching.isEmpty() ? null : watching;
        });
    }

    /** A name may have begun or ceased to exist. */
    void onChange(ServiceName service) {
        watches.forEach((pattern, watching) -> {
            if (pattern.matches(service)) {
                watching.forEach(watch -> watch.onChange(service));
            }
        });
    }
}
