// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import com.google.common.math.Quantiles;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.bench.load.BenchException;
import io.roster.bench.workload.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * {@code roster-bench sdk-names}: what the SDK's listings, watches and bindings take with 100 and with 10,000 services
 * and configurations. Each figure is the median of the rounds. Used by one thread.
 */
public final class NameTimes {
    public static final String NAME = "sdk-names";

    static final List<Integer> SIZES = List.of(100, 10_000);
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final int warmup;
    private final int rounds;

    /** The milliseconds of each round, by operation and size. */
    private final Map<String, Map<Integer, List<Double>>> times = new LinkedHashMap<>();

    public NameTimes(Plan plan) {
        warmup = plan.warmup(3);
        rounds = plan.rounds(5);
    }

    /** Measures against the main port of a server, and returns the lines of a Markdown table. */
    public List<String> run(String server) {
        ManyServices.measure(server, this);
        ManyConfigs.measure(server, this);
        List<String> lines =
                new ArrayList<>(List.of("| operation | 100 names, ms | 10,000 names, ms |", "|---|---|---|"));
        times.forEach((what, bySize) -> lines.add(bySize.values().stream()
                .map(all ->
                        String.format(Locale.ROOT, "%.2f", Quantiles.median().compute(all)))
                .collect(Collectors.joining(" | ", "| " + what + " | ", " |"))));
        return lines;
    }

    /** Runs all rounds of a measurement, which returns the milliseconds of each operation for one size. */
    void inRounds(IntFunction<Map<String, Double>> measurement) {
        for (int round = -warmup; round < rounds; round++) {
            for (int size : SIZES) {
                Map<String, Double> measured = measurement.apply(size);
                if (round >= 0) {
                    measured.forEach((what, ms) -> times.computeIfAbsent(what, first -> new LinkedHashMap<>())
                            .computeIfAbsent(size, first -> new ArrayList<>())
                            .add(ms));
                }
            }
        }
    }

    static double millisOfEach(int repeats, Runnable operation) {
        long startedNs = System.nanoTime();
        for (int i = 0; i < repeats; i++) {
            operation.run();
        }
        return (System.nanoTime() - startedNs) / 1e6 / repeats;
    }

    static void acquire(Semaphore calls) {
        if (!Uninterruptibles.tryAcquireUninterruptibly(calls, TIMEOUT)) {
            throw new BenchException("the listener was not called within " + TIMEOUT.toSeconds() + " s");
        }
    }
}
