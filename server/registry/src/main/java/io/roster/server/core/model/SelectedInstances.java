// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The instances of a service that one view selects. Immutable.
 *
 * @param instances sorted by key
 * @param healthy how many of the instances that match the view are healthy
 * @param total how many instances match the view
 * @param isProtected whether the protection threshold applies, so that unhealthy instances are listed, too
 * @param digest the digest of {@code instances}
 * @param isFallback whether the view prefers metadata, and no instance with it takes calls
 */
public record SelectedInstances(
        List<Instance> instances, int healthy, int total, boolean isProtected, long digest, boolean isFallback) {

    public static final SelectedInstances NONE = new SelectedInstances(List.of(), 0, 0, false, 0);

    SelectedInstances(List<Instance> instances, int healthy, int total, boolean isProtected, long digest) {
        this(instances, healthy, total, isProtected, digest, false);
    }

    /**
     * Applies a view, without a fallback.
     *
     * @param threshold the protection threshold; negative if the list is never protected
     */
    static SelectedInstances of(List<Instance> all, View view, double threshold) {
        List<Instance> matching = new ArrayList<>();
        Predicate<Instance> matches = view.matcher();
        int healthy = 0;
        for (Instance instance : all) {
            if (matches.test(instance)) {
                matching.add(instance);
                healthy += instance.isHealthy() ? 1 : 0;
            }
        }
        int total = matching.size();
        boolean isProtected = isProtected(healthy, total, threshold);
        matching.removeIf(each -> !view.includes(each, isProtected));
        return new SelectedInstances(List.copyOf(matching), healthy, total, isProtected, digestOf(matching));
    }

    SelectedInstances asFallback() {
        return new SelectedInstances(instances, healthy, total, isProtected, digest, true);
    }

    /** The same list with all instances shown as healthy. */
    SelectedInstances shownAsHealthy() {
        List<Instance> shown =
                instances.stream().map(each -> each.withHealthy(true)).toList();
        return new SelectedInstances(shown, healthy, total, isProtected, digestOf(shown), isFallback);
    }

    private static long digestOf(List<Instance> instances) {
        return instances.stream().mapToLong(Instance::digest).sum();
    }

    /** Whether an instance is one of the {@link #total} ones that the view of this list has matched. */
    boolean counts(Instance instance, View view) {
        return isFallback
                ? view.selects(instance.key().cluster())
                : view.matcher().test(instance);
    }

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
