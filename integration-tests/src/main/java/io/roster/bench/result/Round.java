// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.HdrHistogram.AbstractHistogram;
import org.HdrHistogram.Histogram;

/**
 * The figures of one round on one server.
 *
 * @param figures only the figures that were measured
 * @param latency latencies in nanoseconds; may be empty
 */
public record Round(Map<Figure, Double> figures, Histogram latency) {

    private static final double NS_PER_US = 1_000;

    /** With fewer samples above it, a percentile is little more than the maximum. */
    private static final int TAIL_SAMPLES = 5;

    public Round {
        figures = Collections.unmodifiableMap(new EnumMap<>(figures));
    }

    /** A copy of this round with one more figure. */
    public Round with(Figure figure, double value) {
        Map<Figure, Double> more = new EnumMap<>(Figure.class);
        more.putAll(figures);
        more.put(figure, value);
        return new Round(more, latency);
    }

    /** A copy of this round with the p99 of some latencies, if there are enough of them. */
    public Round withP99(Figure figure, AbstractHistogram samples) {
        Map<Figure, Double> more = new EnumMap<>(Figure.class);
        more.putAll(figures);
        putTail(more, figure, samples, 99);
        return new Round(more, latency);
    }

    private static void putTail(
            Map<Figure, Double> figures, Figure figure, AbstractHistogram samples, double percentile) {
        if (samples.getTotalCount() * (100 - percentile) / 100 >= TAIL_SAMPLES) {
            figures.put(figure, samples.getValueAtPercentile(percentile) / NS_PER_US);
        }
    }

    /** Adds the percentiles of the latencies to the figures. */
    static void putLatency(Map<Figure, Double> figures, AbstractHistogram latency) {
        if (latency.getTotalCount() > 0) {
            figures.put(Figure.P50, latency.getValueAtPercentile(50) / NS_PER_US);
            figures.put(Figure.P90, latency.getValueAtPercentile(90) / NS_PER_US);
            putTail(figures, Figure.P99, latency, 99);
            putTail(figures, Figure.P999, latency, 99.9);
            figures.put(Figure.MAX, latency.getMaxValue() / NS_PER_US);
        }
    }
}
