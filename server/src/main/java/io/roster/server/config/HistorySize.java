// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.List;

/**
 * The bytes that versions take, or may take. The estimate decides which versions a command drops, so it is part of the
 * Raft log's format: another estimate needs another field in the command.
 *
 * @param memory without their content
 * @param disk for one copy, with their content. Equal content counts once in each configuration.
 */
public record HistorySize(long memory, long disk) {

    static final HistorySize ZERO = new HistorySize(0, 0);

    private static final long VERSION = 200;
    private static final long CHARACTER = 2;
    private static final long ENTRY = 150;
    private static final long OWNERSHIP = 400;
    private static final long ROLLOUT = 2_000;
    private static final long CLIENT = 400;

    /** The size of one configuration's versions, the newest first. */
    static HistorySize of(List<ConfigVersion> history) {
        ContentDigest[] contents = new ContentDigest[4 * Integer.highestOneBit(history.size())];
        long memory = 0;
        long disk = 0;
        long attributes = 0;
        for (int i = history.size() - 1; i >= 0; i--) {
            ConfigVersion version = history.get(i);
            if (!sharesAttributes(history, i)) {
                attributes = ofAttributes(version);
                memory += attributes;
            }
            memory += withoutAttributes(version);
            disk += withoutAttributes(version) + attributes;
            if (!version.isRemoval() && addIfNew(contents, version.digest())) {
                disk += version.digest().length();
            }
        }
        return new HistorySize(memory, disk);
    }

    /** The size of an entry that can be dropped as a whole. {@link ConfigMemory} is finer, and may change. */
    static HistorySize ofWhole(ConfigEntry entry) {
        long bytes = ENTRY + CHARACTER * entry.key().dataId().length() + (entry.ownership() == null ? 0 : OWNERSHIP);
        Rollout rollout = entry.rollout();
        if (rollout != null) {
            bytes += ROLLOUT
                    + CLIENT
                            * (rollout.progress().places().size()
                                    + rollout.progress().failures().size());
        }
        return of(entry.history()).plus(1, new HistorySize(bytes, bytes));
    }

    /** A hash table with linear probing, because a HashSet would allocate for each version at each publish. */
    private static boolean addIfNew(ContentDigest[] table, ContentDigest content) {
        int slot = content.hashCode() & (table.length - 1);
        while (table[slot] != null) {
            if (table[slot].equals(content)) {
                return false;
            }
            slot = (slot + 1) & (table.length - 1);
        }
        table[slot] = content;
        return true;
    }

    /** The memory of one of these versions. */
    static long memoryOf(List<ConfigVersion> history, int index) {
        ConfigVersion version = history.get(index);
        return withoutAttributes(version) + (sharesAttributes(history, index) ? 0 : ofAttributes(version));
    }

    /** In memory, a version shares its attributes with the version before if they are equal. */
    private static boolean sharesAttributes(List<ConfigVersion> history, int index) {
        return index + 1 < history.size()
                && history.get(index + 1).attributes().equals(history.get(index).attributes());
    }

    private static long ofAttributes(ConfigVersion version) {
        return CHARACTER * version.attributes().length();
    }

    private static long withoutAttributes(ConfigVersion version) {
        return VERSION + CHARACTER * version.change().message().length();
    }

    /** Adds a size or, with the sign -1, subtracts it. */
    public HistorySize plus(int sign, HistorySize other) {
        return new HistorySize(memory + sign * other.memory, disk + sign * other.disk);
    }

    /** Whether either number is larger than that of a budget. */
    public boolean exceeds(HistorySize budget) {
        return memory > budget.memory || disk > budget.disk;
    }
}
