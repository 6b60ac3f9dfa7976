// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The claims on the instances of one service, found by instance. This is a hash table without an object for each entry,
 * because there may be millions of instances: an instance is in the first free place from the one that its hash gives.
 * Confined to the shard's loop.
 */
final class InstanceClaims {

    private static final int SMALLEST = 4;

    /** The newest claim of each instance; older claims hang behind it. Its length is a power of two, and half of it is free. */
    private @Nullable Registration[] places = new Registration[SMALLEST];

    private int size;

    /** The number of instances in each cluster but the default one. Null until the first such instance. */
    private @Nullable Map<String, Integer> otherClusters;

    /** The newest claim on an instance, or null. */
    @Nullable
    Registration newest(InstanceKey key) {
        return places[placeOf(key)];
    }

    /** The place of an instance or, if it is not there, the free place where it belongs. */
    private int placeOf(InstanceKey key) {
        int place = key.hashCode() & (places.length - 1);
        for (Registration head = places[place]; head != null; head = places[place]) {
            if (head.instance().key().equals(key)) {
                break;
            }
            place = after(place);
        }
        return place;
    }

    private int after(int place) {
        return (place + 1) & (places.length - 1);
    }

    /** The newest claim of each instance, as a copy in no order. */
    List<Registration> newest() {
        List<Registration> all = new ArrayList<>(size);
        for (Registration head : places) {
            if (head != null) {
                all.add(head);
            }
        }
        return all;
    }

    boolean isNewest(Registration claim) {
        return newest(claim.instance().key()) == claim;
    }

    /** How many instances have a claim. */
    int size() {
        return size;
    }

    /** The instances, sorted. */
    List<InstanceKey> sortedKeys() {
        return newest().stream().map(head -> head.instance().key()).sorted().toList();
    }

    /**
     * The newest claim of a client on an instance, or null.
     *
     * @param isRemote whether the client has its connection with another server
     */
    @Nullable
    Registration find(String clientId, InstanceKey key, boolean isRemote) {
        Registration claim = newest(key);
        while (claim != null
                && (claim.isRemote() != isRemote || !claim.client().id().equals(clientId))) {
            claim = claim.older;
        }
        return claim;
    }

    /** The claims on an instance, the newest first. */
    List<Registration> of(InstanceKey key) {
        List<Registration> all = new ArrayList<>(1);
        for (Registration claim = newest(key); claim != null; claim = claim.older) {
            all.add(claim);
        }
        return all;
    }

    /** The default cluster, and all others that have an instance. */
    List<String> clusters() {
        return otherClusters == null
                ? List.of(InstanceKey.DEFAULT_CLUSTER)
                : Stream.concat(Stream.of(InstanceKey.DEFAULT_CLUSTER), otherClusters.keySet().stream())
                        .toList();
    }

    /** The claims of a client, as a copy in no order. */
    List<Registration> of(Client client) {
        List<Registration> all = new ArrayList<>(1);
        for (Registration head : places) {
            for (Registration claim = head; claim != null; claim = claim.older) {
                if (claim.client() == client) {
                    all.add(claim);
                }
            }
        }
        return all;
    }

    /** Adds a claim; the one with the highest stamp is the newest of its instance. */
    void add(Registration claim) {
        int place = placeOf(claim.instance().key());
        Registration newer = places[place];
        if (newer == null || claim.isNewerThan(newer)) {
            claim.older = newer;
            places[place] = claim;
            if (newer == null) {
                count(claim, 1);
                growIfFull();
            }
            return;
        }
        while (newer.older != null && !claim.isNewerThan(newer.older)) {
            newer = newer.older;
        }
        claim.older = newer.older;
        newer.older = claim;
    }

    /** Counts an instance that has entered the table with 1, and one that has left it with -1. */
    private void count(Registration claim, int more) {
        size += more;
        String cluster = claim.instance().key().cluster();
        if (!cluster.equals(InstanceKey.DEFAULT_CLUSTER)) {
            otherClusters = otherClusters == null ? new HashMap<>(2) : otherClusters;
            otherClusters.merge(cluster, more, (old, next) -> old + next == 0 ? null : old + next);
        }
    }

    private void growIfFull() {
        if (size > places.length / 2) {
            resize(2 * places.length);
        }
    }

    private void resize(int length) {
        @Nullable Registration[] former = places;
        places = new Registration[length];
        for (Registration head : former) {
            if (head != null) {
                places[placeOf(head.instance().key())] = head;
            }
        }
    }

    /**
     * Removes a claim.
     *
     * @return false if it is not there
     */
    boolean remove(Registration claim) {
        int place = placeOf(claim.instance().key());
        Registration newer = places[place];
        if (newer == claim) {
            if (claim.older == null) {
                count(claim, -1);
                free(place);
            } else {
                places[place] = claim.older;
            }
            claim.older = null;
            return true;
        }
        while (newer != null && newer.older != claim) {
            newer = newer.older;
        }
        if (newer == null) {
            return false;
        }
        newer.older = claim.older;
        claim.older = null;
        return true;
    }

    /** Frees a place. The instances behind it move up if they would no longer be found. */
    private void free(int freed) {
        places[freed] = null;
        int place = after(freed);
        for (Registration head = places[place]; head != null; head = places[place]) {
            int wanted = placeOf(head.instance().key());
            if (wanted != place) {
                places[wanted] = head;
                places[place] = null;
            }
            place = after(place);
        }
        if (places.length > SMALLEST && size < places.length / 8) {
            resize(places.length / 2);
        }
    }

    /** The smallest value that a function returns for a claim, or {@link Long#MAX_VALUE}. It must not change anything. */
    long least(ToLongFunction<Registration> function) {
        long least = Long.MAX_VALUE;
        for (Registration head : places) {
            for (Registration claim = head; claim != null; claim = claim.older) {
                least = Math.min(least, function.applyAsLong(claim));
            }
        }
        return least;
    }

    /** The lease of all claims that have one; null if they have several, or none. */
    @Nullable
    Lease commonLease() {
        Lease common = null;
        for (Registration head : places) {
            for (Registration claim = head; claim != null; claim = claim.older) {
                Lease lease = claim.lease();
                if (lease != null && common != null && lease != common) {
                    return null;
                }
                common = lease == null ? common : lease;
            }
        }
        return common;
    }

    /** Visits every claim. The visitor may remove the claim it is given, and no other. */
    void forEach(Consumer<Registration> visitor) {
        for (Registration head : newest()) {
            Registration claim = head;
            while (claim != null) {
                Registration older = claim.older;
                visitor.accept(claim);
                claim = older;
            }
        }
    }
}
