// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Adds up sizes by key, and finds the largest. Of equal ones, the last key counts as the largest. Not thread-safe.
 *
 * @param <K> what has a size
 */
final class SizeRanking<K extends Comparable<K>> {

    private record Ranked<K>(K key, HistorySize size) {}

    private final Map<K, Ranked<K>> byKey = new HashMap<>();
    private final NavigableSet<Ranked<K>> byMemory = sorted(HistorySize::memory);
    private final NavigableSet<Ranked<K>> byDisk = sorted(HistorySize::disk);

    private static <K extends Comparable<K>> NavigableSet<Ranked<K>> sorted(ToLongFunction<HistorySize> bytes) {
        return new TreeSet<>(Comparator.comparingLong((Ranked<K> each) -> bytes.applyAsLong(each.size()))
                .thenComparing(Ranked::key));
    }

    /** Adds a size or, with the sign -1, subtracts it. A key leaves when its sum is zero. */
    void add(K key, int sign, HistorySize size) {
        Ranked<K> before = byKey.remove(key);
        if (before != null) {
            byMemory.remove(before);
            byDisk.remove(before);
        }
        Ranked<K> after = new Ranked<>(key, (before == null ? HistorySize.ZERO : before.size()).plus(sign, size));
        if (!after.size().equals(HistorySize.ZERO)) {
            byKey.put(key, after);
            byMemory.add(after);
            byDisk.add(after);
        }
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    /** It must not be empty. */
    K largest(boolean isOnDisk) {
        return (isOnDisk ? byDisk : byMemory).last().key();
    }
}
