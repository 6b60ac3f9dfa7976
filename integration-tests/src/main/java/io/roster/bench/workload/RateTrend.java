// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.google.common.math.Quantiles;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether the rate of a server still rises from round to round. Used by one thread. */
final class RateTrend {

    /** The median of so many rounds is compared with that of the ones before. */
    private static final int WINDOW = 5;

    private static final double MAX_GAIN = 1.05;

    private final List<Double> rates = new ArrayList<>();

    /** @param rate null if the round has failed or measures none, which ends the warm-up */
    void add(@Nullable Double rate) {
        if (rate == null) {
            rates.clear();
        } else {
            rates.add(rate);
        }
    }

    boolean isSteady() {
        int count = rates.size();
        return count == 0 || (count >= 2 * WINDOW && medianBefore(count) <= MAX_GAIN * medianBefore(count - WINDOW));
    }

    private double medianBefore(int end) {
        return Quantiles.median().compute(rates.subList(end - WINDOW, end));
    }
}
