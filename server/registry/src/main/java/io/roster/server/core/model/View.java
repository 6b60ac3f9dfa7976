// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * The part of a list that a subscription or a query selects. Equal views share their lists and encodings.
 *
 * @param clusters only these clusters, sorted; empty means all
 * @param healthyOnly only healthy instances, except while the service is protected
 */
public record View(Set<String> clusters, boolean healthyOnly) {

    /** The whole list. */
    public static final View ALL = new View(Set.of(), false);

    /** The objects that hold one cluster take as much memory as so many characters. */
    private static final int CLUSTER_CHARS = 40;

    public static View of(Collection<String> clusters, boolean healthyOnly) {
        return clusters.isEmpty() && !healthyOnly ? ALL : new View(new TreeSet<>(clusters), healthyOnly);
    }

    public boolean isAll() {
        return clusters.isEmpty() && !healthyOnly;
    }

    /** The size of its clusters, in characters; see {@link TableSize#bytesOf}. */
    public int length() {
        int length = 0;
        for (String cluster : clusters) {
            length += CLUSTER_CHARS + cluster.length();
        }
        return length;
    }

    boolean selects(String cluster) {
        return clusters.isEmpty() || clusters.contains(cluster);
    }

    /** Whether the view contains an instance of a selected cluster. A protected list contains all of them. */
    boolean includes(Instance instance, boolean isProtected) {
        return !healthyOnly || isProtected || instance.isHealthy();
    }
}
