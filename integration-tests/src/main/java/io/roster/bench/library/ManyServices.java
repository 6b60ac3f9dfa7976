// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import static io.roster.bench.library.NameTimes.SIZES;
import static io.roster.bench.library.NameTimes.TIMEOUT;
import static io.roster.bench.library.NameTimes.acquire;
import static io.roster.bench.library.NameTimes.millisOfEach;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/** Times {@code watchServices}, beside the calls that it replaces or follows. Each set has a namespace. */
final class ManyServices {

    private static final Instance INSTANCE = Instance.of("127.0.0.1", 80);

    /** The services of one provider, which registers them at once. */
    private static final int PER_PROVIDER = 2_500;

    private static final int LISTINGS = 10;
    private static final int CHANGES = 200;

    private ManyServices() {}

    static void measure(String server, NameTimes times) {
        List<RosterClient> providers = new ArrayList<>();
        try {
            SIZES.forEach(size -> register(server, size, providers));
            times.inRounds(size -> measure(server, size));
        } finally {
            providers.forEach(RosterClient::close);
        }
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
}
