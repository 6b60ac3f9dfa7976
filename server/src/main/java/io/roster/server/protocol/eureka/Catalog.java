// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The applications that Eureka's clients can see, at one moment. Immutable, apart from its cache. Thread: any. */
final class Catalog {

    /** Zones times sets of grants times formats; further responses are put together again. */
    private static final int MAX_ENCODED = 64;

    /** A larger delta would save little. */
    private static final int MAX_CHANGES = 20_000;

    final SortedMap<String, ListedApplication> applications;
    final boolean hasZones;

    private final SortedMap<String, ApplicationChanges> changes;

    /** No change after this time is missing, unless it is older than {@link ApplicationChanges#KEPT_MS}. */
    private final long sinceMs;

    private final Cache<Object, EncodedList> encoded = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(MAX_ENCODED)
            .softValues()
            .build();

    /** An empty catalog. */
    Catalog(long nowMs) {
        this(new TreeMap<>(), new TreeMap<>(), nowMs);
    }

    private Catalog(
            SortedMap<String, ListedApplication> applications,
            SortedMap<String, ApplicationChanges> changes,
            long sinceMs) {
        this.applications = applications;
        this.changes = changes;
        this.sinceMs = sinceMs;
        this.hasZones = Iterables.any(applications.values(), ListedApplication::hasZones);
    }

    /** This catalog with new versions of some applications. If the changes exceed their limits, all are forgotten. */
    Catalog with(Map<String, ListedApplication> changed, long maxDeletedBytes, long nowMs) {
        SortedMap<String, ListedApplication> next = new TreeMap<>(applications);
        SortedMap<String, ApplicationChanges> history = new TreeMap<>(changes);
        changed.forEach((name, after) -> {
            ListedApplication before = after.instances.isEmpty() ? next.remove(name) : next.put(name, after);
            history.put(
                    name, history.computeIfAbsent(name, ApplicationChanges::new).with(before, after, nowMs));
        });
        long count = 0;
        long deletedBytes = 0;
        for (ApplicationChanges each : history.values()) {
            count += each.size();
            deletedBytes += each.deletedBytes;
        }
        return count > MAX_CHANGES || deletedBytes > maxDeletedBytes
                ? new Catalog(next, new TreeMap<>(), nowMs)
                : new Catalog(next, history, sinceMs);
    }

    /** @param hasGap whether changes until now may be missing */
    Catalog withoutOldChanges(boolean hasGap, long nowMs) {
        SortedMap<String, ApplicationChanges> kept = new TreeMap<>(changes);
        kept.replaceAll((name, each) -> each.withoutOld(nowMs));
        kept.values().removeIf(each -> each.size() == 0);
        return new Catalog(applications, kept, hasGap ? nowMs : sinceMs);
    }

    /** Whether the delta has all that a client may have missed, also if it has its list from another server. */
    boolean isDeltaComplete(long nowMs) {
        return nowMs - sinceMs >= ApplicationChanges.KEPT_MS;
    }

    List<ApplicationElement> whole(Audience audience) {
        return applications.values().stream().map(each -> each.seenBy(audience)).toList();
    }

    List<ApplicationElement> delta(Audience audience) {
        return changes.entrySet().stream()
                .map(each -> each.getValue().seenBy(audience, hasZones ? applications.get(each.getKey()) : null))
                .toList();
    }

    /** Puts a response together once. Concurrent requests for it wait for the first. */
    EncodedList encoded(Object key, Supplier<EncodedList> encoder) {
        EncodedList known = encoded.getIfPresent(key);
        return known != null ? known : encoded.asMap().computeIfAbsent(key, first -> encoder.get());
    }
}
