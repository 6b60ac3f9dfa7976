// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import java.util.Arrays;

/**
 * Maps consecutive turns to the indexes of a list, in proportion to their weights. Equal weights take turns exactly, and
 * others get their share evenly spread. It has no state besides the turn, so a change of the weights causes no burst.
 * The starter uses it too. Immutable.
 */
public final class Weights {

    /** 2^64 divided by the golden ratio. Any run of its multiples is evenly spread (Knuth, TAOCP 3, section 6.4). */
    private static final long GOLDEN_STEP = 0x9E3779B97F4A7C15L;

    /** The sum of the weights up to and including each index. */
    private final double[] sums;

    private final boolean areEqual;

    /** Takes one or more finite weights, none of which is negative. */
    public Weights(double[] weights) {
        sums = new double[weights.length];
        double sum = 0;
        for (int i = 0; i < weights.length; i++) {
            sum += weights[i];
            sums[i] = sum;
        }
        areEqual = Arrays.stream(weights).allMatch(each -> each == weights[0]);
    }

    /** The index whose turn it is. */
    public int indexAt(long turn) {
        if (areEqual) {
            return Math.floorMod(turn, sums.length);
        }
        double point = ((turn * GOLDEN_STEP) >>> 11) * 0x1p-53 * sums[sums.length - 1];
        int low = 0;
        int high = sums.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sums[middle] > point) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
