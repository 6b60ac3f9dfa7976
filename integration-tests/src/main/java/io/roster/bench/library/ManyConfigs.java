// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import static io.roster.bench.library.NameTimes.SIZES;
import static io.roster.bench.library.NameTimes.TIMEOUT;
import static io.roster.bench.library.NameTimes.acquire;
import static io.roster.bench.library.NameTimes.millisOfEach;

import io.roster.client.Configs;
import io.roster.client.RosterClient;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Times the listing, the prefix watch and the bindings of configurations. Both sets are in one namespace. */
final class ManyConfigs {

    private static final String CONTENT = "x".repeat(200);

    /** The operations that are too short to be timed alone are repeated this often in a round. */
    private static final int REPEATS = 20;

    /** A client may follow only so many configurations one by one. */
    private static final int MAX_BINDINGS = 9_000;

    private ManyConfigs() {}

    static void measure(String server, NameTimes times) {
        try (RosterClient publisher = connect(server)) {
            SIZES.forEach(size -> forAll(size, name -> publisher.asyncConfigs().publishAsync(name, CONTENT)));
            times.inRounds(size -> measure(server, publisher.configs(), size));
        }
    }

    private static Map<String, Double> measure(String server, Configs publisher, int size) {
        Map<String, Double> times = new LinkedHashMap<>();
        try (RosterClient client = connect(server)) {
            Configs configs = client.configs();
            configs.get(name(size, 0));
            times.put("list of configurations", millisOfEach(REPEATS, () -> configs.list(prefix(size))));
            times.put(
                    "bind one, and close it",
                    millisOfEach(
                            REPEATS,
                            () -> configs.bind(name(size, 0), String::length).close()));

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
}
