// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import com.google.common.collect.Sets;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.AbstractHistogram;
import org.HdrHistogram.Histogram;

/**
 * The figures of one round on one server.
 *
 * @param figures only the figures that were measured
 * @param latency latencies in nanoseconds; may be empty
 * @param sparse the percentiles that have too few samples to be shown in a table
 */
public record Round(Map<Figure, Double> figures, Histogram latency, Set<Figure> sparse) {

    private static final double NS_PER_US = 1_000;

    /** With fewer samples above it, a percentile is little more than the maximum. */
    private static final int TAIL_SAMPLES = 5;

    public Round {
        figures = Collections.unmodifiableMap(new EnumMap<>(figures));
        sparse = Set.copyOf(sparse);
    }

    public Round(Map<Figure, Double> figures, Histogram latency) {
        this(figures, latency, Set.of());
    }

    /** A copy of this round with one more figure. */
    public Round with(Figure figure, double value) {
        Map<Figure, Double> more = new EnumMap<>(Figure.class);
        more.putAll(figures);
        more.put(figure, value);
        return new Round(more, latency, sparse);
    }

    /** Whether the load generator had a GC pause, which counts in the latencies. */
    boolean hasClientPause() {
        return figures.getOrDefault(Figure.CLIENT_PAUSE, 0.0) > 0;
    }

    /** A copy of this round with the p99 of some latencies. */
    public Round withP99(Figure figure, AbstractHistogram samples) {
        return withTail(figure, samples, 99);
    }

    /** A copy of this round with the percentiles of its latencies. */
    Round withPercentiles() {
        if (latency.getTotalCount() == 0) {
            return this;
        }
        return with(Figure.P50, latency.getValueAtPercentile(50) / NS_PER_US)
                .with(Figure.P90, latency.getValueAtPercentile(90) / NS_PER_US)
                .withTail(Figure.P99, latency, 99)
                .withTail(Figure.P999, latency, 99.9)
                .with(Figure.MAX, latency.getMaxValue() / NS_PER_US);
    }

    /** This round without its sparse percentiles. */
    Round forTables() {
        Map<Figure, Double> shown = new EnumMap<>(Figure.class);
        shown.putAll(figures);
        shown.keySet().removeAll(sparse);
        return new Round(shown, latency);
    }

    private Round withTail(Figure figure, AbstractHistogram samples, double percentile) {
        Round more = with(figure, samples.getValueAtPercentile(percentile) / NS_PER_US);
        boolean isSparse = samples.getTotalCount() * (100 - percentile) / 100 < TAIL_SAMPLES;
        return isSparse ? new Round(more.figures, latency, Sets.union(sparse, Set.of(figure))) : more;
    }
}
