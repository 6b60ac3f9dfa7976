// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The fuzzy watches of all clients on one kind of names, by pattern. Thread: any. */
final class FuzzyWatchIndex {

    /** As many as a whole Nacos server takes. */
    static final int MAX_PATTERNS_PER_CLIENT = 20;

    /** The most patterns at once, because each new or removed service name is compared with all. */
    static final int MAX_PATTERNS = 4 * MAX_PATTERNS_PER_CLIENT;

    private final Budget patterns = new Budget("patterns of fuzzy watches", MAX_PATTERNS, 0.5, "cancel some watches");

    /** For each pattern, the watch whose principal is charged for it. Guarded by this object's monitor. */
    private final Map<FuzzyPattern, FuzzyWatch> charged = new HashMap<>();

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
        if (!isOfConfigs() && !watches.containsKey(watch.pattern())) {
            if (!patterns.fits(watch.principal(), 1)) {
                return false;
            }
            patterns.count(watch.principal(), 1);
            charged.put(watch.pattern(), watch);
        }
        watches.computeIfAbsent(watch.pattern(), pattern -> ConcurrentHashMap.newKeySet())
                .add(watch);
        return true;
    }

    synchronized void remove(FuzzyWatch watch) {
        Set<FuzzyWatch> remaining = watches.computeIfPresent(watch.pattern(), (pattern, watching) -> {
            watching.remove(watch);
            return watching.isEmpty() ? null : watching;
        });
        if (!charged.remove(watch.pattern(), watch)) {
            return;
        }
        patterns.count(watch.principal(), -1);
        if (remaining != null) {
            FuzzyWatch next = remaining.iterator().next();
            patterns.count(next.principal(), 1);
            charged.put(watch.pattern(), next);
        }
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
