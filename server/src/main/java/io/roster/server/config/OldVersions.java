// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts what the history budget can drop, and drops it: the versions that are not {@linkplain ProtectedVersions
 * protected}, and the rest of each deleted configuration. The choice depends only on the entries, so it is the same after
 * a snapshot was restored. Changed under the monitor of its {@link ConfigState}; any thread reads the numbers.
 */
public final class OldVersions {

    /** Each step copies a history, so a long one loses this part of its old versions at once. */
    private static final int PARTS = 16;

    private final Map<ConfigKey, ConfigEntry> entries;

    /** The configurations of which anything can be dropped. */
    private final Map<ConfigKey, Droppable> counted = new HashMap<>();

    /** Most servers never exceed a budget, so each ranking exists only from its first use. */
    private @Nullable NamespaceRanking namespaces;

    /** For commands without {@link HistoryLimits#isByNamespace}. */
    private @Nullable SizeRanking<ConfigKey> histories;

    private volatile HistorySize size = HistorySize.ZERO;
    private volatile HistorySize deletedSize = HistorySize.ZERO;
    private volatile HistorySize protectedSize = HistorySize.ZERO;
    private int deletedCount;
    private HistoryLosses losses = new HistoryLosses();

    /**
     * @param revision that of its latest change
     * @param deleted what is left without the old versions; zero unless the configuration is gone
     */
    record Droppable(ConfigKey key, long revision, HistorySize old, HistorySize deleted) {}

    OldVersions(Map<ConfigKey, ConfigEntry> entries) {
        this.entries = entries;
    }

    /** What dropping all old versions would free. */
    public HistorySize size() {
        return size;
    }

    /** What dropping all deleted configurations would free after that. */
    public HistorySize deletedSize() {
        return deletedSize;
    }

    /** How many configurations are gone. */
    int deletedCount() {
        return deletedCount;
    }

    /** What would remain. The memory includes rules and rollouts, but no reservations. */
    public HistorySize protectedSize() {
        return protectedSize;
    }

    /** What a command with this rule can drop; see {@link HistoryLimits#isByNamespace}. */
    public HistorySize droppable(boolean isByNamespace) {
        return isByNamespace ? size().plus(1, deletedSize()) : size();
    }

    /** What was dropped since the last call. */
    HistoryLosses takeLosses() {
        HistoryLosses taken = losses;
        losses = new HistoryLosses();
        return taken;
    }

    /**
     * Adds an entry or, with the sign -1, removes it.
     *
     * @param kept the entry with only its protected versions
     */
    void count(ConfigEntry entry, ConfigEntry kept, int sign) {
        if (!entry.isGone()) {
            protectedSize = protectedSize()
                    .plus(
                            sign,
                            new HistorySize(
                                    ConfigMemory.of(kept),
                                    HistorySize.of(kept.history()).disk()));
            if (kept.history().size() == entry.history().size()) {
                return;
            }
        }
        Droppable config = sign < 0
                ? Objects.requireNonNull(counted.remove(entry.key()))
                : counted.computeIfAbsent(entry.key(), key -> droppable(entry, kept));
        size = size().plus(sign, config.old());
        deletedSize = deletedSize().plus(sign, config.deleted());
        deletedCount += entry.isGone() ? sign : 0;
        if (namespaces != null) {
            namespaces.add(config, sign);
        }
        if (histories != null) {
            histories.add(config.key(), sign, config.old());
        }
    }

    private static Droppable droppable(ConfigEntry entry, ConfigEntry kept) {
        return new Droppable(
                entry.key(),
                entry.history().get(0).revision(),
                HistorySize.of(entry.history()).plus(-1, HistorySize.of(kept.history())),
                entry.isGone() ? HistorySize.ofWhole(kept) : HistorySize.ZERO);
    }

    /**
     * @param replace stores and counts a shortened entry
     * @param forget removes a deleted configuration
     */
    void dropBeyond(
            HistorySize budget, boolean isByNamespace, Consumer<ConfigEntry> replace, Consumer<ConfigEntry> forget) {
        for (HistorySize left = droppable(isByNamespace);
                left.exceeds(budget) && !left.equals(HistorySize.ZERO);
                left = droppable(isByNamespace)) {
            boolean isForDisk = left.disk() > budget.disk();
            ConfigKey key =
                    isByNamespace ? namespaces().next(isForDisk) : histories().largest(isForDisk);
            ConfigEntry chosen = Objects.requireNonNull(entries.get(key));
            ConfigEntry shorter = withoutOldest(chosen);
            int dropped = chosen.history().size() - shorter.history().size();
            if (dropped > 0) {
                replace.accept(shorter);
            } else {
                forget.accept(chosen);
            }
            losses.add(key, dropped, dropped > 0 ? 0 : 1, isForDisk);
        }
    }

    private NamespaceRanking namespaces() {
        if (namespaces == null) {
            NamespaceRanking all = new NamespaceRanking();
            counted.values().forEach(each -> all.add(each, 1));
            namespaces = all;
            histories = null;
        }
        return namespaces;
    }

    private SizeRanking<ConfigKey> histories() {
        if (histories == null) {
            SizeRanking<ConfigKey> all = new SizeRanking<>();
            counted.values().forEach(each -> all.add(each.key(), 1, each.old()));
            histories = all;
        }
        return histories;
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
