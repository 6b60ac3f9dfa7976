// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Lets each namespace store a few small entries beyond all limits, so that it can always take some instances out of
 * traffic. Each member counts the entries that it has admitted since its start. Guarded by its {@link DurableQuota}.
 */
final class ReservedPlaces {

    static final int PER_NAMESPACE = 10;

    /** The largest entry, with the name of its service. */
    static final long MAX_BYTES = 4_096;

    /** As many as can be created. A grant for all namespaces allows any name. */
    private static final int MAX_NAMESPACES = 1_000;

    private final Map<String, List<Place>> byNamespace = new HashMap<>();

    private record Place(Future<?> written, BooleanSupplier isStored) {

        boolean isFree() {
            return written.isDone() && !isStored.getAsBoolean();
        }
    }

    /**
     * Takes a place for each entry, and returns true, or takes none.
     *
     * @param entries each says whether its entry is stored
     * @param written is done when their command was applied or rejected
     */
    boolean take(String namespace, List<BooleanSupplier> entries, Future<?> written) {
        if (byNamespace.size() == MAX_NAMESPACES && !byNamespace.containsKey(namespace)) {
            byNamespace.values().removeIf(places -> places.stream().allMatch(Place::isFree));
            if (byNamespace.size() == MAX_NAMESPACES) {
                return false;
            }
        }
        List<Place> places = byNamespace.computeIfAbsent(namespace, first -> new ArrayList<>());
        places.removeIf(Place::isFree);
        if (places.size() + entries.size() > PER_NAMESPACE) {
            return false;
        }
        entries.forEach(isStored -> places.add(new Place(written, isStored)));
        return true;
    }
}
