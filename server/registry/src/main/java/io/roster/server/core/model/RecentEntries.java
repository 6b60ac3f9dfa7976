// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A map that keeps its newest entries. When it is full, the namespace that takes the most room loses its oldest entry, so
 * that a busy namespace does not displace the entries of a quiet one. Not thread-safe.
 */
public final class RecentEntries<K, V> {
    private final TableSize size;
    private final Function<K, String> namespaceOf;
    private final Consumer<K> onRemoved;
    private final Map<K, Entry<V>> oldestFirst = new LinkedHashMap<>();
    private final Map<String, Part> parts = new HashMap<>();

    /** The values of {@link #parts}. A part is taken out while its size changes. */
    private final NavigableSet<Part> bySize =
            new TreeSet<>(Comparator.<Part>comparingLong(part -> part.bytes).thenComparing(part -> part.namespace));

    private long bytes;

    private record Entry<V>(V value, int bytes, long addedMs) {}

    /** The entries of one namespace. */
    private final class Part {
        private final String namespace;
        private final Set<K> keys = new LinkedHashSet<>(2);
        private long bytes;

        Part(String namespace) {
            this.namespace = namespace;
        }
    }

    public RecentEntries(TableSize size, Function<K, String> namespaceOf) {
        this(size, namespaceOf, key -> {});
    }

    /** Creates a map that reports the key of each entry that is removed, replaced or dropped. */
    public RecentEntries(TableSize size, Function<K, String> namespaceOf, Consumer<K> onRemoved) {
        this.size = size;
        this.namespaceOf = namespaceOf;
        this.onRemoved = onRemoved;
    }

    public @Nullable V get(K key) {
        Entry<V> entry = oldestFirst.get(key);
        return entry == null ? null : entry.value();
    }

    /** The keys, the oldest first, to be read only. */
    public Set<K> keys() {
        return oldestFirst.keySet();
    }

    /**
     * Adds an entry as the newest one.
     *
     * @param chars the characters of all its strings
     */
    public void put(K key, V value, int chars, long nowMs) {
        remove(key);
        Entry<V> entry = new Entry<>(value, size.bytesOf(chars), nowMs);
        oldestFirst.put(key, entry);
        Part part = parts.computeIfAbsent(namespaceOf.apply(key), Part::new);
        part.keys.add(key);
        count(part, entry.bytes());
        while (bytes > size.maxBytes()) {
            remove(bySize.last().keys.iterator().next());
        }
    }

    /** Gives an entry another value of the same size. It keeps its age. */
    public void replace(K key, V value) {
        oldestFirst.computeIfPresent(key, (same, entry) -> new Entry<>(value, entry.bytes(), entry.addedMs()));
    }

    /** Removes an entry, and returns its value; null if there was none. */
    public @Nullable V remove(K key) {
        Entry<V> entry = oldestFirst.remove(key);
        if (entry == null) {
            return null;
        }

        Part part = Objects.requireNonNull(parts.get(namespaceOf.apply(key)));
        part.keys.remove(key);
        count(part, -entry.bytes());
        onRemoved.accept(key);
        return entry.value();
    }

    /** Removes the entries that were added before a time. */
    public void removeBefore(long timeMs) {
        while (!oldestFirst.isEmpty()) {
            Map.Entry<K, Entry<V>> oldest = oldestFirst.entrySet().iterator().next();
            if (oldest.getValue().addedMs() >= timeMs) {
                return;
            }
            remove(oldest.getKey());
        }
    }

    private void count(Part part, int more) {
        bySize.remove(part);
        part.bytes += more;
        bytes += more;
        if (part.keys.isEmpty()) {
            parts.remove(part.namespace);
        } else {
            bySize.add(part);
        }
    }
}
