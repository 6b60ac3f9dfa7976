// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.InstanceKey;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the registrations of one service that an address rule has affected, by each of their addresses. The shard's loop
 * writes; any thread may read.
 */
final class Aliases {
    /** A client repeats a deregistration within seconds, so few others end in between. */
    private static final int MAX_ENDED = 256;

    private final Map<Address, Set<Registration>> claims = new ConcurrentHashMap<>();

    /**
     * The listed addresses of the last ones that were removed, the oldest first. Hash codes take a twentieth of the memory.
     * Guarded by this.
     */
    private int[] ended = new int[0];

    private record Address(String ip, int port) {
        Address(InstanceKey key) {
            this(key.ip(), key.port());
        }

        /** Unlike {@link #hashCode}, it differs for similar addresses. */
        int digest() {
            return Long.hashCode(Digest.mix(Digest.ofText(ip) + port));
        }
    }

    /** Whether a registration has several keys, or belongs to the client of another address than its own. */
    static boolean isNeededFor(Registration claim) {
        return !claim.otherKeys().isEmpty()
                || (claim.isLeased()
                        && !isNamedAfter(claim.client(), claim.instance().key().ip()));
    }

    static boolean isNamedAfter(Client client, String ip) {
        return client.id().startsWith(ip) && client.id().startsWith(":", ip.length());
    }

    void add(Registration claim) {
        keys(claim)
                .forEach(key -> claims.computeIfAbsent(new Address(key), first -> ConcurrentHashMap.newKeySet(1))
                        .add(claim));
    }

    synchronized void remove(Registration claim) {
        keys(claim)
                .forEach(key -> claims.computeIfPresent(
                        new Address(key), (same, all) -> all.remove(claim) && all.isEmpty() ? null : all));
        ended = Arrays.copyOfRange(ended, ended.length < MAX_ENDED ? 0 : 1, ended.length + 1);
        ended[ended.length - 1] = new Address(claim.instance().key()).digest();
    }

    /** All keys of a registration, the listed one first. */
    static Stream<InstanceKey> keys(Registration claim) {
        return Stream.concat(Stream.of(claim.instance().key()), claim.otherKeys().stream());
    }

    /** The registrations with the address of a key, in any cluster. */
    Set<Registration> at(InstanceKey key) {
        return claims.getOrDefault(new Address(key), Set.of());
    }

    /** Whether an instance is listed at this address, or was a short time ago. */
    synchronized boolean knows(InstanceKey key) {
        int digest = new Address(key).digest();
        return !at(key).isEmpty() || Arrays.stream(ended).anyMatch(each -> each == digest);
    }
}
