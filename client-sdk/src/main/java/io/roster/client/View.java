// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A filter that selects the instances of a service that a subscriber receives. Immutable.
 *
 * @param clusters only instances of these clusters; empty means all. Sorted, without duplicates
 * @param healthyOnly only healthy instances, unless the list {@linkplain InstanceList#isProtected is protected}
 */
public record View(List<String> clusters, boolean healthyOnly) {
    /** The unfiltered view: the healthy and unhealthy instances of all clusters. */
    public static final View ALL = new View(List.of(), false);

    /** Creates a view with a sorted copy of the clusters, without duplicates. */
    public View {
        clusters = List.copyOf(new TreeSet<>(clusters));
    }

    /** Returns the view of the healthy instances of all clusters. */
    public static View healthy() {
        return new View(List.of(), true);
    }

    /**
     * Returns the view of the healthy and unhealthy instances of the given clusters. An empty set means all clusters.
     */
    public static View clusters(Set<String> clusters) {
        return new View(List.copyOf(clusters), false);
    }
}
