// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import com.google.common.math.Quantiles;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.bench.load.BenchException;
import io.roster.bench.workload.Plan;
import io.roster.client.Configs;
import io.roster.client.RosterClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@code roster-bench sdk-configs}: what the SDK's listing, prefix watch and bindings take with 100 and with 10,000
 * configurations. Both sets are in one namespace of one server. Each figure is the median of the rounds. Used by one
 * thread.
 */
public final class ManyConfigs {
    public static final String NAME = "sdk-configs";

    private static final List<Integer> SIZES = List.of(100, 10_000);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String CONTENT = "x".repeat(200);

    /** The operations that are too short to be timed alone are repeated this often in a round. */
    private static final int REPEATS = 20;

    /** A client may follow only so many configurations one by one. */
    private static final int MAX_BINDINGS = 9_000;

    private final int warmup;
    private final int rounds;

    public ManyConfigs(Plan plan) {
        warmup = plan.warmup(2);
        rounds = plan.rounds(5);
    }

    /** Measures against the main port of a server, and prints the lines of a Markdown table. */
    public void run(String server, Consumer<String> lines) {
        Map<String, Map<Integer, List<Double>>> times = new LinkedHashMap<>();
        try (RosterClient publisher = connect(server)) {
            SIZES.forEach(size -> forAll(size, name -> publisher.asyncConfigs().publishAsync(name, CONTENT)));
            for (int round = -warmup; round < rounds; round++) {
                for (int size : SIZES) {
                    Map<String, Double> measured = measure(server, publisher.configs(), size);
                    if (round >= 0) {
                        measured.forEach((what, ms) -> times.computeIfAbsent(what, first -> new LinkedHashMap<>())
                                .computeIfAbsent(size, first -> new ArrayList<>())
                                .add(ms));
                    }
                }
            }
        }
        lines.accept("| operation | 100 names, ms | 10,000 names, ms |");
        lines.accept("|---|---|---|");
        times.forEach((what, bySize) -> lines.accept(bySize.values().stream()
                .map(all -> String.format(Locale.ROOT, "%.2f", Quantiles.median().compute(all)))
                .collect(Collectors.joining(" | ", "| " + what + " | ", " |"))));
    }

    private static Map<String, Double> measure(String server, Configs publisher, int size) {
        Map<String, Double> times = new LinkedHashMap<>();
        try (RosterClient client = connect(server)) {
            Configs configs = client.configs();
            configs.get(name(size, 0));
            times.put("list", millisOfEach(REPEATS, () -> configs.list(prefix(size))));
            times.put("bind one, and close it", millisOfEach(REPEATS, () -> configs.bind(name(size, 0), String::length)
                    .close()));

            Semaphore calls = new Semaphore(0);
            times.put(
                    "watchPrefix, until it returns",
                    millisOfEach(1, () -> configs.watchPrefix(prefix(size), (name, config) -> calls.release())));
            calls.drainPermits();
            times.put("publish one, until the prefix listener has it", millisOfEach(REPEATS, () -> {
                publisher.publish(name(size, 0), CONTENT + System.nanoTime());
                acquire(calls);
            }));
        }
        try (RosterClient client = connect(server)) {
            client.configs().get(name(size, 0));
            times.put(
                    "bind all, but at most 9,000",
                    millisOfEach(
                            1,
                            () -> forAll(
                                    size,
                                    Math.min(size, MAX_BINDINGS),
                                    name -> client.asyncConfigs().bindAsync(name, String::length))));
        }
        return times;
    }

    private static RosterClient connect(String server) {
        return RosterClient.builder().servers(server).timeout(TIMEOUT).build();
    }

    private static String prefix(int size) {
        return "of-" + size + '.';
    }

    private static String name(int size, int index) {
        return prefix(size) + index;
    }

    private static void forAll(int size, Function<String, CompletableFuture<?>> operation) {
        forAll(size, size, operation);
    }

    /** Runs an operation for the first names of a set, 100 at a time. */
    private static void forAll(int size, int count, Function<String, CompletableFuture<?>> operation) {
        for (int first = 0; first < count; first += 100) {
            CompletableFuture.allOf(IntStream.range(first, first + 100)
                            .mapToObj(index -> operation.apply(name(size, index)))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    private static double millisOfEach(int repeats, Runnable operation) {
        long startedNs = System.nanoTime();
        for (int i = 0; i < repeats; i++) {
            operation.run();
        }
        return (System.nanoTime() - startedNs) / 1e6 / repeats;
    }

    private static void acquire(Semaphore calls) {
        if (!Uninterruptibles.tryAcquireUninterruptibly(calls, TIMEOUT)) {
            throw new BenchException("the listener was not called within " + TIMEOUT.toSeconds() + " s");
        }
    }
}
