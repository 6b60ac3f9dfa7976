// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.HdrHistogram.Histogram;

/**
 * All rounds on one server.
 *
 * @param name the server's name in the report
 */
public record Series(String name, List<Round> rounds) {

    public Series {
        rounds = List.copyOf(rounds);
    }

    /** A copy of this series with another name. */
    public Series named(String other) {
        return new Series(other, rounds);
    }

    /** This series without the percentiles that have too few samples. */
    public Series forTables() {
        return new Series(name, rounds.stream().map(Round::forTables).toList());
    }

    /**
     * Adds to the last round the p99 of all rounds together, if they have watched the load generator's pauses. The median
     * of their own p99 would hide a stall that comes less often than in every second round.
     */
    public Series withOverallP99() {
        List<Round> all = new ArrayList<>(rounds);
        Round last = all.remove(all.size() - 1);
        if (!last.figures().containsKey(Figure.CLIENT_PAUSE)) {
            return this;
        }
        List<Round> unpaused =
                rounds.stream().filter(round -> !round.hasClientPause()).toList();
        last = last.withP99(Figure.OVERALL_P99, latency()).with(Figure.PAUSED_ROUNDS, rounds.size() - unpaused.size());
        all.add(unpaused.isEmpty() ? last : last.withP99(Figure.UNPAUSED_P99, new Series(name, unpaused).latency()));
        return new Series(name, all);
    }

    /** The median and range of each figure. */
    public Map<Figure, Spread> spreads() {
        Map<Figure, Spread> spreads = new EnumMap<>(Figure.class);
        for (Figure figure : Figure.values()) {
            List<Double> values = values(figure);
            if (!values.isEmpty()) {
                spreads.put(figure, Spread.of(values));
            }
        }
        return spreads;
    }

    List<Double> values(Figure figure) {
        return rounds.stream()
                .map(round -> round.figures().get(figure))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The latencies of all rounds. */
    Histogram latency() {
        Histogram sum = new Histogram(rounds.get(0).latency());
        rounds.forEach(round -> sum.add(round.latency()));
        return sum;
    }

    /**
     * The ratios of this series to another one. They are computed for each pair of rounds, because the two rounds of
     * a pair ran within seconds of each other.
     */
    Map<Figure, Spread> over(Series other) {
        Map<Figure, Spread> ratios = new EnumMap<>(Figure.class);
        for (Figure figure : Figure.values()) {
            List<Double> mine = values(figure);
            List<Double> others = other.values(figure);
            if (figure.isComparable() && !mine.isEmpty() && mine.size() == others.size()) {
                List<Double> each = new ArrayList<>();
                for (int i = 0; i < mine.size(); i++) {
                    each.add(mine.get(i) / others.get(i));
                }
                if (each.stream().allMatch(Double::isFinite)) {
                    ratios.put(figure, Spread.of(each));
                }
            }
        }
        return ratios;
    }
}
