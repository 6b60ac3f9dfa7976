// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Counts the versions that are not {@linkplain ProtectedVersions protected}, and drops them beyond a budget: the oldest
 * ones of the largest history first. The choice depends only on the entries, so it is the same after a snapshot was
 * restored. Changed under the monitor of its {@link ConfigState}; any thread reads the numbers.
 */
public final class OldVersions {

    /** Each step copies a history, so a long one loses this part of its old versions at once. */
    private static final int PARTS = 16;

    private final Map<ConfigKey, ConfigEntry> entries;

    /** The configurations that have old versions. */
    private final Map<ConfigKey, Ranked> counted = new HashMap<>();

    private final NavigableSet<Ranked> byMemory = ranking(HistorySize::memory);
    private final NavigableSet<Ranked> byDisk = ranking(HistorySize::disk);

    /** Most servers never exceed a budget, so the rankings stay empty until then. */
    private boolean isRanked;

    private volatile HistorySize size = HistorySize.ZERO;
    private volatile HistorySize protectedSize = HistorySize.ZERO;
    private volatile Drops drops = Drops.NONE;

    /** How many versions were dropped early since this state was loaded, by the part of the budget that was exceeded. */
    public record Drops(long forMemory, long forDisk) {

        public static final Drops NONE = new Drops(0, 0);
    }

    private record Ranked(ConfigKey key, HistorySize size) {}

    OldVersions(Map<ConfigKey, ConfigEntry> entries) {
        this.entries = entries;
    }

    private static NavigableSet<Ranked> ranking(ToLongFunction<HistorySize> bytes) {
        return new TreeSet<>(Comparator.comparingLong((Ranked each) -> bytes.applyAsLong(each.size()))
                .thenComparing(Ranked::key));
    }

    /** What dropping all old versions would free. */
    public HistorySize size() {
        return size;
    }

    /** What would remain. The memory includes rules and rollouts, but no reservations. */
    public HistorySize protectedSize() {
        return protectedSize;
    }

    public Drops drops() {
        return drops;
    }

    /**
     * Adds an entry or, with the sign -1, removes it.
     *
     * @param kept the entry with only its protected versions
     */
    void count(ConfigEntry entry, ConfigEntry kept, int sign) {
        HistorySize ofKept = HistorySize.of(kept.history());
        protectedSize = protectedSize().plus(sign, new HistorySize(ConfigMemory.of(kept), ofKept.disk()));
        if (kept.history().size() == entry.history().size()) {
            return;
        }
        Ranked old = sign < 0
                ? Objects.requireNonNull(counted.remove(entry.key()))
                : counted.computeIfAbsent(
                        entry.key(),
                        key -> new Ranked(key, HistorySize.of(entry.history()).plus(-1, ofKept)));
        size = size().plus(sign, old.size());
        if (isRanked) {
            rank(old, sign);
        }
    }

    private void rank(Ranked old, int sign) {
        if (sign < 0) {
            byMemory.remove(old);
            byDisk.remove(old);
        } else {
            byMemory.add(old);
            byDisk.add(old);
        }
    }

    /** @param replace stores and counts a shortened entry */
    void dropBeyond(HistorySize budget, Consumer<ConfigEntry> replace) {
        while (size.exceeds(budget) && !counted.isEmpty()) {
            rankOnce();
            boolean isForDisk = size.disk() > budget.disk();
            ConfigEntry largest = Objects.requireNonNull(
                    entries.get((isForDisk ? byDisk : byMemory).last().key()));
            ConfigEntry shorter = withoutOldest(largest);
            replace.accept(shorter);
            int dropped = largest.history().size() - shorter.history().size();
            Drops before = drops;
            drops = isForDisk
                    ? new Drops(before.forMemory(), before.forDisk() + dropped)
                    : new Drops(before.forMemory() + dropped, before.forDisk());
        }
    }

    private void rankOnce() {
        if (!isRanked) {
            isRanked = true;
            counted.values().forEach(each -> rank(each, 1));
        }
    }

    private static ConfigEntry withoutOldest(ConfigEntry entry) {
        Set<Long> kept = ProtectedVersions.of(entry).history().stream()
                .map(ConfigVersion::revision)
                .collect(Collectors.toSet());
        int surplus = Math.max(1, (entry.history().size() - kept.size()) / PARTS);
        List<ConfigVersion> rest = new ArrayList<>(entry.history().size());
        for (ConfigVersion version : Lists.reverse(entry.history())) {
            if (surplus > 0 && !kept.contains(version.revision())) {
                surplus--;
            } else {
                rest.add(version);
            }
        }
        return entry.withHistory(List.copyOf(Lists.reverse(rest)));
    }
}
