// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.List;

/** Weights for a library that truncates them to integers. It would never choose 0.5, and fails if that is the only one. */
final class IntegerWeights {

    /** The first that fits is used, because some consumers build a table with one entry for each unit. */
    private static final List<Integer> FACTORS = List.of(1, 5, 10, 100, 1_000, 10_000);

    private static final double TOLERANCE = 0.01;

    private IntegerWeights() {}

    /** The factor after which rounding changes no weight by more than 1 %, or else the largest. */
    static int factorFor(List<Instance> instances) {
        return FACTORS.stream()
                .filter(factor -> instances.stream().allMatch(each -> fits(each.weight() * factor)))
                .findFirst()
                .orElse(FACTORS.get(FACTORS.size() - 1));
    }

    private static boolean fits(double weight) {
        return Math.abs(weight - Math.rint(weight)) <= TOLERANCE * weight;
    }

    static boolean hasFraction(Instance instance) {
        return instance.weight() != Math.rint(instance.weight());
    }

    /** A weight above 0 stays above 0. */
    static Instance scaled(Instance instance, int factor) {
        return instance.weight() == 0
                ? instance
                : instance.withWeight(Math.max(1, Math.rint(instance.weight() * factor)));
    }
}
