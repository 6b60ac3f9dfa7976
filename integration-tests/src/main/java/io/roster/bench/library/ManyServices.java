// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import com.google.common.math.Quantiles;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.bench.load.BenchException;
import io.roster.bench.workload.Plan;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@code roster-bench sdk-services}: what the SDK's {@code watchServices} takes with 100 and with 10,000 services,
 * beside the calls that it replaces or follows. Each set has a namespace of one server. Each figure is the median of
 * the rounds. Used by one thread.
 */
public final class ManyServices {
    public static final String NAME = "sdk-services";

    private static final List<Integer> SIZES = List.of(100, 10_000);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Instance INSTANCE = Instance.of("10.0.0.1", 80);

    /** The services of one provider, which registers them at once. */
    private static final int PER_PROVIDER = 2_500;

    private static final int LISTINGS = 10;
    private static final int CHANGES = 200;

    private final int warmup;
    private final int rounds;

    public ManyServices(Plan plan) {
        warmup = plan.warmup(3);
        rounds = plan.rounds(5);
    }

    /** Measures against the main port of a server, and prints the lines of a Markdown table. */
    public void run(String server, Consumer<String> lines) {
        Map<String, Map<Integer, List<Double>>> times = new LinkedHashMap<>();
        List<RosterClient> providers = new ArrayList<>();
        try {
            SIZES.forEach(size -> register(server, size, providers));
            for (int round = -warmup; round < rounds; round++) {
                for (int size : SIZES) {
                    Map<String, Double> measured = measure(server, size);
                    if (round >= 0) {
                        measured.forEach((what, ms) -> times.computeIfAbsent(what, first -> new LinkedHashMap<>())
                                .computeIfAbsent(size, first -> new ArrayList<>())
                                .add(ms));
                    }
                }
            }
        } finally {
            providers.forEach(RosterClient::close);
        }
        lines.accept("| operation | 100 names, ms | 10,000 names, ms |");
        lines.accept("|---|---|---|");
        times.forEach((what, bySize) -> lines.accept(bySize.values().stream()
                .map(all -> String.format(Locale.ROOT, "%.2f", Quantiles.median().compute(all)))
                .collect(Collectors.joining(" | ", "| " + what + " | ", " |"))));
    }

    private static void register(String server, int size, List<RosterClient> providers) {
        for (int first = 0; first < size; first += PER_PROVIDER) {
            RosterClient provider = connect(server, size);
            providers.add(provider);
            CompletableFuture.allOf(IntStream.range(first, Math.min(size, first + PER_PROVIDER))
                            .mapToObj(index -> provider.registerInstanceAsync("service-" + index, INSTANCE))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    private static Map<String, Double> measure(String server, int size) {
        Map<String, Double> times = new LinkedHashMap<>();
        try (RosterClient client = connect(server, size);
                RosterClient provider = connect(server, size)) {
            List.of(client, provider).forEach(each -> each.getAllInstances("service-0"));
            times.put("getServices", millisOfEach(LISTINGS, () -> client.getServices("")));
            Semaphore events = new Semaphore(0);
            times.put("watchServices, until the listener has all", millisOfEach(LISTINGS, () -> {
                Subscription watch = client.watchServices(event -> events.release());
                acquire(events);
                watch.close();
            }));
            times.put("register or deregister, without a watch", millisOfChange(provider, () -> {}));
            Subscription watch = client.watchServices(event -> events.release());
            acquire(events);
            times.put("the same, until the listener has it", millisOfChange(provider, () -> acquire(events)));
            watch.close();
        }
        return times;
    }

    /** The name sorts into the middle of the list. */
    private static double millisOfChange(RosterClient provider, Runnable afterEach) {
        double bothMs = millisOfEach(CHANGES / 2, () -> {
            provider.registerInstance("service-5-new", INSTANCE);
            afterEach.run();
            provider.deregisterInstance("service-5-new", INSTANCE);
            afterEach.run();
        });
        return bothMs / 2;
    }

    private static RosterClient connect(String server, int size) {
        return RosterClient.builder()
                .servers(server)
                .namespace("of-" + size)
                .timeout(TIMEOUT)
                .build();
    }

    private static double millisOfEach(int repeats, Runnable operation) {
        long startedNs = System.nanoTime();
        for (int i = 0; i < repeats; i++) {
            operation.run();
        }
        return (System.nanoTime() - startedNs) / 1e6 / repeats;
    }

    private static void acquire(Semaphore events) {
        if (!Uninterruptibles.tryAcquireUninterruptibly(events, TIMEOUT)) {
            throw new BenchException("the listener was not called within " + TIMEOUT.toSeconds() + " s");
        }
    }
}
