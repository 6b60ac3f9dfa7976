// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;

/**
 * Who waits for which configuration. Thread: any.
 *
 * @param <C> a client, or one of its requests
 */
public final class WaitingClients<C> {

    /** For each configuration its clients, with the MD5 of what they have. */
    private final ConcurrentMap<ConfigKey, Map<C, String>> all = new ConcurrentHashMap<>();

    /** Adds a client, or replaces what it has. */
    public void add(ConfigKey key, C client, String md5) {
        all.compute(key, (same, present) -> {
            Map<C, String> clients = present == null ? new ConcurrentHashMap<>(2) : present;
            clients.put(client, md5);
            return clients;
        });
    }

    public void remove(ConfigKey key, C client) {
        all.computeIfPresent(key, (same, present) -> {
            present.remove(client);
            return present.isEmpty() ? null : present;
        });
    }

    /** The clients of a configuration, with the MD5 of what they have. May be iterated while they change. */
    public Map<C, String> of(ConfigKey key) {
        return all.getOrDefault(key, Map.of());
    }

    /** Each client once for each of its configurations. */
    public Stream<C> all() {
        return all.values().stream().flatMap(clients -> clients.keySet().stream());
    }

    /** The length of {@link #all}. */
    public long count() {
        return all.values().stream().mapToLong(Map::size).sum();
    }

    /** The configurations that have clients. */
    public Set<ConfigKey> keys() {
        return Set.copyOf(all.keySet());
    }
}
