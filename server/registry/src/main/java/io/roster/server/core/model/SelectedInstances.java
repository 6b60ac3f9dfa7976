// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.List;

/**
 * The instances of a service that one view selects. Immutable.
 *
 * @param instances sorted by key
 * @param healthy how many of the selected clusters' instances are healthy
 * @param total how many instances the selected clusters have
 * @param isProtected whether the protection threshold applies, so that unhealthy instances are listed, too
 * @param digest the digest of {@code instances}
 */
public record SelectedInstances(List<Instance> instances, int healthy, int total, boolean isProtected, long digest) {

    /** Whether so few instances are healthy that they would be overloaded if consumers did not use the others, too. */
    static boolean isProtected(int healthy, int total, double threshold) {
        return total > 0 && healthy <= threshold * total;
    }

    /** How many healthy instances get no calls because their weight is 0. */
    public int countZeroWeight() {
        return (int) instances().stream()
                .filter(each -> each.isHealthy() && each.weight() == 0)
                .count();
    }
}
