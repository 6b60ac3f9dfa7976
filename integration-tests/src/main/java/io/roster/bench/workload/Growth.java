// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.result.Result;
import io.roster.bench.result.Round;
import io.roster.bench.result.Series;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Measures what a change costs when the number of services, instances or subscribers doubles, and doubles again.
 * Three servers differ only in this number and run in alternating rounds, so the ratios are stable even if the
 * machine is not.
 */
public final class Growth {

    /** The name of the workload. */
    public static final String NAME = "growth";

    /** The number of servers: they hold once, twice and four times as much. */
    public static final int SIZES = 3;

    private static final int ROUNDS = 5;
    private static final int WARMUP = 3;

    private final BiConsumer<MeasuredServer, Round> progress;

    /**
     * @param progress receives each round
     */
    public Growth(BiConsumer<MeasuredServer, Round> progress) {
        this.progress = progress;
    }

    /** The number that doubles. */
    public enum Dimension {
        SERVICES,
        INSTANCES,
        SUBSCRIBERS;

        private LoadShape of(LoadShape base, int times) {
            return switch (this) {
                case SERVICES -> new LoadShape(base.services() * times, base.instances(), base.subscribers());
                case INSTANCES -> new LoadShape(base.services(), base.instances() * times, base.subscribers());
                case SUBSCRIBERS -> new LoadShape(base.services(), base.instances(), base.subscribers() * times);
            };
        }
    }

    /**
     * Measures one dimension.
     *
     * @param servers an empty server for each size
     * @return a result for each size except the smallest, compared with the server that holds half as much
     */
    public List<Result> run(Dimension dimension, List<MeasuredServer> servers, Plan plan) {
        plan.forget();
        long startedNs = System.nanoTime();
        LoadShape base = new LoadShape(plan.services(200), plan.instances(50), plan.subscribers(10));
        int rounds = plan.rounds(ROUNDS);
        int warmup = plan.warmup(WARMUP);
        List<SeriesRun> runs = new ArrayList<>();
        List<Map<String, String>> parameters = new ArrayList<>();
        try {
            for (int size = 0; size < servers.size(); size++) {
                MeasuredServer server = servers.get(size);
                LoadShape shape = dimension.of(base, 1 << size);
                runs.add(new SeriesRun(server, shape.trial(server, plan), plan.measuresHeap(), progress));
                parameters.add(shape.withSizesIn(plan.used()));
            }
            SeriesRun.warmUp(runs, warmup, false);
            for (int i = 0; i < rounds; i++) {
                runs.forEach(SeriesRun::round);
            }
            return doublings(dimension, servers.get(0).wire().name(), runs, parameters, startedNs);
        } finally {
            runs.forEach(SeriesRun::close);
        }
    }

    private static List<Result> doublings(
            Dimension dimension,
            String wire,
            List<SeriesRun> runs,
            List<Map<String, String>> parameters,
            long startedNs) {
        List<Series> series = new ArrayList<>();
        for (int size = 0; size < runs.size(); size++) {
            series.add(runs.get(size).finish().named("x" + (1 << size)));
        }
        double seconds = (System.nanoTime() - startedNs) / 1e9;
        List<Result> results = new ArrayList<>();
        for (int size = 1; size < series.size(); size++) {
            results.add(new Result(
                    NAME + " of " + dimension.name().toLowerCase(Locale.ROOT),
                    wire,
                    new LinkedHashMap<>(parameters.get(size)),
                    series.get(size),
                    series.get(size - 1),
                    seconds / (series.size() - 1)));
        }
        return results;
    }
}
