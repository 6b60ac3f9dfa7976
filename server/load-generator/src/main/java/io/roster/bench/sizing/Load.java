// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.sizing;

import io.roster.bench.convergence.ChurnRequests.Place;
import io.roster.bench.wire.Address;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A load in the terms of its user. Each client registers one instance, or several if there are more services than
 * clients.
 *
 * @param subscriptions of each client; at most as many as there are services
 * @param duration how long the full load is measured
 * @param maxLatency the 99th percentile of replies and of pushes up to which the load counts as carried
 */
public record Load(
        int clients, int services, int subscriptions, int changesPerSecond, Duration duration, Duration maxLatency) {

    /** Longer lists would come in parts, which the clients do not join. */
    public static final int MAX_INSTANCES_PER_SERVICE = 5_000;

    /** No process listens on it. */
    private static final int DISCARD_PORT = 9;

    public int instances() {
        return Math.max(clients, services);
    }

    /** The instances of a client. They have loopback addresses, so that no call or probe reaches another machine. */
    List<Place> placesOf(int client) {
        return IntStream.iterate(client, number -> number < instances(), number -> number + clients)
                .mapToObj(number -> new Place(
                        service(number),
                        new Address(
                                "127." + (100 + number / 62_500) + '.' + number / 250 % 250 + '.' + (1 + number % 250),
                                DISCARD_PORT)))
                .toList();
    }

    /** The services to which a client subscribes. All services get about as many subscribers. */
    List<String> subscriptionsOf(int client) {
        return IntStream.range(0, subscriptions)
                .mapToObj(i -> service((long) client * subscriptions + i))
                .toList();
    }

    private String service(long number) {
        return "service-" + number % services;
    }
}
