// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.model.InstanceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the other spellings of a key in a table that compares strings. It holds only the keys that are not {@link
 * InstanceKey#canonical}, so ordinary IPv4 addresses cost no memory. The shard's loop writes; any thread may read.
 */
final class Spellings {

    private static final Comparator<Entry> ORDER =
            Comparator.comparing(Entry::canonical).thenComparing(Entry::spelling);

    /** How often each key was added. Null until the first one. */
    private volatile @Nullable NavigableMap<Entry, Integer> counts;

    private record Entry(InstanceKey canonical, String spelling) {}

    /** Counts a key that has entered the table with 1, and one that has left it with -1. */
    void count(InstanceKey key, int more) {
        InstanceKey canonical = key.canonical();
        if (canonical.equals(key)) {
            return;
        }
        NavigableMap<Entry, Integer> present = counts;
        if (present == null) {
            present = new ConcurrentSkipListMap<>(ORDER);
            counts = present;
        }
        present.merge(new Entry(canonical, key.ip()), more, (old, next) -> old + next == 0 ? null : old + next);
    }

    /** The other keys under which the table may have this address, in the same order on all servers. */
    List<InstanceKey> others(InstanceKey key) {
        InstanceKey canonical = key.canonical();
        NavigableMap<Entry, Integer> present = counts;
        if (present == null) {
            return canonical.equals(key) ? List.of() : List.of(canonical);
        }
        List<InstanceKey> found = new ArrayList<>(List.of(canonical));
        for (Entry each : present.tailMap(new Entry(canonical, "")).keySet()) {
            if (!each.canonical().equals(canonical)) {
                break;
            }
            found.add(new InstanceKey(each.spelling(), key.port(), key.cluster()));
        }
        found.remove(key);
        return found;
    }

    /** The same for an address in any cluster. The keys have the cluster of the given one. */
    List<InstanceKey> othersInAnyCluster(InstanceKey key) {
        NavigableMap<Entry, Integer> present = counts;
        if (present == null) {
            return others(key);
        }
        InstanceKey canonical = key.canonical();
        Set<InstanceKey> found = new LinkedHashSet<>(List.of(canonical));
        Entry first = new Entry(new InstanceKey(canonical.ip(), key.port(), ""), "");
        for (Entry each : present.tailMap(first).keySet()) {
            if (!InstanceMatch.ADDRESS.isSame(each.canonical(), canonical)) {
                break;
            }
            found.add(new InstanceKey(each.spelling(), key.port(), key.cluster()));
        }
        found.remove(key);
        return List.copyOf(found);
    }

    /** A key, and then its {@link #others}. */
    Stream<InstanceKey> all(InstanceKey key) {
        return Stream.concat(Stream.of(key), others(key).stream());
    }
}
